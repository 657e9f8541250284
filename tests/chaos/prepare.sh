# shellcheck shell=bash
# What the scripts of the fault campaign share. They run in the repository's root.

target="$(realpath -m "${CARGO_TARGET_DIR:-target}")"

install_tools() {
  tests/postgres install
  tests/redis install
  tests/file-servers install
  # Without root, only rounds on loopback run, which need none of the rest.
  if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then return 0; fi
  local packages=(e2fsprogs iproute2 libfaketime nftables procps python3 strace xfsprogs)
  if dpkg --status "${packages[@]}" >/dev/null 2>&1; then return 0; fi
  tests/rig/apt install "${packages[@]}"
}

# Sets HUBBUB_BIN and HUBBUB_CHAOS_BIN, unless they are set.
build() {
  if [ -z "${HUBBUB_BIN:-}" ]; then cargo build --release --workspace --locked --bin hubbub; fi
  HUBBUB_BIN="${HUBBUB_BIN:-$target/release/hubbub}"
  build_rig
}

build_rig() {
  if [ -z "${HUBBUB_CHAOS_BIN:-}" ]; then cargo build --release --workspace --locked --bin hubbub-chaos; fi
  HUBBUB_CHAOS_BIN="${HUBBUB_CHAOS_BIN:-$target/release/hubbub-chaos}"
}

# build_other COMMIT PROGRAM [PATCH]: in a target directory of its own, so that it cannot be taken for a release.
build_other() {
  local source="$target/chaos/source"
  rm -rf "$source"
  mkdir -p "$source"
  git archive "$1" | tar -x --touch -C "$source"
  if [ -n "${3:-}" ]; then patch --quiet -p1 -d "$source" <"$3"; fi
  (cd "$source" && CARGO_TARGET_DIR="$target/chaos/build" cargo build --release --locked)
  cp "$target/chaos/build/release/hubbub" "$2"
}
