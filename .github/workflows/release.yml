# Publishes the archives and the wheels as a release of this repository when a tag `vVERSION` is pushed.
# A manual run only builds them.
name: release
on:
  push:
    tags: ['v[0-9]*']
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - name: Compare the tag with the version
        run: |
          version=$(.ci/pack version)
          if [ "$GITHUB_EVENT_NAME" = push ] && [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag of this commit must be v$version"
            exit 1
          fi
          if [ "$GITHUB_EVENT_NAME" = push ] && grep -q '^## Unreleased' CHANGELOG.md; then
            echo "::error::CHANGELOG.md has changes without a version"
            exit 1
          fi

  build:
    needs: version
    strategy:
      fail-fast: false
      matrix:
        # .ci/download selects among these targets.
        include:
          - { runner: ubuntu-24.04, target: x86_64-unknown-linux-musl }
          - { runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-musl }
          - { runner: macos-15-intel, target: x86_64-apple-darwin }
          - { runner: macos-15, target: aarch64-apple-darwin }
          - { runner: windows-2025, target: x86_64-pc-windows-msvc }
    runs-on: ${{ matrix.runner }}
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: '3.13'
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y musl-tools
      - run: rustup target add "$TARGET"

      - run: .ci/pack program packages "$TARGET"
      - run: .ci/pack wheel packages

      - name: Find a violation with each package
        run: |
          tar -xzf packages/*.tar.gz
          python -m pip install --no-index packages/*.whl
          for program in "$(echo tribunal-*)/tribunal" tribunal; do
            { "$program" check examples/histories || [ $? = 1 ]; } | grep 'read 40 from x'
          done

      - uses: actions/upload-artifact@v7
        with:
          name: unsealed-${{ matrix.target }}
          path: packages

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: unsealed-*
          path: packages
          merge-multiple: true
      - run: .ci/pack notices packages
      - run: .ci/pack seal packages

      - if: github.event_name != 'push'
        uses: actions/upload-artifact@v7
        with:
          name: release
          path: packages

      - if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file packages/NOTES.md packages/*
