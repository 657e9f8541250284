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
        part: [journeys, browsers, api, fuzz, deps]
    # The script installs what it needs from Debian's packages, as root, and `tests/api` creates a network namespace.
    container:
      image: rust:1.95-trixie
      options: --privileged
    steps:
      - uses: actions/checkout@v4
      # The checkout belongs to another user than that of the container.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: tests/heavy ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: pictures-${{ matrix.part }}
          path: /tmp/journey-*
          if-no-files-found: ignore
