# Three nodes on one host (docs/start/containers.md). node1 keeps the volume and the board of compose.yaml.
#
#   mkdir -m 700 secrets && head -c 32 /dev/urandom | base64 >secrets/join && chmod 644 secrets/join
#   echo COMPOSE_FILE=compose.three.yaml >>.env
#   docker compose up --detach --wait
#
# The user in the containers must be able to read the secret, so its folder protects it.
name: connect

x-node: &node
  extends: { file: compose.yaml, service: node1 }
  secrets: [join]

x-ring: &ring
  CONNECT_PEERS: node1,node2,node3
  CONNECT_FOUNDER: node1
  CONNECT_SECRET_FILE: /run/secrets/join

services:
  node1:
    <<: *node
    environment: { <<: *ring, CONNECT_ADDRESS: node1 }
  node2:
    <<: *node
    build: !reset null
    hostname: node2
    environment: { <<: *ring, CONNECT_ADDRESS: node2 }
    ports: !override ["${NODE2_PORT:-127.0.0.1:8082}:8080"]
    volumes: ["node2:/data"]
  node3:
    <<: *node
    build: !reset null
    hostname: node3
    environment: { <<: *ring, CONNECT_ADDRESS: node3 }
    ports: !override ["${NODE3_PORT:-127.0.0.1:8083}:8080"]
    volumes: ["node3:/data"]

volumes:
  backups:
  node1:
  node2:
  node3:

secrets:
  join:
    file: secrets/join
