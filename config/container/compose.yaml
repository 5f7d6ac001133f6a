# One node, like compose.yaml in the top folder, with your settings in a file .env in this folder (docs/start/containers.md).
# Here Compose reads the settings itself. That works from version 2.24 on, and with all forms of lines that Compose knows.
name: connect

services:
  node1:
    image: ${CONNECT_IMAGE:-localhost/connect:latest}
    build:
      context: ../..
      dockerfile: config/container/Containerfile
      args:
        SDK: ${CONNECT_SDK_IMAGE:-mcr.microsoft.com/dotnet/sdk:11.0}
        BASE: ${CONNECT_BASE_IMAGE:-docker.io/library/debian:12-slim}
        CONNECT_VERSION: ${CONNECT_VERSION:-}
        IMAGE: ${CONNECT_IMAGE:-}
    pull_policy: never
    hostname: node1
    restart: unless-stopped
    # The node first hands over its users and its last posts. Then its database server writes its data.
    stop_grace_period: 2m
    # By default, Docker keeps all output for ever.
    logging: { driver: json-file, options: { max-size: 10m, max-file: "5" } }
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    env_file:
      - { path: .env, required: false }
      - { path: connect.env, required: false }
      - { path: defaults.env, required: false }
    environment:
      # Tells the node which settings Compose has found for its own use.
      CONNECT_COMPOSE: >-
        read ${NODE1_PORT+NODE1_PORT} ${NODE1_HTTP_PORT+NODE1_HTTP_PORT} ${CONNECT_BACKUP_FOLDER+CONNECT_BACKUP_FOLDER}
        ${CONNECT_IMAGE+CONNECT_IMAGE}
    ports:
      - ${NODE1_PORT:-127.0.0.1:8080}:8080
      # Only a node with HTTPS listens here. The default is any free port of loopback.
      - ${NODE1_HTTP_PORT:-127.0.0.1:}:8880
    volumes:
      - node1:/data
      - ${CONNECT_BACKUP_FOLDER:-backups}:/backups
      # Compose drops a $word from a passphrase without quotes. The node finds the whole one here.
      - .:/settings:ro

volumes:
  backups:
  node1:
