# The three test commands. actionlint accepts this file, but it has never run on GitHub.
name: tests

on:
  push:
    branches: [main]
    tags: ['*']
  pull_request:
  workflow_dispatch:
    inputs:
      release:
        description: Also run tests/release.sh, which takes hours
        type: boolean
        default: false

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # As a newcomer runs it: an ordinary user with only the SDK.
  dotnet-test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - run: dotnet test

  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The scripts install Debian's packages. They need root for namespaces and small disks.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The upgrade builds the last release from git.
      - uses: ./.github/actions/tools
      - run: .ci/run

  # A hosted job ends after six hours, and the whole release takes longer. So each step is a job.
  release-steps:
    if: github.ref_type == 'tag' || inputs.release
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: |
          names=$(tests/release.sh --list | jq --raw-input . | jq --slurp --compact-output .)
          echo "names=$names" >>"$GITHUB_OUTPUT"

  release:
    needs: release-steps
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.release-steps.outputs.names) }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/tools
      - run: tests/release.sh "$STEP"
        env:
          STEP: ${{ matrix.step }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: step-${{ matrix.step }}
          path: out/release
          overwrite: true

  # Prints the table. Unpack the artifact 'release' into out/release, where add-release.sh looks for it.
  release-results:
    needs: [release-steps, release]
    if: ${{ !cancelled() && needs.release-steps.result == 'success' }}
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: step-*
          merge-multiple: true
          path: out/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: out/release
          overwrite: true
      - run: tests/release.sh --check
