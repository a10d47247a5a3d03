import { readFileSync } from "node:fs";
import { BSON } from "mongodb";
import { expect, test } from "vitest";
import { expectRecordedAdditions } from "../../support/stores/additions.ts";
import { expectRecorded, expectRecordedReceipt } from "../../support/stores/format.ts";
import { locksOver, type Store } from "../../support/stores/store.ts";
import { connect } from "./client.ts";

export function readsFormat1(store: Store): void {
  test.each([1, 2, 3, 4, 5, 6, 7])("the documents of format 1 keep their meaning: recording %i", async (recording) => {
    const sample = new URL(`../../protocol/compat/released/documents-${recording}.json`, import.meta.url);
    const { collection, indexes, documents, leases, release, additions } = BSON.EJSON.parse(
      readFileSync(sample, "utf8"),
    );
    const connection = connect(`${store.server().url}_format_${recording}`);
    const locks = locksOver(connection);
    const stored = connection.client.db().collection(collection);
    await stored.insertMany(documents);
    if (recording >= 4) await expectRecordedAdditions(locks, additions);
    await expectRecorded(locks, leases.held);
    if (recording >= 3) await expectRecordedReceipt(connection.transport, release);

    await locks.acquire("new");
    expect(await stored.indexes()).toEqual(indexes);
    expect(Object.keys((await stored.findOne({ key: "lock:new" })) ?? {})).toEqual(Object.keys(documents[0]));
  });
}
