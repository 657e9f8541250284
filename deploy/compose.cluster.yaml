# Three nodes over one PostgreSQL:
#
#   echo "HUBBUB_DB_PASSWORD=$(head -c 16 /dev/urandom | od -An -tx1 | tr -d ' \n')" >>deploy/.env
#   docker compose --file deploy/compose.cluster.yaml up --detach
#
# The first node founds the cluster at its first start and leaves a token in the volume `cluster`, by which the others
# join at theirs. The token is good for a day. A node that comes later is one more service like node-3, and
#
#   export HUBBUB_JOIN_TOKEN="$(docker compose --file deploy/compose.cluster.yaml exec -T node-1 hubbub token create)"
#   docker compose --file deploy/compose.cluster.yaml up --detach node-4
name: hubbub-cluster

x-node: &node
  image: ${HUBBUB_IMAGE:-hubbub}
  restart: unless-stopped
  # In the data directory; a node that is a member already only serves.
  entrypoint: [sh, -ec]
  command:
    - |
      if [ ! -e cluster/node.json ]; then
        export HUBBUB_JOIN_TOKEN="$${HUBBUB_JOIN_TOKEN:-$$(cat ../hubbub-cluster/token)}"
        hubbub join --seed node-1:7400
      fi
      exec hubbub serve
  healthcheck: {test: [CMD, hubbub, health], interval: 5s, timeout: 5s, start_period: 60s}
  stop_grace_period: 60s
  read_only: true
  tmpfs: ["/tmp:size=64m"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  HUBBUB__STORE__URL: postgres://hubbub:${HUBBUB_DB_PASSWORD:?choose a password for the database}@database:5432/hubbub
  HUBBUB__FILES__URL: /var/lib/hubbub-files
  HUBBUB_JOIN_TOKEN: ${HUBBUB_JOIN_TOKEN:-}

services:
  database:
    image: postgres:17-trixie
    restart: unless-stopped
    environment:
      POSTGRES_USER: hubbub
      POSTGRES_DB: hubbub
      POSTGRES_PASSWORD: ${HUBBUB_DB_PASSWORD:?choose a password for the database}
    volumes: ["database:/var/lib/postgresql/data"]
    healthcheck: {test: [CMD, pg_isready, --username=hubbub, --host=127.0.0.1], interval: 5s, timeout: 5s, retries: 12}

  node-1:
    <<: *node
    command:
      - |
        if [ ! -e cluster/node.json ]; then
          hubbub init >../hubbub-cluster/token
        fi
        exec hubbub serve
    environment:
      <<: *environment
      HUBBUB__CLUSTER__NAME: node-1
      HUBBUB__CLUSTER__ADVERTISE: node-1:7400
    ports: ["8080:8080"]
    volumes: ["node-1:/var/lib/hubbub", "files:/var/lib/hubbub-files", "cluster:/var/lib/hubbub-cluster"]
    depends_on: {database: {condition: service_healthy}}

  node-2:
    <<: *node
    environment:
      <<: *environment
      HUBBUB__CLUSTER__NAME: node-2
      HUBBUB__CLUSTER__ADVERTISE: node-2:7400
    ports: ["8081:8080"]
    volumes: ["node-2:/var/lib/hubbub", "files:/var/lib/hubbub-files", "cluster:/var/lib/hubbub-cluster:ro"]
    depends_on: {node-1: {condition: service_healthy}}

  node-3:
    <<: *node
    environment:
      <<: *environment
      HUBBUB__CLUSTER__NAME: node-3
      HUBBUB__CLUSTER__ADVERTISE: node-3:7400
    ports: ["8082:8080"]
    volumes: ["node-3:/var/lib/hubbub", "files:/var/lib/hubbub-files", "cluster:/var/lib/hubbub-cluster:ro"]
    depends_on: {node-1: {condition: service_healthy}}

volumes:
  cluster:
  database:
  files:
  node-1:
  node-2:
  node-3:
