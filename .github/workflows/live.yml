name: live
on:
  # Weekly, because nightly runs would use up Upstash's free plan, and the database would then refuse every client.
  schedule:
    - cron: "47 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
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
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # A separate step, so that the secrets are not in the environment of any install script.
      - run: node scripts/setup.ts
      - run: npm run test:live
        env:
          UPSTASH_REDIS_REST_URL: ${{ secrets.UPSTASH_REDIS_REST_URL }}
          UPSTASH_REDIS_REST_TOKEN: ${{ secrets.UPSTASH_REDIS_REST_TOKEN }}
