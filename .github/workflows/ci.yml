name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
jobs:
  short:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm test
  area:
    strategy:
      fail-fast: false
      matrix:
        # The areas in test/areas.ts.
        area: [lint, core, features, redis, sql, mongodb, workers, backends, cli, package, docs]
    runs-on: ubuntu-latest
    # The job runs as root on Debian, so the tests can install their servers.
    container: node:26-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      # The tests get MongoDB from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm test -- ${{ matrix.area }}
