# Tests a tag such as `v1.2.3`, and then publishes it to npm and JSR. ../RELEASING.md describes the setup.
name: publish
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    container: node:26-bookworm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: node scripts/release-check.ts "$GITHUB_REF_NAME"
      # The tests get MongoDB from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: npm run check
      - run: npm test -- --mode all
      # Finds out what JSR would reject before npm has the version, which cannot be undone.
      - run: test/package/runtimes/node_modules/.bin/deno publish --dry-run --allow-dirty
      - run: npm pack --ignore-scripts
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: holdfast-*.tgz
          if-no-files-found: error
          overwrite: true
  npm:
    needs: test
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: package
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # This job runs no code from the repository or its dependencies, which is why the script is inline.
      # With trusted publishing, npm identifies this workflow by its ID token and adds provenance, so it needs no secret.
      - name: Publish the tested tarball, unless npm already has it
        run: |
          version="${GITHUB_REF_NAME#v}"
          tarball="./holdfast-$version.tgz"
          digest="$(node -p 'crypto.hash("sha512", fs.readFileSync(process.argv[1]), "base64")' "$tarball")"
          tested="sha512-$digest"
          # The lookup fails for a new version. Any other failure is safe too, because npm never overwrites a version.
          published="$(npm view "holdfast@$version" dist.integrity)" || published=""

          if [ -z "$published" ]; then
            npm publish "$tarball" --access public --ignore-scripts
          elif [ "$published" = "$tested" ]; then
            echo "npm already has this tarball as holdfast@$version."
          else
            echo "::error::npm has a different tarball as holdfast@$version ($published, but the tested one is $tested). A version cannot be replaced, so release a new one."
            exit 1
          fi
  jsr:
    needs: npm
    runs-on: ubuntu-latest
    timeout-minutes: 15
    # Not `release`, because npm would accept this job's ID token too.
    environment: jsr
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Deno resolves the optional peer dependency from node_modules.
      - run: npm ci --ignore-scripts
      - run: npm ci --ignore-scripts --prefix test/package/runtimes
      # Deno skips a version that JSR already has, so this job can run again.
      - run: test/package/runtimes/node_modules/.bin/deno publish
