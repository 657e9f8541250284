# shellcheck shell=bash source-path=SCRIPTDIR/../..
# The runbook with the east's databases under Patroni, whose timers are shortened.
source "$RIG/tests/regions/scenario.sh"

PATH="$RIG/patroni/bin:$RIG/patroni/usr/bin:$PATH"
export PYTHONPATH="$RIG/patroni" PATRONICTL_CONFIG_FILE="$PWD/patroni-1.yaml"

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
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
$(block "With Patroni" 1 | sed 's/^/    /')
postgresql:
  listen: "$address:5432"
  connect_address: "$address:5432"
  data_dir: $PWD/postgres/east-$1
  pgpass: $PWD/postgres/pgpass-$1
  parameters: {unix_socket_directories: ""}
  authentication:
    superuser: {username: postgres, password: postgres}
    replication: {username: replicator, password: replicator}
  pg_hba: ["$(block "Every database" 2)", "$(block "With Patroni" 2)"]
END
  spawn "patroni-$1" within east "${as_postgres[@]}" patroni "patroni-$1.yaml"
}

primary_of_east() {
  PGPASSWORD=postgres database --dbname "host=db1.east,db2.east target_session_attrs=primary connect_timeout=2" <<<"$1"
}

has_synchronous_standby() { eventually prints '^sync$' primary_of_east "SELECT sync_state FROM pg_stat_replication"; }

step "both regions start"
start_network
install -d -o postgres postgres
spawn etcd within east etcd --data-dir etcd
eventually within east curl --fail http://127.0.0.1:2379/health
for zone in 1 2; do start_patroni "$zone"; done
for machine in db{1,2}.west; do install_database "$machine" "$(block "With Patroni" 2)"; done
has_synchronous_standby
# Only the primary is named, since a standby may not have the new database yet.
PGPASSWORD=postgres database --host "$(primary_of_east "SELECT host(inet_server_addr())")" <<<"$(block "The primary")"
for machine in db{1,2}.west; do make_standby "$machine"; done
start_hubbub

begin_load
step "Patroni loses its primary"
sleep 5
zone="$(primary_of_east "SELECT right(host(inet_server_addr()), 1)")"
kill -KILL "$(within east ss --no-header --listening --tcp --processes src "${network[east]}.$zone:8008" | grep -oP 'pid=\K[0-9]+')"
"${as_postgres[@]}" pg_ctl stop --pgdata "postgres/east-$zone" --mode immediate --silent
eventually say "after the failover"
start_patroni "$zone"
has_synchronous_standby
follows db{1,2}.west
if grep "the node restarts" log/east-?; then fail "a failover that lost nothing has disturbed the nodes"; fi

step "planned switch to the west"
planned_switch west
step "the east rejoins"
ends 0 "is a standby" node east 1 "$(block "With Patroni" 3)"
follows db{1,2}.east
step "planned switch to the east"
planned_switch east "$(block "With Patroni" 4)"
end_load
step "the west rejoins"
rejoin db1.west root
rejoin db2.west root
