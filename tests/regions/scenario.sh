# shellcheck shell=bash source-path=SCRIPTDIR/../..
# What the scenarios of tests/regions/run share, inside its namespaces.
set -euo pipefail
source "$RIG/tests/rig/steps.sh"
source "$RIG/tests/regions/runbook.sh"
source "$RIG/tests/regions/servers.sh"

sends_again_ms_max=30000

# ends CODE PATTERN COMMAND...: it exits with that code, and its output matches.
ends() {
  local said code=0
  said="$("${@:3}" 2>&1)" || code=$?
  printf '$ %s\n%s\n' "${*:3}" "$said" >>log/commands
  if [ "$code" -ne "$1" ] || ! grep -qE -- "$2" <<<"$said"; then
    fail "expected exit code $1 and '$2' from ${*:3}, got $code: $said"
  fi
}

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

# ask MACHINE QUERY: as Hubbub's user.
ask() { psql "postgres://hubbub:password@$1/hubbub" --no-align --tuples-only --command "$2"; }

# Starts the nodes on running databases, and creates a member.
start_hubbub() {
  local round_trip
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
}

# switch_to REGION PATTERN COMMAND: measures from the command to the next acknowledged send.
switch_to() {
  local begun took
  begun="$(date +%s%3N)"
  ends 0 "$2" node "$1" 1 "$3"
  eventually say "in the $1"
  took=$(($(date +%s%3N) - begun))
  echo "        sends work again $took ms after the command"
  [ "$took" -le "$sends_again_ms_max" ] || fail "the aim is $sends_again_ms_max ms"
}

# planned_switch REGION [COMMAND]
planned_switch() {
  switch_to "$1" "nothing was lost" "${2:-$(block "A planned switch")}"
  is_read_only "${other[$1]}"
  serves "$1"
  check_member
}

is_read_only() {
  local machine
  for machine in db{1,2}."$1"; do prints '^on$' ask "$machine" "SHOW transaction_read_only"; done
}

# follows MACHINE...: a new message reaches each within 10 s, whatever Hubbub says about them.
follows() {
  local machine deadline text="replicated $EPOCHREALTIME"
  say "$text"
  for machine in "$@"; do
    deadline=$((SECONDS + 10))
    until [ "$(ask "$machine" "SELECT count(*) FROM message WHERE position('$text' IN body) > 0")" = 1 ]; do
      [ "$SECONDS" -lt "$deadline" ] || fail "$machine does not receive new messages"
      sleep 0.2
    done
  done
}

# rejoin MACHINE USER [PATTERN]
rejoin() {
  ends 0 "${3:-is a standby}" on "$1" "$2" bash -ec "$(block "Bringing a region back")"
  follows "$1"
}
