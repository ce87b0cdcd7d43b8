# Runs the parts of .ci/run in parallel: on pull requests, on main, and before a release.
name: ci
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:

permissions:
  contents: read

jobs:
  format:
    uses: ./.github/workflows/command.yml
    with: {command: .ci/run format, cache: format}
  checks:
    name: ${{ matrix.part }}
    needs: format
    strategy:
      fail-fast: false
      matrix:
        part: [test, cluster, sanitized, threads, tidy]
    uses: ./.github/workflows/command.yml
    with:
      command: .ci/run ${{ matrix.part }}
      cache: ${{ matrix.part }}
