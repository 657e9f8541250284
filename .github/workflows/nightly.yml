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
        part: [rust, sequences, journeys, browsers, api, artillery, quick-start, docs, fuzz, deps]
    # The script installs what it needs from Debian's packages, as root, and `tests/api` creates a network namespace.
    container:
      image: rust:1.95-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@v5
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: taiki-e/install-action@nextest
      - run: tests/heavy ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: pictures-${{ matrix.part }}
          path: /tmp/journey-*
          if-no-files-found: ignore

  suites:
    runs-on: ubuntu-latest
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        command:
          - tests/kubernetes/run
          - tests/regions/run
          - tests/coverage
          - tests/chaos/run campaign --rounds 6 --jobs 2 --seed $((GITHUB_RUN_NUMBER * 6))
          - tests/chaos/planted
    # Containers inside this one need a folder that is not on its overlay file system, and power losses need loop devices.
    container:
      image: rust:1.95-bookworm
      options: --privileged --volume /tmp --volume /dev:/dev
    steps:
      # The campaign builds the previous release.
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update && apt-get install -y --no-install-recommends python3-pip
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: mamba-org/setup-micromamba@v3
      - run: ${{ matrix.command }}
