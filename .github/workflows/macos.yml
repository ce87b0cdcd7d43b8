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
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with: {persist-credentials: false}
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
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
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with: {name: macos, path: build/packages/*}
