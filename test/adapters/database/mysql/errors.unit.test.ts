import { expect, test } from "vitest";
import { errors } from "../../../../adapters/database/mysql/errors.ts";
import { classify } from "../../../../src/backend/failures.ts";

test.each([
  ["ER_HOST_NOT_PRIVILEGED", /Create this user/],
  ["ER_COLUMNACCESS_DENIED_ERROR", /Grant this user/],
])("%s is a refusal, and not an outage", (code, hint) => {
  const failure = classify(errors.explain(Object.assign(new Error("denied"), { code })));
  expect(failure).toMatchObject({ retryable: false, hint: expect.stringMatching(hint) });
});
