/** A small shop that uses a lock, a job, a queue and an election in Quarkus. */
package com.example.shop;
