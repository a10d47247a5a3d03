# "Dependencies" in test/README.md says why some packages are behind. Dependabot skips aliases such as `ioredis5`.
version: 2
updates:
  - package-ecosystem: npm
    # Leaves out frozen-workerd and oldest-deno, the examples, which have no lock files, and bench, whose versions
    # belong to the published results.
    directories:
      - /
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
      - dependency-name: deno
      - dependency-name: "@babel/*"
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
