// Preloading this file adds a deliberate bug, an extend that can shorten a TTL, to test how failures are reported.
import { MemoryData } from "../../../../adapters/memory/data.ts";

MemoryData.prototype.prolong = function (key, px) {
  const value = this.get(key);
  if (value !== undefined) this.set(key, value, px);
};
