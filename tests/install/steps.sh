# Helpers for the installation tests. The caller defines `hubbub`, which runs the installed program. `check_chat`
# expects the default port, and so needs a network namespace.

node=""

# Stops the node of a failed test. Call it on exit.
kill_node() {
  if [ -n "$node" ]; then kill "$node" 2>/dev/null || true; fi
}

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# start_node COMMAND...: starts a node and waits until it is healthy.
start_node() {
  "$@" >node.log 2>&1 &
  node=$!
  for _ in $(seq 300); do
    if hubbub health >/dev/null 2>&1; then return 0; fi
    kill -0 "$node" 2>/dev/null || break
    sleep 0.1
  done
  cat node.log >&2
  fail "the node did not come up"
}

# stop_node [PROCESS]: stops the node, which must exit cleanly.
stop_node() {
  kill "${1:-$node}"
  wait "$node" || fail "the node ended with exit code $?: $(cat node.log)"
  node=""
  if hubbub health 2>/dev/null; then fail "health says that a stopped node serves"; fi
}

# Creates an account, sends a message and reads it back.
check_chat() {
  local token
  curl --fail --silent --output /dev/null http://127.0.0.1:8080/readyz || fail "/readyz"
  # Not through a pipe: `grep -q` ends at the first match, which fails a writer that has more to write.
  grep -q "${HUBBUB_TEST_PAGE:-<html}" <<<"$(curl --fail --silent http://127.0.0.1:8080/)" || fail "the web page"
  hubbub user create ada --owner >/dev/null
  token="$(hubbub token ada 2>/dev/null)"
  curl --fail --silent --output /dev/null --header "authorization: Bearer $token" \
    --json '{"name": "Lab"}' http://127.0.0.1:8080/v1/communities || fail "no community"
  hubbub chat send general "$1" --token "$token" >/dev/null
  check_message "$1"
}

check_message() {
  grep -qF "ada: $1" <<<"$(hubbub chat messages general --token "$(hubbub token ada 2>/dev/null)")" || fail "'$1' is lost"
}
