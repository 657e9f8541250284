# shellcheck shell=bash source-path=SCRIPTDIR/../..
# The runbook's own layout, there and back twice.
source "$RIG/tests/regions/scenario.sh"

has_synchronous_standby() {
  eventually prints "^${1#*.}\$" sql "$1" "SELECT application_name FROM pg_stat_replication WHERE sync_state = 'sync'"
}

step "both regions start"
start_network
together install_database db{1,2}.{east,west}
sql db1.east "$(block "The primary")"
together make_standby db2.east db1.west
make_standby db2.west
start_hubbub

begin_load
step "planned switch to the west"
planned_switch west
has_synchronous_standby db1.west
step "the east rejoins"
rejoin db1.east postgres
rejoin db2.east postgres
step "planned switch to the east"
planned_switch east
has_synchronous_standby db1.east
end_load
step "the west rejoins, as root and in the other order"
ends 4 "mount point" on db2.west root \
  bash -ec "mount --bind /var/lib/postgresql/$version/main{,}; $(block "Bringing a region back")"
rejoin db2.west root
rejoin db1.west root
prints '^on$' sql db1.west "SHOW ssl"
prints '^1$' metric west standing_by
eventually prints '^0$' metric east databases_not_following

step "a standby goes stale"
sql db1.west "ALTER SYSTEM SET primary_conninfo = ''; SELECT pg_reload_conf()" >/dev/null
eventually prints '^1$' metric east databases_not_following
for number in $(seq 10); do say "kept $number"; done
ends 0 "db1.west\S* does not follow" node west 1 "$(block "What would be lost now")"
prints "db1.west\S* does not follow" node east 1 "hubbub doctor"
ends 4 "synchronous standby" node west 1 "$(block "A planned switch")"
follows db2.west

step "the regions are cut apart"
# The metric must have seen that last message on the standby.
sleep 3
prints '^0$' metric east unreplicated_events
disconnect_regions
for number in 1 2 3; do say "lost $number"; done
ends 4 "may still accept writes" node west 1 "$(block "A planned switch")"
eventually prints '^3$' metric east unreplicated_events
eventually prints '^0$' metric east standby_up

step "the east is destroyed"
# Twice, for processes that were forked in between.
for _ in 1 2; do ip netns pids east | xargs --no-run-if-empty kill -KILL 2>/dev/null || true; done
ends 4 "db2.west\S* would wait" node west 1 "$(block "After a disaster")"
sql db2.west "$(block "With one database left" 1)" >/dev/null
switch_to west "the number of events is unknown" "$(block "After a disaster")"
all_nodes west '"ready":true'
check_member
prints "kept 10" api "rooms/$room/messages"
if prints "lost 1" api "rooms/$room/messages" 2>/dev/null; then fail "the regions were not cut apart"; fi
step "the stale standby rejoins"
rejoin db1.west root
sql db2.west "$(block "With one database left" 2)" >/dev/null
has_synchronous_standby db2.west

step "the east comes back, still cut off"
together start_database db{1,2}.east
start_nodes east
all_nodes east "may have taken over"
step "the east is connected, and rejoins"
connect_regions
serves west
is_read_only east
rejoin db1.east root "It had 3 events that the active region lacks"
rejoin db2.east root

step "a standby is off during checkpoints"
on db1.east postgres pg_ctlcluster "$version" main stop
for _ in 1 2; do sql db2.west "SELECT pg_switch_wal(); CHECKPOINT" >/dev/null; done
start_database db1.east
# Its follower reconnects within 5 s.
eventually prints '^streaming$' sql db1.east "SELECT state FROM pg_stat_replication"
follows db{1,2}.east

step "planned switch to the east, again"
planned_switch east
has_synchronous_standby db1.east
prints "kept 10" api "rooms/$room/messages"
