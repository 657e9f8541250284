# What the tests of the installation share. They define `hubbub`, which runs a command of the installed program, and
# have a network of their own, so that every node has the usual ports.

node=""

# Ends the node of a test that failed; to be called when the test ends.
stray() {
  if [ -n "$node" ]; then kill "$node" 2>/dev/null || true; fi
}

# Fails with a sentence.
fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# begins COMMAND...: runs a node until it serves.
begins() {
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

# ends [PROCESS]: lets the node end as it should.
ends() {
  kill "${1:-$node}"
  wait "$node" || fail "the node ended with exit code $?: $(cat node.log)"
  node=""
  if hubbub health 2>/dev/null; then fail "health says that a stopped node serves"; fi
}

# The main job: somebody has an account, and says something in a room.
talks() {
  local token
  curl --fail --silent --output /dev/null http://127.0.0.1:8080/readyz || fail "/readyz"
  # Not through a pipe: `grep -q` ends at the first match, which fails a writer that has more to write.
  grep -q "${HUBBUB_TEST_PAGE:-<html}" <<<"$(curl --fail --silent http://127.0.0.1:8080/)" || fail "the web page"
  hubbub user create ada --owner >/dev/null
  token="$(hubbub token ada 2>/dev/null)"
  curl --fail --silent --output /dev/null --header "authorization: Bearer $token" \
    --json '{"name": "Lab"}' http://127.0.0.1:8080/v1/communities || fail "no community"
  hubbub chat send general "$1" --token "$token" >/dev/null
  remembers "$1"
}

remembers() {
  grep -qF "ada: $1" <<<"$(hubbub chat messages general --token "$(hubbub token ada 2>/dev/null)")" || fail "'$1' is lost"
}
