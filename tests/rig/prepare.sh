# shellcheck shell=bash
# Installs packages, and prepares the folder of a test that runs in namespaces.

# need PROGRAM:PACKAGE...: installs Debian's packages for the programs that are missing.
need() { tests/rig/apt need "$@"; }

# provide PATH NAME: copies it into the run's folder, since unprivileged users may have no way into the checkout.
provide() { cp -al "$1" "$RIG/$2" 2>/dev/null || { rm -rf "${RIG:?}/$2" && cp -a "$1" "$RIG/$2"; }; }

# Creates the run's folder, $RIG, with the programs and scripts that every run needs.
prepare() {
  if [ "$(id -u)" -ne 0 ]; then
    echo "this test creates namespaces: run it as root on Debian" >&2
    exit 2
  fi
  need ip:iproute2 curl:curl jq:jq pgrep:procps
  tests/postgres install
  tests/file-servers install
  local built="${CARGO_TARGET_DIR:-target}/release"
  if [ -z "${HUBBUB_BIN:-}" ] || [ -z "${HUBBUB_CHAOS_BIN:-}" ]; then cargo build --release --workspace --locked; fi
  # A short path, since it holds sockets.
  RIG="$(mktemp -d /tmp/hubbub-XXXX)"
  export RIG
  chmod 755 "$RIG"
  mkdir "$RIG"/{bin,tests,state,state/log}
  provide "$(realpath "${HUBBUB_BIN:-$built/hubbub}")" bin/hubbub
  provide "$(realpath "${HUBBUB_CHAOS_BIN:-$built/hubbub-chaos}")" bin/hubbub-chaos
  provide "$(tests/file-servers path rclone)" bin/rclone
  cp -r tests/{rig,kubernetes,regions} "$RIG/tests"
  cp -r deploy "$RIG"
}

# conclude STATUS: removes the folder of a run that has passed.
conclude() {
  if [ "$1" -ne 0 ]; then
    echo "FAILED; the logs are in $RIG/state/log" >&2
    exit "$1"
  fi
  rm -rf "$RIG"
  echo "all steps passed in $SECONDS s"
}
