// The simulator over servers whose extend may shorten a life: a failure to look at.
import { MemoryData } from "../../../adapters/memory/data.ts";

MemoryData.prototype.prolong = function (key, px) {
  const value = this.get(key);
  if (value !== undefined) this.set(key, value, px);
};
await import("./main.ts");
