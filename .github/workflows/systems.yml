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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with: {init-shell: none}
      - run: tools/install_toolchain
      - run: ./dev demo 2>&1 | tee "$RUNNER_TEMP/output"
      - run: ./dev test 2>&1 | tee -a "$RUNNER_TEMP/output"
      - name: Check that the compiler, the linker and CMake did not warn
        run: "! grep -E 'warning: .*(\\[-W|statically linked|redefined)|/ld: warning|^CMake .*Warning' \"$RUNNER_TEMP/output\""
