name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-latest
    container: node:24-bookworm
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v6
      # The tests get MongoDB, MySQL, Valkey and other Redis versions from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm run test:long
