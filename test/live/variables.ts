// Stops `npm run test:live` before it installs or contacts anything.
const NAMES = ["UPSTASH_REDIS_REST_URL", "UPSTASH_REDIS_REST_TOKEN"];

const missing = NAMES.filter((name) => !process.env[name]?.trim());
if (missing.length > 0) {
  console.error(`Set ${missing.join(" and ")}, from the REST API section of a database in the Upstash console.`);
  process.exit(1);
}

export {};
