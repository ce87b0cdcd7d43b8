# Builds, tests and packs on macOS, each week and for a release. The Linux release does not wait for it.
name: macos
on:
  schedule:
    - cron: "47 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  syntax:
    uses: ./.github/workflows/ci.yml
    with:
      command: ./dev setup && apt-get install -y libsimde-dev && tools/check_macos
      cache: macos
  build:
    runs-on: macos-26
    timeout-minutes: 120
    defaults:
      run:
        shell: bash -el {0} # activates the environment
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          environment-name: portcullis
          create-args: >-
            -c conda-forge cxx-compiler cmake=4.4 ninja pkg-config libabseil libarchive cli11 libcurl re2 openssl libuv yaml llhttp zlib simde
            gtest simdjson python=3.15 pyyaml jsonschema pytest
      - name: Build
        env:
          MACOSX_DEPLOYMENT_TARGET: "26.0"
        run: |
          cmake -B build/macos -G Ninja -DPORTCULLIS_TESTS=ON
          cmake --build build/macos
      - name: Test
        run: |
          ctest --test-dir build/macos --output-on-failure
          tests/run_all --build build/macos recorded cli/apply_test cli/test_test cli/validate_test cli/threads_test cli/help_test
      - run: package/make-macos build/macos build/packages
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with: {name: macos, path: build/packages/*}
