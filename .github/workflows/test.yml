name: Test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      all:
        description: Runs the slow tests, too.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  commit:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/tools
      # The runner's image has shellcheck.
      - run: scripts/test --with-linters

  all:
    if: inputs.all
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests boot machines with systemd, and give them networks.
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade tests build the released commits
      # The files belong to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$PWD"
      - uses: ./.github/actions/tools
      - run: scripts/test --all
