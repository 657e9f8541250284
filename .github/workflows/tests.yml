name: tests

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The scripts install what they need from Debian's packages, as root, and some tests mount file systems.
    container:
      image: rust:1.95-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@v5
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: azure/setup-helm@v5
      - uses: taiki-e/install-action@nextest
      - run: .ci/run
