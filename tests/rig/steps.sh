# shellcheck shell=bash
# What the scenarios of tests/kubernetes and tests/regions share. They run in $RIG/state, in namespaces without a route
# out, and reach Hubbub at $url.

url=http://chat.test
PATH="$RIG/bin:$(find /usr/lib/postgresql -name bin | sort -V | tail -n 1):/usr/sbin:/usr/bin:/sbin:/bin"
export PATH HOME="$RIG/state" LANG=C.UTF-8
cd "$RIG/state" || exit
ip link set lo up
echo "127.0.0.1 localhost chat.test" >hosts
mount --bind hosts /etc/hosts
# shellcheck disable=SC2034
as_postgres=(setpriv --reuid postgres --regid postgres --clear-groups)
load=""

fail() {
  echo "FAILED: $*" >&2
  exit 1
}

# step NAME: a heading, under which the load counts its sends too.
step() {
  printf '%4d s  %s\n' "$SECONDS" "$1"
  if [ -n "$load" ]; then echo "$1" >&9; fi
}

# spawn NAME COMMAND...: runs it in the background, with its output in log/NAME. It ends with the namespaces.
spawn() {
  "${@:2}" </dev/null >>"$RIG/state/log/$1" 2>&1 9>&- &
  disown
}

# eventually COMMAND...: repeats it until it succeeds, for 150 s at most.
eventually() {
  local said deadline=$((SECONDS + 150))
  until said="$("$@" 2>&1)"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "$*: $said"
    sleep 0.3
  done
}

# prints PATTERN COMMAND...: whether its output matches, whatever its exit code.
prints() {
  local said
  said="$("${@:2}" 2>&1)" || true
  grep -qE -- "$1" <<<"$said" || { echo "expected '$1' from ${*:2}, got: $said" >&2 && return 1; }
}

# database ARGUMENT...: psql as the superuser.
database() { psql --username postgres --no-align --tuples-only --quiet --set ON_ERROR_STOP=1 "$@"; }

# api PATH [ARGUMENT...]: curl, as the member whom `sign_up` has created.
api() {
  curl --silent --show-error --fail-with-body --max-time 10 ${token:+--oauth2-bearer "$token"} "${@:2}" "$url/v1/$1"
}

say() { api "rooms/$room/messages" --json "{\"text\": \"$1\"}" >/dev/null; }

# Creates a member with a room and an uploaded file.
sign_up() {
  local signed community slot
  token=""
  signed="$(api auth/register --json '{"name": "ada", "password": "correct horse staple"}')"
  token="$(jq -r .access_token <<<"$signed")" refresh_token="$(jq -r .refresh_token <<<"$signed")"
  community="$(api communities --json '{"name": "Sea"}' | jq -r .id)"
  room="$(api "communities/$community/rooms" | jq -r '.items[0].id')"
  slot="$(api files --json '{"name": "note.txt", "size": 14}')"
  file="$(jq -r .id <<<"$slot")"
  curl --silent --show-error --fail --request PUT --data-binary "uploaded first" \
    --header @<(jq -r '.upload.headers | to_entries[] | "\(.key): \(.value)"' <<<"$slot") \
    "$(jq -r --arg node "$url" '.upload.url | sub("^/"; "\($node)/")' <<<"$slot")" >/dev/null
  api "files/$file/complete" --request POST >/dev/null
  eventually api "rooms/$room/messages" --json "{\"text\": \"said first\", \"files\": [\"$file\"]}"
}

# That member is still signed in, and has the message and the file.
check_member() {
  local signed
  signed="$(token="" api auth/refresh --json "{\"refresh_token\": \"$refresh_token\"}")" || fail "signed out: $signed"
  token="$(jq -r .access_token <<<"$signed")" refresh_token="$(jq -r .refresh_token <<<"$signed")"
  prints "said first" api "rooms/$room/messages"
  prints "uploaded first" api "files/$file" --location
}

# Starts clients that send messages and record what they see.
begin_load() {
  mkfifo steps
  hubbub-chaos against "$url" --folder log/history <steps >log/load 2>&1 &
  load=$!
  exec 9>steps
  eventually prints '^talking' cat log/load
}

# Stops the clients, and checks their history.
end_load() {
  local status=0
  exec 9>&-
  wait "$load" || status=$?
  load=""
  sed '1d; s/^/        /' log/load
  return "$status"
}

# check_wait STEP MILLISECONDS: there were sends in that step, and none waited longer.
check_wait() {
  local waited
  waited="$(sed -n "s/^$1: [1-9][0-9]* sends, longest wait \([0-9]*\) ms/\1/p" log/load)"
  [ -n "$waited" ] || fail "nothing was sent in '$1'"
  [ "$waited" -le "$2" ] || fail "a send waited $waited ms in '$1', and the aim is $2"
}
