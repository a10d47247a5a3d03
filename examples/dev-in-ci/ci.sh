#!/usr/bin/env bash
# Runs `npm test` against `holdfast dev`, and stops the server afterward.
set -eu

# Not through npx, because killing npx can leave the server running.
: > dev.env
node_modules/.bin/holdfast dev --port 0 > dev.env &
server=$!
trap 'kill "$server"' EXIT

# The server is ready once it has printed its variables.
until grep -q TOKEN dev.env; do
  kill -0 "$server"
  sleep 0.1
done

export $(cat dev.env)

# By default, Turborepo hides the variables from its tasks.
export TURBO_ENV_MODE=loose

# A Worker reads them from a file next to its configuration. With
# CLOUDFLARE_INCLUDE_PROCESS_ENV instead, a build would copy all of your CI
# secrets into its output.
find . -name node_modules -prune -o \
  \( -name 'wrangler.*' -o -name cloudflare.config.ts \) -print |
  while read -r config; do
    file="${config%/*}/.dev.vars"
    [ -f "$file" ] || file="${config%/*}/.env.local"
    (echo; cat dev.env) >> "$file"
  done

npm test
