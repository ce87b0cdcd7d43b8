# Runs the parts of .ci/run in parallel: on pull requests, on main, and before a release. Other workflows run one command in the same environment.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      command: {type: string, default: ""}
      cache: {type: string, default: other, description: Commands with the same name here share a compiler cache}
      minutes: {type: number, default: 90}

permissions:
  contents: read

jobs:
  format:
    if: ${{ !inputs.command }}
    runs-on: ubuntu-24.04
    container: debian:12
    timeout-minutes: 20
    steps:
      - name: Install what the actions need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git unzip bzip2 zstd
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the linters find new files in the history
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1; the toolchain and actionlint are installed with it
        with: {init-shell: none}
      - run: tools/install_toolchain
      - run: .ci/run format
  checks:
    needs: format
    if: ${{ !failure() && !cancelled() }}
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(inputs.command && format('["{0}"]', inputs.cache) || '["test", "cluster", "parsers", "sanitized", "threads", "tidy"]') }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The live suites create network namespaces, `neighbours` mounts a file, the real node needs a tap device, and the sanitizers use ptrace and turn off address randomization.
      options: --init --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined --shm-size 1g --device /dev/net/tun
    timeout-minutes: ${{ inputs.minutes || 90 }}
    env:
      CCACHE_COMPILERCHECK: content
      CCACHE_MAXSIZE: 1G
      PORTCULLIS_NO_PCH: "yes"
    steps:
      - name: Install what the actions need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git unzip bzip2 zstd
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the linters find new files in the history
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with: {go-version: '1.27', cache: false}
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1; the toolchain and Helm are installed with it
        with: {init-shell: none}
      - run: tools/install_toolchain
      # Only the part `cluster` builds all of these programs, so only it may save them.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        if: matrix.part == 'cluster' && !inputs.command
        with: {path: ~/.cache/portcullis/apiserver-*, key: "apiserver-${{ hashFiles('tests/record/build_server') }}"}
      - uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        if: matrix.part != 'cluster' || inputs.command
        with: {path: ~/.cache/portcullis/apiserver-*, key: "apiserver-${{ hashFiles('tests/record/build_server') }}"}
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/portcullis/curl-*
            ~/.cache/portcullis/lint-passes
            build/corpus
          key: compiled-${{ matrix.part }}-${{ github.run_id }}
          restore-keys: compiled-${{ matrix.part }}-
      - run: bash -ec "$COMMAND"
        env:
          COMMAND: ${{ inputs.command || format('.ci/run {0}', matrix.part) }}
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        if: failure() && matrix.part == 'fuzz'
        with: {name: fuzzer-findings, path: build/findings}
