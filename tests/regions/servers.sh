# shellcheck shell=bash disable=SC2154
# The two regions, each a network namespace with one address for each of its three zones, a bucket and three nodes.
# The east has a database in each zone, under Patroni; the west has one, managed by hand. Clients and their balancer are
# outside both.

declare -A network=([east]=10.90.1 [west]=10.90.2) other=([east]=west [west]=east)
declare -A databases=([east]="10.90.1.1,10.90.1.2,10.90.1.3" [west]=10.90.2.1)
PATH="$RIG/patroni/bin:$RIG/patroni/usr/bin:$PATH"
export PYTHONPATH="$RIG/patroni" PATRONICTL_CONFIG_FILE="$PWD/patroni-1.yaml"

# within REGION COMMAND...
within() { nsenter --net="/run/netns/$1" "${@:2}" 9>&-; }

connect_regions() {
  local region
  for region in east west; do
    ip -n "$region" link set "wan-$region" up mtu 9000
    ip -n "$region" route replace "${network[${other[$region]}]}.0/24" dev "wan-$region"
  done
}

# Drops packets silently.
disconnect_regions() { ip -n east link set wan-east down; }

start_network() {
  local region zone
  mount -t tmpfs tmpfs /run
  spawn delay python3 "$RIG/tests/rig/delay.py" wan-east wan-west 40
  for region in east west; do
    ip netns add "$region"
    ip link add "$region" up type veth peer eth0 netns "$region"
    ip address add "${network[$region]}.254/24" dev "$region"
    for zone in 1 2 3; do ip -n "$region" address add "${network[$region]}.$zone/24" dev eth0; done
    ip -n "$region" link set lo up
    ip -n "$region" link set eth0 up
    eventually ip link set "wan-$region" netns "$region"
  done
  connect_regions
}

start_balancer() {
  local address
  {
    printf '%s\n' "listen chat" "mode http" "bind 127.0.0.1:80" "timeout "{"connect 2s","client 90s","server 90s"} \
      "option httpchk GET /readyz" "default-server check inter 1s"
    for address in 10.90.{1,2}.{1,2,3}; do echo "server $address $address:8080"; done
  } >haproxy.cfg
  spawn haproxy haproxy -f haproxy.cfg
}

# start_patroni ZONE
start_patroni() {
  local address="${network[east]}.$1"
  cat >"patroni-$1.yaml" <<END
scope: east
name: zone-$1
etcd3: {host: "127.0.0.1:2379"}
restapi: {listen: "$address:8008", connect_address: "$address:8008"}
watchdog: {mode: "off"}
bootstrap:
  initdb: [{encoding: UTF8}, data-checksums, no-sync]
  dcs:
    synchronous_mode: true
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    postgresql: {use_pg_rewind: true, parameters: {wal_keep_size: 1GB}}
postgresql:
  listen: "$address:5432"
  connect_address: "$address:5432"
  data_dir: $PWD/postgres/east-$1
  pgpass: $PWD/postgres/pgpass-$1
  parameters: {unix_socket_directories: ""}
  authentication: {superuser: {username: postgres}, replication: {username: replicator, password: replicator}}
  pg_hba: [host all hubbub all scram-sha-256, host all all all trust, host replication all all trust]
END
  spawn "patroni-$1" within east "${as_postgres[@]}" patroni "patroni-$1.yaml"
}

primary_of_east() {
  database --dbname "host=${databases[east]} target_session_attrs=primary connect_timeout=2" "$@"
}

has_synchronous_standby() { prints '^sync$' primary_of_east --command "SELECT sync_state FROM pg_stat_replication"; }

count_following_in_east() {
  within east patronictl list --format json | jq '(map(.TL) | max) as $latest | map(select(.State == "streaming" and .TL == $latest)) | length'
}

start_east_databases() {
  local zone
  install -d -o postgres postgres
  spawn etcd within east etcd --data-dir etcd
  eventually within east curl --fail http://127.0.0.1:2379/health
  for zone in 1 2 3; do start_patroni "$zone"; done
  eventually has_synchronous_standby
}

store_of() { echo "postgres://hubbub:password@${databases[$1]}/hubbub"; }

start_west_database() {
  within west "${as_postgres[@]}" pg_basebackup --dbname "$(store_of east)?target_session_attrs=primary" \
    --pgdata postgres/west --write-recovery-conf --checkpoint fast
  printf '%s\n' "listen_addresses = '${databases[west]}'" "unix_socket_directories = ''" "wal_keep_size = 1GB" \
    "wal_log_hints = on" >postgres/west/postgresql.conf
  within west "${as_postgres[@]}" "$(command -v pg_ctl)" start --pgdata "$PWD/postgres/west" --log postgres/west.log --silent
}

# copy_bucket FROM: to the other region, as a provider's replication would.
copy_bucket() {
  local options=provider=Other,access_key_id=hubbub,secret_access_key=bucket-key
  within "${other[$1]}" rclone copy --config "" ":s3,$options,endpoint='http://${network[$1]}.1:9000':chat" \
    ":s3,$options,endpoint='http://${network[${other[$1]}]}.1:9000':chat"
}

# node REGION ZONE ARGUMENT...: runs `hubbub` on that node's machine.
node() { within "$1" hubbub --data-dir "$1-$2" --config "$1-$2.toml" "${@:3}"; }

# start_nodes REGION: with its bucket.
start_nodes() {
  local zone address
  mkdir -p "bucket-$1/chat"
  spawn "bucket-$1" within "$1" rclone serve s3 "bucket-$1" --addr :9000 --auth-key hubbub,bucket-key --config ""
  for zone in 1 2 3; do
    address="${network[$1]}.$zone"
    install -m 600 /dev/stdin "$1-$zone.toml" <<END
listen = {public = "$address:8080", admin = "$address:8081"}
store.url = "$(store_of "$1")"
auth.registration = "open"
edge.rate_limits = false
files = {url = "s3://chat/files", endpoint = "http://${network[$1]}.1:9000", access_key = "hubbub", secret_key = "bucket-key"}
[cluster]
secret = "the secret of both regions"
name = "$1-$zone"
advertise = "$address:7400"
listen = "$address:7400"
zone = "zone-$zone"
region = "$1"
other_region = "$(store_of "${other[$1]}")"
END
    spawn "$1-$zone" node "$1" "$zone" serve
  done
}
