# One node that keeps everything in a volume:
#
#   docker compose --file deploy/compose.yaml up --detach
#   docker compose --file deploy/compose.yaml logs      the link on which to make the owner's account
name: hubbub

services:
  node:
    image: ${HUBBUB_IMAGE:-hubbub}
    restart: unless-stopped
    ports: ["8080:8080"]
    volumes: ["data:/var/lib/hubbub"]
    healthcheck: {test: [CMD, hubbub, health], interval: 10s, timeout: 5s, start_period: 60s}
    stop_grace_period: 60s
    read_only: true
    tmpfs: ["/tmp:size=64m"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

volumes:
  data:
