# Three brokers for development, without TLS or authentication: docs/operations/install.md#containers
#   docker compose -f three-brokers.yaml up --wait
# From this machine:      127.0.0.1:7400, 7500 and 7600, Kafka 127.0.0.1:9092 to 9094, console http://127.0.0.1:7480/
# From another service:   broker-1:7400, broker-2:7400 and broker-3:7400, Kafka broker-1:19092 to broker-3:19092
# Schema registry:        set WITH_SCHEMA_REGISTRY=1 in the shell or in .env (any value enables it), and use
#                         http://127.0.0.1:7481, or http://broker-1:7481 from another service
name: thalweg-three

x-broker: &broker
  image: thalweg/thalweg:0.7.0-SNAPSHOT
  # The image is not published; load it with `docker load`.
  pull_policy: never
  command: [server]
  stop_grace_period: 20s
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/7480 && printf 'GET /health/ready HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200 '
    interval: 2s
    timeout: 5s
    retries: 5
    start_period: 2m

x-environment: &environment
  THALWEG_CLUSTER_ID: 3f6c1d0a-7b52-4c89-9e14-5a2d8c7b6e01
  THALWEG_METADATA_VOTERS: 1@broker-1:7401:7402,2@broker-2:7401:7402,3@broker-3:7401:7402
  THALWEG_DATA_DIR: /var/lib/thalweg
  THALWEG_INSECURE: "true"
  THALWEG_UPGRADE: # passed on only if your shell sets it
  THALWEG_LISTENER_EXTERNAL_BIND: 0.0.0.0:7403
  THALWEG_LISTENER_KAFKA_BIND: 0.0.0.0:9092
  THALWEG_LISTENER_KAFKA_INTERNAL_BIND: 0.0.0.0:19092
  THALWEG_LISTENER_REGISTRY_BIND: "${WITH_SCHEMA_REGISTRY:+0.0.0.0:7481}"
  # The brokers share the machine, so none sizes its heap for all of it.
  THALWEG_JAVA_OPTS: -Xmx512m
  THALWEG_CONSOLE_CHANGES: anywhere
  THALWEG_SHUTDOWN_TIMEOUT: 10s

# Without 127.0.0.1 in the ports, everyone on the network could read and delete the data.
# Compose has no optional ports, so the registry extends the console's port to a range.
services:
  broker-1:
    <<: *broker
    environment:
      <<: *environment
      THALWEG_BROKER_ID: 1
      THALWEG_LISTENER_CLIENT_ADVERTISED: broker-1:7400
      THALWEG_LISTENER_EXTERNAL_ADVERTISED: 127.0.0.1:7400
      THALWEG_LISTENER_KAFKA_ADVERTISED: 127.0.0.1:9092
      THALWEG_LISTENER_KAFKA_INTERNAL_ADVERTISED: broker-1:19092
    ports:
      - 127.0.0.1:7400:7403
      - 127.0.0.1:9092:9092
      - 127.0.0.1:7480${WITH_SCHEMA_REGISTRY:+-7481}:7480${WITH_SCHEMA_REGISTRY:+-7481}
    volumes: ["data-1:/var/lib/thalweg"]

  broker-2:
    <<: *broker
    environment:
      <<: *environment
      THALWEG_BROKER_ID: 2
      THALWEG_LISTENER_CLIENT_ADVERTISED: broker-2:7400
      THALWEG_LISTENER_EXTERNAL_ADVERTISED: 127.0.0.1:7500
      THALWEG_LISTENER_KAFKA_ADVERTISED: 127.0.0.1:9093
      THALWEG_LISTENER_KAFKA_INTERNAL_ADVERTISED: broker-2:19092
    ports:
      - 127.0.0.1:7500:7403
      - 127.0.0.1:9093:9092
      - 127.0.0.1:7580${WITH_SCHEMA_REGISTRY:+-7581}:7480${WITH_SCHEMA_REGISTRY:+-7481}
    volumes: ["data-2:/var/lib/thalweg"]

  broker-3:
    <<: *broker
    environment:
      <<: *environment
      THALWEG_BROKER_ID: 3
      THALWEG_LISTENER_CLIENT_ADVERTISED: broker-3:7400
      THALWEG_LISTENER_EXTERNAL_ADVERTISED: 127.0.0.1:7600
      THALWEG_LISTENER_KAFKA_ADVERTISED: 127.0.0.1:9094
      THALWEG_LISTENER_KAFKA_INTERNAL_ADVERTISED: broker-3:19092
    ports:
      - 127.0.0.1:7600:7403
      - 127.0.0.1:9094:9092
      - 127.0.0.1:7680${WITH_SCHEMA_REGISTRY:+-7681}:7480${WITH_SCHEMA_REGISTRY:+-7481}
    volumes: ["data-3:/var/lib/thalweg"]

volumes:
  data-1:
  data-2:
  data-3:
