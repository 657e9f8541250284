# shellcheck shell=bash source-path=SCRIPTDIR/../..
# The steps of tests/regions/run, inside its namespaces.
set -euo pipefail
source "$RIG/tests/rig/steps.sh"
source "$RIG/tests/regions/servers.sh"

sends_again_ms_max=30000
demote="patronictl demote-cluster east --host ${databases[west]} --port 5432 --force"
promote="patronictl promote-cluster east --force"

# all_nodes REGION PATTERN: waits until `/readyz` of each says so.
all_nodes() {
  local zone
  for zone in 1 2 3; do eventually prints "$2" curl --silent "http://${network[$1]}.$zone:8080/readyz"; done
}

serves() {
  all_nodes "$1" '"ready":true'
  all_nodes "${other[$1]}" 'its region to become active'
}

metric() { curl --silent "http://${network[$1]}.1:8081/metrics" | sed -n "s/^hubbub_region_$2 //p"; }

# switch_to REGION PATTERN ARGUMENT...: measures from the command to the next acknowledged send.
switch_to() {
  local begun took
  begun="$(date +%s%3N)"
  prints "$2" node "$1" 1 region switch "${@:3}"
  eventually say "in the $1"
  took=$(($(date +%s%3N) - begun))
  echo "        sends work again $took ms after the command"
  [ "$took" -le "$sends_again_ms_max" ] || fail "the aim is $sends_again_ms_max ms"
}

is_read_only() {
  prints '^on$' database --dbname "$(store_of "$1")?target_session_attrs=primary" --command "SHOW transaction_read_only"
}

step "both regions start"
start_network
start_east_databases
primary_of_east --command "CREATE USER hubbub REPLICATION PASSWORD 'password'" \
  --command "CREATE DATABASE hubbub OWNER hubbub"
eventually primary_of_east --command '\connect hubbub' --command "GRANT EXECUTE ON FUNCTION pg_promote TO hubbub"
start_west_database
start_nodes east
start_nodes west
start_balancer
serves east
round_trip="$(within west curl --silent --output /dev/null --write-out '%{time_connect}' "http://${network[east]}.1:8080/healthz")"
echo "        a round trip between them takes $round_trip s"
jq --exit-status '. >= 0.08' <<<"$round_trip" >/dev/null || fail "the regions are too close"
eventually curl --fail "$url/readyz"
sign_up
copy_bucket east

begin_load
step "Patroni loses its primary"
sleep 5
zone="$(primary_of_east --command "SELECT right(host(inet_server_addr()), 1)")"
pkill -KILL --full "patroni-$zone.yaml"
"${as_postgres[@]}" pg_ctl stop --pgdata "postgres/east-$zone" --mode immediate --silent
eventually say "after the failover"
start_patroni "$zone"
eventually prints '^3$' primary_of_east --command "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'"
eventually has_synchronous_standby
if grep "the node restarts" log/east-?; then fail "a failover that lost nothing has disturbed the nodes"; fi

step "planned switch to the west"
switch_to west "nothing was lost"
is_read_only east
serves west
check_member
step "the east rejoins"
prints "is a standby" node east 1 region rejoin --command "$demote"
eventually prints '^1$' metric west standby_up
# Patroni rewinds its other members after the first.
eventually prints '^3$' count_following_in_east
step "planned switch to the east"
switch_to east "nothing was lost" --promote-command "$promote"
is_read_only west
serves east
step "the west rejoins"
prints "is a standby" node west 1 region rejoin --pgdata "$PWD/postgres/west"
end_load

step "the regions are cut apart"
eventually prints '^0$' metric east unreplicated_events
disconnect_regions
for number in 1 2 3; do say "lost $number"; done
eventually prints '^3$' metric east unreplicated_events
eventually prints '^0$' metric east standby_up
prints "may still accept writes" node west 1 region switch

step "the east is destroyed"
# Twice, for processes that were forked in between.
for _ in 1 2; do ip netns pids east | xargs --no-run-if-empty kill -KILL 2>/dev/null || true; done
switch_to west "may be lost" --fenced
check_member
if prints "lost 1" api "rooms/$room/messages" 2>/dev/null; then fail "the regions were not cut apart"; fi

step "the east comes back, still cut off"
start_east_databases
start_nodes east
all_nodes east "may have taken over"
step "the east is connected, and rejoins"
connect_regions
serves west
is_read_only east
prints "It had 3 events that the active region lacks" node east 1 region rejoin --command "$demote"
say "replicated again"
eventually prints '^0$' metric west unreplicated_events
