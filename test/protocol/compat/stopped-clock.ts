import type { Transport } from "../../../src/index.ts";

/** Replaces the server's time, and gives a key that a script sets at least ten minutes. */
const createPrelude = (seconds: number): string => `
local server = redis
local redis = { pcall = server.pcall }
function redis.call(name, ...)
  local args = { ... }
  if name == 'TIME' then return { '${seconds}', '0' } end
  for index, arg in ipairs(args) do
    if name == 'SET' and arg == 'PX' then args[index + 1] = tostring(math.max(args[index + 1], 600000)) end
  end
  return server.call(name, unpack(args))
end
`;

/**
 * Runs the scripts of any version as if the server's clock had stopped at `time`, in milliseconds. A waiter's queue
 * entry and its reservation then outlast a stall, whereas they normally expire after 3 seconds.
 */
export function withStoppedClock(transport: Transport, time: number): Transport {
  const prelude = createPrelude(Math.floor(time / 1000));
  return { ...transport, eval: (script, ...rest) => transport.eval(prelude + script, ...rest) };
}
