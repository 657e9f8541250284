# shellcheck shell=bash
# The step runner and the steps that tests/run and tests/heavy share. Source it in the repository's root.
#
# A step runs in a new shell with `set -e`, in its own process group. It sees all functions, the environment, and the
# variables $target, $scratch, $program and $client. The first step that fails or misses its deadline ends the run.

target="$(realpath -m "${CARGO_TARGET_DIR:-target}")"
scratch="$(mktemp -d)"
program="$target/debug/hubbub"
client="$scratch/web"
# The process groups of running steps, by name.
declare -A running=()

export CARGO_TERM_PROGRESS_WHEN=never HUBBUB_APT_STAMP="$scratch/apt-updated"
if [ -n "${CI:-}" ]; then export CARGO_TERM_COLOR=never; fi
# The tests would use another binary, and cargo would recompile to embed that client.
unset HUBBUB_BIN HUBBUB_WEB_DIST

# step NAME MINUTES COMMAND...: runs the command with that deadline.
step() {
  printf '\n== %s\n' "$1"
  launch "$@"
  await "$1"
}

# start NAME MINUTES COMMAND...: runs a step in the background, until `finish NAME`.
start() { launch "$@" >"$scratch/$1.log" 2>&1; }

finish() {
  printf '\n== %s (in the background)\n' "$1"
  await "$1"
}

launch() {
  { declare -p target scratch program client && declare -f && echo 'timed "$@"'; } >"$scratch/$1.sh"
  timeout --kill-after 15 "$2m" bash -euo pipefail "$scratch/$1.sh" "$1" "${@:3}" </dev/null &
  running[$1]=$!
}

timed() {
  local TIMEFORMAT="%0R %0U %0S $1"
  # Otherwise a program that configures the terminal is stopped, since it is not in the foreground group.
  trap '' TTOU
  # Only the subshell exits on an error, so that a failed step is timed too.
  set +e
  { time { (set -e && "${@:2}") 2>&3 3>&-; }; } 3>&2 2>>"$scratch/times"
}

await() {
  local status=0
  wait "${running[$1]}" || status=$?
  if [ -f "$scratch/$1.log" ]; then cat "$scratch/$1.log"; fi
  case "$status" in
    0) unset 'running[$1]' && return 0 ;;
    124) failure="$1: FAILED (deadline exceeded)" ;;
    *) failure="$1: FAILED (exit code $status)" ;;
  esac
  exit "$status"
}

# Allows 15 s before SIGKILL, since nextest takes up to 10 s to stop its tests.
stop_group() {
  kill -- "-$1" 2>/dev/null || return 0
  for _ in $(seq 75); do
    sleep 0.2
    kill -0 -- "-$1" 2>/dev/null || return 0
  done
  kill -KILL -- "-$1" 2>/dev/null || true
}

print_times() {
  if [ -s "$scratch/rust-output" ]; then
    printf '\n== slowest Rust tests\n'
    sed -nE 's/^ *(PASS|LEAK|FAIL|TIMEOUT) \[ *([0-9.]+)s\] (\([^)]*\) )?/\2 /p' "$scratch/rust-output" |
      LC_ALL=C sort -rn | uniq | awk '
        { sum += $1 }
        NR <= 20 { printf "%6.1f s  %s %s\n", $1, $2, $3 }
        END { printf "%6d s  all %d tests\n", sum, NR }'
  fi
  if [ -s "$scratch/times" ]; then
    printf '\n== steps\n%8s %8s\n' elapsed CPU
    awk '/^[0-9]/ { printf "%6d s %6d s", $1, $2 + $3; $1 = $2 = $3 = ""; print }' "$scratch/times"
  fi
}

on_exit() {
  local status=$? group
  for group in "${running[@]}"; do stop_group "$group"; done
  print_times
  rm -rf "$scratch"
  if [ "$status" -eq 0 ]; then
    printf '\n%s\n' "${verdict:-all steps passed in $SECONDS s}"
  else
    printf '\n%s after %d s\n' "${failure:-aborted}" "$SECONDS" >&2
  fi
}
trap on_exit EXIT
trap 'exit 130' HUP INT TERM

have() { command -v "$1" >/dev/null 2>&1; }

# An older rustup may have left out the components of rust-toolchain.toml.
install_toolchain() {
  cargo fmt --version >/dev/null 2>&1 || rustup component add rustfmt
  cargo clippy --version >/dev/null 2>&1 || rustup component add clippy
  cargo nextest --version >/dev/null 2>&1 || cargo install cargo-nextest --locked --version 0.9.143
  cargo --version
}

install_pip() { python3 -m pip --version >/dev/null 2>&1 || tests/rig/apt install python3-pip; }

# The servers and tools of the light Rust tests.
install_servers() {
  local script
  install_pip
  for script in postgres redis file-servers promtool pebble chaos/run; do "tests/$script" install; done
}

install_chromium() {
  have chromium-browser || have google-chrome || tests/rig/apt need "${CHROMIUM:-chromium}:chromium"
  # Optional: it makes the short journeys faster.
  [ -n "${CHROMIUM:-}" ] || tests/rig/apt need chromium-headless-shell:chromium-headless-shell 2>/dev/null || true
  tests/rig/apt need openssl:openssl
}

install_web_packages() {
  tests/rig/apt need npm:npm
  node web/tools/install.mjs
}

# build_tests ARGUMENT...: builds and lints every target, and lists the test binaries for `nextest`.
# `--all-targets` would also compile libraries with `test = false` a second time.
build_tests() {
  tests/cargo metadata --format-version 1 --locked >"$scratch/packages"
  tests/cargo nextest list --workspace --locked --tests --examples "$@" \
    --list-type binaries-only --message-format json >"$scratch/binaries"
}

# Runs three tests for every two cores, since many of them mostly wait.
nextest() {
  cargo nextest run --cargo-metadata "$scratch/packages" --binaries-metadata "$scratch/binaries" --color never \
    --test-threads "${NEXTEST_TEST_THREADS:-$(($(nproc) * 3 / 2))}" "$@" 2>&1 | tee -a "$scratch/rust-output"
}

# Each new HTTP client parses all system roots, which is slow unoptimised. No test needs them, but reqwest needs one.
use_one_root_certificate() {
  local bundle=/etc/ssl/certs/ca-certificates.crt
  if [ ! -s "$bundle" ]; then return 0; fi
  SSL_CERT_FILE="$scratch/root.pem"
  sed '/END CERTIFICATE/q' "$bundle" >"$SSL_CERT_FILE"
  mkdir -p "$scratch/no-roots"
  # Some tests run commands as another user.
  chmod a+x "$scratch"
  export SSL_CERT_FILE SSL_CERT_DIR="$scratch/no-roots"
}

# Runs `nextest`, and then searches the nodes' logs for the secrets that the tests used.
nextest_with_log_check() {
  HUBBUB_TEST_LOGS="$(tests/planted-secrets begin)"
  export HUBBUB_TEST_LOGS
  use_one_root_certificate
  nextest "$@"
  tests/planted-secrets check
}

web_journeys() { (cd web && HUBBUB_BIN="$program" HUBBUB_WEB_DIST="$client" node e2e/run.mjs "$@"); }
