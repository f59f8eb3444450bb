apiVersion: v2
name: pinfold
description: An ensemble of Pinfold servers, for distributed locks, leader election, queues and configuration.
version: 1.0.0
