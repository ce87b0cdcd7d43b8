# The suites that take too long for every pull request. They run each week and before a release.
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
          - {name: all live suites, command: ./dev e2e live}
          - {name: all scenarios, command: ./dev e2e}
          - {name: lifecycle of the library, command: ./dev e2e lifecycle && tests/e2e/lifecycle --policies 0}
          - {name: Kubernetes 1.30, command: PORTCULLIS_KUBERNETES=1.30 ./dev e2e}
          - {name: Kubernetes 1.34, command: PORTCULLIS_KUBERNETES=1.34 ./dev e2e}
          - {name: clang and libc++, command: apt-get install -y libc++-19-dev libc++abi-19-dev make python3-six unicode-data && tools/check_libcxx}
          - {name: ASan and UBSan, command: ./dev sanitized}
          - {name: ThreadSanitizer, command: ./dev tsan}
          - {name: controllers under ASan, command: ./dev e2e asan}
          - {name: controllers under ThreadSanitizer, command: ./dev e2e tsan}
    uses: ./.github/workflows/ci.yml
    with:
      command: ./dev setup && ./dev suites && ${{ matrix.command }}
      minutes: 350
