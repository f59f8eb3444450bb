# An ensemble as teams write it for the official ZooKeeper image. The test changes only the image, and allows plaintext.
x-server: &server
  image: zookeeper:3.9
  restart: always

x-settings: &settings
  ZOO_SERVERS: server.1=zk-a:2888:3888;2181 server.2=zk-b:2888:3888;2181 server.3=zk-c:2888:3888;2181
  ZOO_INIT_LIMIT: 10
  ZOO_AUTOPURGE_PURGEINTERVAL: 1
  ZOO_4LW_COMMANDS_WHITELIST: ruok, srvr, conf
  ZOO_CFG_EXTRA: >-
    metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider
    metricsProvider.httpPort=7070
  JVMFLAGS: -Xmx256m

services:
  zk-a:
    <<: *server
    hostname: zk-a
    environment: {<<: *settings, ZOO_MY_ID: 1}
    ports: ["2181:2181", "7070:7070", "8080:8080"]
    volumes: ["a-data:/data", "a-log:/datalog"]
    healthcheck:
      test: [CMD, zkServer.sh, status]
  zk-b:
    <<: *server
    hostname: zk-b
    environment: {<<: *settings, ZOO_MY_ID: 2}
    ports: ["2182:2181"]
    volumes: ["b-data:/data", "b-log:/datalog"]
    healthcheck:
      test: echo ruok | nc -w 2 localhost 2181 | grep imok
  zk-c:
    <<: *server
    hostname: zk-c
    command: zkServer.sh start-foreground
    environment: {<<: *settings, ZOO_MY_ID: 3}
    ports: ["2183:2181"]
    volumes: ["c-data:/data"]
    healthcheck:
      test: wget -q -O - http://localhost:8080/commands/ruok

volumes:
  a-data:
  a-log:
  b-data:
  b-log:
  c-data:
