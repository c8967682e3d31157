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
    strategy:
      fail-fast: false
      matrix:
        include:
          - { java: 17, command: scripts/test --with-linters }
          - { java: 25, command: scripts/test --suite commit }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The runner's image has both JDKs, Maven, Python and shellcheck.
      - run: |
          export JAVA_HOME="${JAVA_HOME_${{ matrix.java }}_X64:?}"
          PATH="$JAVA_HOME/bin:$PATH" ${{ matrix.command }}

  all:
    if: inputs.all
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    # The tests boot machines with systemd, and give them networks.
    container:
      image: debian:12
      options: --privileged
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git maven openjdk-17-jdk-headless
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          fetch-depth: 0 # the upgrade tests build the released commits
      # The files belong to the runner's user, and the container runs as root.
      - run: git config --global --add safe.directory "$PWD"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
      - run: scripts/test --all
