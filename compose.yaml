# `docker compose up` builds the image and starts a board at http://localhost:8080 (docs/start/containers.md).
# Your settings go into a file .env in this folder. config/container/public.env is an example with HTTPS and backups.
# This file needs Docker Compose 2.30. With 2.24 to 2.29, work in config/container instead.
name: connect

services:
  node1:
    image: ${CONNECT_IMAGE:-localhost/connect:latest}
    build:
      context: .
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
    # Compose would drop a $word from a passphrase. So the node gets the values as they are written, and reads them itself.
    env_file:
      - { path: config/container/connect.env, required: false, format: raw }
      - { path: .env, required: false, format: raw }
      - { path: connect.env, required: false, format: raw }
      - config/container/defaults.env
    environment:
      # Tells the node to do that, and which settings Compose has found for its own use.
      CONNECT_COMPOSE: >-
        raw ${NODE1_PORT+NODE1_PORT} ${NODE1_HTTP_PORT+NODE1_HTTP_PORT} ${CONNECT_BACKUP_FOLDER+CONNECT_BACKUP_FOLDER}
        ${CONNECT_IMAGE+CONNECT_IMAGE}
    ports:
      - ${NODE1_PORT:-127.0.0.1:8080}:8080
      # Only a node with HTTPS listens here. The default is any free port of loopback.
      - ${NODE1_HTTP_PORT:-127.0.0.1:}:8880
    volumes:
      - node1:/data
      - ${CONNECT_BACKUP_FOLDER:-backups}:/backups

volumes:
  backups:
  node1:
