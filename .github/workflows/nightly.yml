name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        command:
          - fuzz/run
          - cargo build --workspace --bins --locked && tests/api
          - tests/deps advisories
    # `tests/api` creates a network namespace.
    container:
      image: rust:1.95-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      - run: apt-get update && apt-get install --yes iproute2 python3-venv
      - run: ${{ matrix.command }}
