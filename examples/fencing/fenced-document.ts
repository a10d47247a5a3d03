// Copy this file into your project. It protects a MongoDB document by keeping
// the fencing token in it. With Mongoose, add `fence: Number` to the schema, or
// it drops the field from the update.
import type { Collection, Document } from "mongodb";

/**
 * @returns True if the fields were set, or false if this holder is stale or no
 * document matches `filter`.
 */
export async function updateFenced(
  collection: Collection,
  filter: Document,
  fields: Document,
  fence: number,
): Promise<boolean> {
  const { matchedCount } = await collection.updateOne(
    // Unlike $lte, this also matches a document that has no token yet.
    { ...filter, fence: { $not: { $gt: fence } } },
    { $set: { ...fields, fence } },
    { writeConcern: { w: "majority" } },
  );
  return matchedCount > 0;
}
