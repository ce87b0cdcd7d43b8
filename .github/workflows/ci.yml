# Runs .ci/run on pull requests, on main, and before a release. long.yml runs other commands in the same environment.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      command: {type: string, default: .ci/run}
      minutes: {type: number, default: 90}

permissions:
  contents: read

jobs:
  checks:
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The live suites create network namespaces, and the sanitizers use ptrace and turn off address randomization.
      options: --init --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --shm-size 1g
    timeout-minutes: ${{ inputs.minutes || 90 }}
    steps:
      - name: Install what the actions need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git unzip bzip2
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the linters find new files in the history
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@v6
        with: {go-version: '1.26', cache: false}
      - uses: mamba-org/setup-micromamba@v2 # the tests install Helm with it
        with: {init-shell: none}
      - uses: actions/cache@v4
        with:
          path: ~/.cache/portcullis/apiserver-*
          key: apiserver-${{ hashFiles('tests/record/build_server') }}
      - run: bash -ec "${COMMAND:-.ci/run}"
        env:
          COMMAND: ${{ inputs.command }}
