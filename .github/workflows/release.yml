name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Check that `cargo binstall` will look at this release
        run: |
          found="$(cargo metadata --no-deps --format-version 1 |
            jq -r '.packages[] | select(.name == "splitbrain") | "\(.repository) v\(.version)"')"
          expected="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY $GITHUB_REF_NAME"
          echo "repository and version in Cargo.toml: found $found, expected $expected"
          test "$found" = "$expected"
      - name: Run release/build, and use its packages
        run: .ci/run release
      - run: gh release create "$GITHUB_REF_NAME" target/dist/* --draft --verify-tag --notes-file CHANGELOG.md
        env:
          GH_TOKEN: ${{ github.token }}

  other-systems:
    needs: release
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, windows-2025, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: release/portable
      - run: gh release upload "$GITHUB_REF_NAME" target/dist/*.tar.gz
        env:
          GH_TOKEN: ${{ github.token }}
