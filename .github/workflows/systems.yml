# The README's two commands on a new system of each kind: each week, and when a pull request changes the build.
name: systems
on:
  schedule:
    - cron: "7 4 * * 1"
  pull_request:
    paths: [dev, CMakeLists.txt, CMakePresets.json, "cmake/**", package/curl-source, tools/install_toolchain, .github/workflows/systems.yml]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13", "ubuntu:24.04"]
    runs-on: ubuntu-24.04
    container:
      image: ${{ matrix.image }}
      options: --init
    timeout-minutes: 120
    defaults:
      run:
        shell: bash # with pipefail
    steps:
      - name: Install what the checkout needs
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with: {init-shell: none}
      - run: tools/install_toolchain
      - run: ./dev demo 2>&1 | tee "$RUNNER_TEMP/output"
      - run: ./dev test 2>&1 | tee -a "$RUNNER_TEMP/output"
      - name: Check that the compiler, the linker and CMake did not warn
        run: "! grep -E 'warning: .*(\\[-W|statically linked|redefined)|/ld: warning|^CMake .*Warning' \"$RUNNER_TEMP/output\""
