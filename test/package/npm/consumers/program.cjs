// Requires the specifiers in its arguments. Lock behavior in each runtime is tested in test/package/runtimes.
const assert = require("node:assert/strict");

const exported = {};
for (const specifier of process.argv.slice(2)) exported[specifier] = Object.keys(require(specifier)).sort();
assert.equal(require("holdfast/package.json").name, "holdfast");
assert.throws(() => require("holdfast/dist/index.cjs"), { code: "ERR_PACKAGE_PATH_NOT_EXPORTED" });
console.log(JSON.stringify(exported));
