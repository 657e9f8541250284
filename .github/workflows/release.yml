name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  packages:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    # The oldest supported Debian: the binary needs the glibc that it was built with, or a newer one.
    container: rust:1.95-bookworm
    env:
      HUBBUB_WEB: require
    steps:
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - run: deploy/package --version "${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: target/package
          if-no-files-found: error

  publish:
    needs: packages
    runs-on: ubuntu-latest
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      IMAGE: ghcr.io/${{ github.repository }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: target/package
      - run: deploy/image --tag "${IMAGE,,}:${GITHUB_REF_NAME#v}" target/package/hubbub-*.tar.gz
      - run: echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: docker push "${IMAGE,,}:${GITHUB_REF_NAME#v}"
      - uses: azure/setup-helm@v5
      - run: deploy/chart "${IMAGE,,}" "${GITHUB_REF_NAME#v}" target/package
      - run: echo "$GH_TOKEN" | helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
      - run: helm push target/package/hubbub-*.tgz "oci://${IMAGE,,}/charts"
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes target/package/*
