# One broker for development, without TLS or authentication: docs/operations/install.md#containers
#   docker compose -f one-broker.yaml up --wait
# From this machine:      127.0.0.1:7400, Kafka 127.0.0.1:9092, console http://127.0.0.1:7480/
# From another service:   thalweg:7403, Kafka thalweg:19092
# Schema registry:        set WITH_SCHEMA_REGISTRY=1 in the shell or in .env (any value enables it), and use
#                         http://127.0.0.1:7481, or http://thalweg:7481 from another service
name: thalweg-one

services:
  thalweg:
    image: thalweg/thalweg:0.7.0-SNAPSHOT
    # The image is not published; load it with `docker load`.
    pull_policy: never
    command: [server, --dev]
    environment:
      THALWEG_INSECURE: "true"
      THALWEG_UPGRADE: # passed on only if your shell sets it
      THALWEG_LISTENER_EXTERNAL_BIND: 0.0.0.0:7403
      THALWEG_LISTENER_EXTERNAL_ADVERTISED: thalweg:7403
      THALWEG_LISTENER_KAFKA_INTERNAL_BIND: 0.0.0.0:19092
      THALWEG_LISTENER_KAFKA_INTERNAL_ADVERTISED: thalweg:19092
      THALWEG_LISTENER_REGISTRY_BIND: "${WITH_SCHEMA_REGISTRY:+0.0.0.0:7481}"
    # Without 127.0.0.1, everyone on the network could read and delete the data.
    ports:
      - 127.0.0.1:7400:7400
      - 127.0.0.1:9092:9092
      # Compose has no optional ports, so the registry extends the console's port to a range.
      - 127.0.0.1:7480${WITH_SCHEMA_REGISTRY:+-7481}:7480${WITH_SCHEMA_REGISTRY:+-7481}
    volumes: ["data:/var/lib/thalweg"]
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

volumes:
  data:
