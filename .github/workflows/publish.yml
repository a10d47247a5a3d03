# Tests a tag such as `v1.2.3`, and then publishes it to npm and JSR. CONTRIBUTING.md describes the setup.
name: publish
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    container: node:24-bookworm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - run: node scripts/release-check.mjs "$GITHUB_REF_NAME"
      # The tests get MongoDB from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm test -- --all
      - run: npm pack --ignore-scripts
      - uses: actions/upload-artifact@v6
        with:
          name: package
          path: holdfast-*.tgz
          if-no-files-found: error
  npm:
    needs: test
    runs-on: ubuntu-latest
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: package
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # Publishes the tested tarball. This job runs no code from the repository or its dependencies.
      # With trusted publishing, npm identifies this workflow by its ID token, so it needs no secret.
      - run: npm publish ./holdfast-*.tgz --provenance --access public --ignore-scripts
  jsr:
    needs: npm
    runs-on: ubuntu-latest
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 24
      # Deno resolves the optional peer dependency from node_modules.
      - run: npm ci --ignore-scripts
      - run: npm ci --prefix test/package/runtimes
      - run: test/package/runtimes/node_modules/.bin/deno publish
