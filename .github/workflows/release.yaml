# Makes the packages for a tag such as v1.2.0, and keeps them as an artifact of the run.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Install Zydis, which conda-forge lacks
        run: sudo apt-get update && sudo apt-get install --yes libzydis-dev
      - name: Check the tag, then build and test the packages
        run: tools/dev/release --tag "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v6
        with:
          name: seedbed-${{ github.ref_name }}
          path: build/dist
          if-no-files-found: error
