# The suites that take too long for every pull request. They run each week and before a release, with fixed seeds; explore.yml draws new ones.
name: long
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  suite:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: all live suites, cache: cluster, command: ./dev e2e live}
          - {name: all scenarios, cache: cluster, command: ./dev e2e}
          - {name: cases that play alone, cache: cluster, command: ./dev e2e differential && tests/e2e/admission/differential.py tests/data/differential/long}
          - {name: lifecycle of the library, cache: cluster, command: ./dev e2e lifecycle && tests/e2e/admission/lifecycle.py --policies 0}
          - {name: chart values for the library, cache: cluster, command: ./dev e2e "requirements:--library=1"}
          - {name: tests of the whole library, cache: cluster, command: tools/fetch_suites --whole-library build && ./dev build && build/release/bin/portcullis test build/whole-library}
          - {name: extreme values of a megabyte, cache: test, command: PORTCULLIS_EXTREME_BYTES=1048576 ./dev test unit/pc_extremes_test}
          - {name: the chain and recorded requests, cache: cluster, command: ./dev test other/ctest && tests/chain/run build/release/bin/chain_simulator 2000 && tests/chain/run build/release/bin/chain_simulator library}
          - {name: fixed seeds of the laws, cache: test, command: ./dev build && tests/laws/run 100}
          - {name: long failures of neighbours, cache: cluster, command: "./dev e2e neighbours:--seconds=90"}
          - {name: a tenth of the largest cluster, cache: cluster, command: ./dev build && export PORTCULLIS_KUBERNETES=1.34 && bench/large_cluster.py --check rbac tenants cel_tenants lookups && bench/large_cluster.py --check --mock clones together pause}
          - {name: fixed seeds of the controllers' simulation, cache: cluster, command: ./dev test other/ctest && build/release/bin/controller_simulator 2500 3000001 && build/release/bin/controller_simulator --teams 2500 3010001 && build/release/bin/controller_simulator --changes 2000 3020001}
          - {name: a migration from Kyverno 1.20, cache: cluster, command: "./dev e2e migration:--from-1.20"}
          - {name: a real node, cache: cluster, command: ./dev e2e node && ./dev e2e installers:--from-release}
          - {name: Kubernetes 1.30, cache: cluster, command: PORTCULLIS_KUBERNETES=1.30 ./dev e2e}
          - {name: Kubernetes 1.34, cache: cluster, command: PORTCULLIS_KUBERNETES=1.34 ./dev e2e}
          - {name: clang and libc++, cache: libcxx, command: apt-get install -y libc++-22-dev libc++abi-22-dev make python3-six unicode-data && tools/check_libcxx}
          - {name: ASan and UBSan, cache: sanitized, command: ./dev sanitized}
          - {name: all hollow reviews, cache: sanitized, command: ./dev sanitized other/fuzz && build/asan/bin/hollow_replay all}
          - {name: arm64 under emulation, cache: arm64, command: tools/install_toolchain arm64 && ./dev package arm64 --test}
          - {name: each file compiled alone, cache: plain, command: cmake --preset plain && cmake --build build/plain --target portcullis}
          - {name: pip with a Git URL, cache: pip, command: "python3 -m venv build/pip && build/pip/bin/pip install git+file://$PWD && build/pip/bin/portcullis version"}
          - {name: the site, cache: site, command: ./dev docs --test}
          - {name: ThreadSanitizer, cache: threads, command: ./dev tsan}
          - {name: controllers under ASan, cache: sanitized, command: ./dev e2e asan}
          - {name: controllers under ThreadSanitizer, cache: threads, command: ./dev e2e tsan}
    uses: ./.github/workflows/ci.yml
    with:
      command: ./dev setup && ./dev suites && ${{ matrix.command }}
      cache: ${{ matrix.cache }}
      minutes: 350
