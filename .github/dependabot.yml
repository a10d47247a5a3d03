# "Dependencies" in test/README.md says why some packages are behind. Dependabot skips aliases such as `ioredis5`.
version: 2
updates:
  - package-ecosystem: npm
    # Leaves out test/adapters/oldest and test/workers/frozen-workerd, the examples, which have no lock files, and
    # bench, whose versions belong to the published results.
    directories:
      - /
      - /demo
      - /docs/.vitepress
      - /test/adapters/database
      - /test/adapters/durable-object/sentry
      - /test/adapters/mongodb
      - /test/examples
      - /test/docs
      - /test/extras
      - /test/package/npm
      - /test/package/runtimes
    schedule:
      interval: monthly
    # A breaking change must not hold up the other updates.
    groups:
      minor:
        update-types: [minor, patch]
      major:
        update-types: [major]
    ignore:
      - dependency-name: "@biomejs/biome"
      - dependency-name: "@cloudflare/workers-types"
      - dependency-name: "@opentelemetry/api"
      - dependency-name: deno
      # CI does not notice if a version has no macOS binaries.
      - dependency-name: node
      - dependency-name: "@babel/*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@opentelemetry/*"
        update-types: ["version-update:semver-major"]
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      - dependency-name: commander
        update-types: ["version-update:semver-major"]
      - dependency-name: redis-semaphore
        update-types: ["version-update:semver-major"]
      - dependency-name: typescript
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
