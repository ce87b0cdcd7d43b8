# Looks for new faults each week, with seeds and orders that nobody has run. No release waits for it.
# The seed comes from the ID of the run, and each job's log shows its command.
name: explore
on:
  schedule:
    - cron: "17 3 * * 3"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    name: ${{ matrix.name }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: property tests of the command line, cache: test, command: ./dev test cli extra}
          - {name: the laws, cache: test, command: ./dev build && tests/laws/run 100 $PORTCULLIS_SEED}
          - {name: shuffled scenarios, cache: cluster, command: PORTCULLIS_ORDER=$PORTCULLIS_SEED ./dev e2e}
          - {name: faults and workloads, cache: cluster, command: ./dev e2e chaos:--seed=$PORTCULLIS_SEED controller_chaos:--seed=$PORTCULLIS_SEED lifecycle:--seed=$PORTCULLIS_SEED}
          - {name: chart values for the library, cache: cluster, command: ./dev e2e requirements:--library=$PORTCULLIS_SEED}
          - {name: the controllers' simulation, cache: cluster, command: ./dev test other/ctest && tests/simulation/explore $PORTCULLIS_SEED}
          - {name: fuzzers, cache: fuzz, command: ./dev fuzz all 300}
    uses: ./.github/workflows/ci.yml
    with:
      command: export PORTCULLIS_SEED=$((${{ github.run_id }} % 2000000000)) && ./dev setup && ./dev suites && ${{ matrix.command }}
      cache: ${{ matrix.cache }}
      minutes: 350
