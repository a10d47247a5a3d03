// Copy this file into your project. It protects a MongoDB document by keeping
// the fencing token in it. With Mongoose, add `fence: Number` to the schema, or
// it drops the field from the update.
import type { Collection, Document } from "mongodb";

/**
 * Reads a document and stores the fencing token, so that no earlier holder can
 * write between this read and your update. After a plain `findOne` one could,
 * and you would overwrite its update.
 *
 * @returns The document, or null if this holder is stale or no document matches
 * `filter`.
 */
export async function readFenced(
  collection: Collection,
  filter: Document,
  fence: number,
): Promise<Document | null> {
  const isCurrent = await updateFenced(collection, filter, {}, fence);
  if (!isCurrent) return null;

  return collection.findOne(
    { ...filter, fence },
    { readPreference: "primary" },
  );
}

/**
 * If `fields` depend on the document, read it with `readFenced`.
 *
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
