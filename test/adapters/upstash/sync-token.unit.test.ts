// An Upstash replica serves a read once it has caught up with the sync token that the read carries.
import { expect, test } from "vitest";
import { upstash } from "../../../adapters/upstash.ts";
import { withRestStub } from "../../support/upstash/stub.ts";

const SYNC_TOKEN = "upstash-sync-token";

test("each request carries the last sync token that was received", () =>
  withRestStub(async (stub) => {
    for (const token of ["first", undefined, "second", undefined]) {
      stub.respond = () => Response.json({ result: [] }, { headers: token ? { [SYNC_TOKEN]: token } : {} });
      await stub.transport.getMany?.(["key"]);
    }

    const sent = stub.requests.map(({ init }) => new Headers(init.headers).get(SYNC_TOKEN));
    expect(sent).toEqual([null, "first", "first", "second"]);
  }));

test.each([undefined, { [SYNC_TOKEN]: "token" }])("a custom fetch may return %j as its headers", async (headers) => {
  const fetch = async () => ({ status: 200, headers, text: async () => '{"result":["value"]}' });
  const transport = upstash({ url: "https://upstash.invalid", token: "token", fetch });

  expect(await transport.getMany?.(["key"])).toEqual(["value"]);
});
