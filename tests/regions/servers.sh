# shellcheck shell=bash disable=SC2154
# The two regions, each a network namespace with one address for each of its three zones, two databases, a bucket and
# three nodes. Clients and their balancer are outside both. The databases' settings and layout come from the runbook.

declare -A network=([east]=10.90.1 [west]=10.90.2) other=([east]=west [west]=east)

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
  mkdir /run/postgresql
  spawn delay python3 "$RIG/tests/rig/delay.py" wan-east wan-west 40
  for region in east west; do
    ip netns add "$region"
    ip link add "$region" up type veth peer eth0 netns "$region"
    ip address add "${network[$region]}.254/24" dev "$region"
    for zone in 1 2 3; do ip -n "$region" address add "${network[$region]}.$zone/24" dev eth0; done
    for zone in 1 2; do echo "${network[$region]}.$zone db$zone.$region" >>hosts; done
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

# on MACHINE USER COMMAND...: runs it on a database's machine, such as db1.east, which has its own folders for PostgreSQL.
on() {
  # shellcheck disable=SC2016
  HUBBUB_CONFIG="$PWD/$1/hubbub.toml" within "${1#*.}" unshare --mount bash -ec '
    for folder in etc var/lib var/log run; do
      install -d -o postgres -g postgres "$1/$folder"
      mount --bind "$1/$folder" "/$folder/postgresql"
    done
    exec setpriv --reuid "$2" --regid "$2" --init-groups "${@:3}"' on "$@"
}

# sql MACHINE STATEMENTS
sql() { on "$1" postgres psql --no-align --tuples-only --quiet --set ON_ERROR_STOP=1 <<<"$2"; }

start_database() { on "$1" postgres pg_ctlcluster "$version" main start; }

# install_database MACHINE [LINE]: as Debian's package does, with its TLS key. The line is added to pg_hba.conf.
install_database() {
  local settings="$1/etc/$version/main"
  on "$1" root pg_createcluster "$version" main --port 5432 -- --no-sync >>"log/$1"
  ln -s "../$1/var/log/postgresql-$version-main.log" "log/$1-server"
  block "Every database" 1 | for_region "${1#*.}" | sed "s/db1\./${1%.*}./" >"$settings/conf.d/hubbub.conf"
  { block "Every database" 2 && echo "${2:-}"; } >>"$settings/pg_hba.conf"
  block "The nodes" | for_region "${1#*.}" | install -o postgres -m 600 /dev/stdin "$1/hubbub.toml"
  start_database "$1"
}

# together FUNCTION MACHINE...: calls it for all at once.
together() {
  local machine job jobs=()
  for machine in "${@:2}"; do
    "$1" "$machine" &
    jobs+=("$!")
  done
  for job in "${jobs[@]}"; do wait "$job"; done
}

make_standby() { on "$1" postgres bash -ec "$(block "The standbys" | sed "s/UPSTREAM/$(upstream_of "$1")/")"; }

# copy_bucket FROM: to the other region, as a provider's replication would.
copy_bucket() {
  local options=provider=Other,access_key_id=hubbub,secret_access_key=bucket-key
  within "${other[$1]}" rclone copy --config "" ":s3,$options,endpoint='http://${network[$1]}.1:9000':chat" \
    ":s3,$options,endpoint='http://${network[${other[$1]}]}.1:9000':chat"
}

# node REGION ZONE COMMAND: runs a shell command on that node's machine.
node() { HUBBUB_DATA_DIR="$1-$2" HUBBUB_CONFIG="$1-$2.toml" within "$1" bash -ec "$3"; }

# start_nodes REGION: with its bucket.
start_nodes() {
  local zone address
  mkdir -p "bucket-$1/chat"
  spawn "bucket-$1" within "$1" rclone serve s3 "bucket-$1" --addr :9000 --auth-key hubbub,bucket-key --config ""
  for zone in 1 2 3; do
    address="${network[$1]}.$zone"
    install -m 600 /dev/stdin "$1-$zone.toml" <<END
listen = {public = "$address:8080", admin = "$address:8081"}
auth.registration = "open"
edge.rate_limits = false
files = {url = "s3://chat/files", endpoint = "http://${network[$1]}.1:9000", access_key = "hubbub", secret_key = "bucket-key"}
$(block "The nodes" | for_region "$1")
name = "$1-$zone"
advertise = "$address:7400"
listen = "$address:7400"
zone = "zone-$zone"
END
    spawn "$1-$zone" node "$1" "$zone" "hubbub serve"
  done
}
