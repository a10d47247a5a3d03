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
      # Some tests run git, and the checkout belongs to the runner's user rather than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # The tests get MongoDB, MySQL, Valkey and other Redis versions from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm run test:long
  # The `if` of a job cannot read secrets, so this job finds out whether they are set.
  upstash-secrets:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      present: ${{ steps.check.outputs.present }}
    steps:
      - id: check
        run: echo "present=$PRESENT" >> "$GITHUB_OUTPUT"
        env:
          PRESENT: ${{ secrets.UPSTASH_REDIS_REST_URL != '' && secrets.UPSTASH_REDIS_REST_TOKEN != '' }}
  live:
    needs: upstash-secrets
    if: needs.upstash-secrets.outputs.present == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # A separate step, so that the secrets are not in the environment of any install script.
      - run: node scripts/setup.mjs
      - run: npm run test:live
        env:
          UPSTASH_REDIS_REST_URL: ${{ secrets.UPSTASH_REDIS_REST_URL }}
          UPSTASH_REDIS_REST_TOKEN: ${{ secrets.UPSTASH_REDIS_REST_TOKEN }}
