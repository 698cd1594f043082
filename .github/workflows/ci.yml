# Not yet run on GitHub; only checked with actionlint.
name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      command:
        description: What to run instead of .ci/run.
        type: string
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # .ci/run needs root on Debian, and starts kubelets, whose overlay mounts cannot lie on the container's own.
    container:
      image: debian:bookworm
      options: --privileged --init --volume /tmp --volume /var/tmp
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2 procps
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the compatibility tests build earlier releases
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: ./.github/actions/toolchain
      - run: scripts/lib/delegate-cgroups
      - run: ${{ inputs.command || '.ci/run' }}
