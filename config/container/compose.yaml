# One node (docs/containers.md). Build the image with scripts/image first.
#
#   docker compose up --detach --wait
#   docker compose exec node1 cat /data/node/token
#
# The variables below come from the shell or from a file .env. Further options of `connect run` go into a file connect.env.
# A proxy on this host connects from the gateway of the containers' network: name it there in CONNECT_TRUSTED_PROXIES.
# For HTTPS in the node, set NODE1_PORT=443, and add the port "80:8880" below.
# For backups in a folder, choose /backups as their target, and set CONNECT_BACKUP_FOLDER to a folder of the user 10001 on another disk.
name: connect

services:
  node1:
    image: ${CONNECT_IMAGE:-localhost/connect:latest}
    pull_policy: never
    hostname: node1
    restart: unless-stopped
    # The node first hands over its users and its last posts. Then its database server writes its data.
    stop_grace_period: 2m
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    environment:
      CONNECT_PUBLIC_URL: ${CONNECT_PUBLIC_URL:-http://localhost:8080}
    env_file:
      - path: connect.env
        required: false
    ports:
      - ${NODE1_PORT:-127.0.0.1:8080}:8080
    volumes:
      - node1:/data
      - ${CONNECT_BACKUP_FOLDER:-backups}:/backups

volumes:
  backups:
  node1:
