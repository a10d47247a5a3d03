// In a long run these files use every supported client version, and the whole conformance suite.
import "./confirmation.test.ts";
import "./conformance.test.ts";
import "./count.test.ts";
import "./sentinels.test.ts";
