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
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          fetch-depth: 0 # the linters find new files in the history
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0; the toolchain and actionlint are installed with it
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
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          fetch-depth: 0 # the linters find new files in the history
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-go@924ae3a1cded613372ab5595356fb5720e22ba16 # v6.5.0
        with: {go-version: '1.27', cache: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0; the toolchain and Helm are installed with it
        with: {init-shell: none}
      - run: tools/install_toolchain
      # Only the part `cluster` builds all of these programs, so only it may save them.
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        if: matrix.part == 'cluster' && !inputs.command
        with: {path: ~/.cache/portcullis/apiserver-*, key: "apiserver-${{ hashFiles('tests/record/build_server') }}"}
      - uses: actions/cache/restore@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
        if: matrix.part != 'cluster' || inputs.command
        with: {path: ~/.cache/portcullis/apiserver-*, key: "apiserver-${{ hashFiles('tests/record/build_server') }}"}
      - uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae # v5.0.5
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
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        if: failure() && matrix.part == 'fuzz'
        with: {name: fuzzer-findings, path: build/findings}
