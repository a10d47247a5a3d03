import { mongodb } from "./mongodb.ts";
import { postgres } from "./postgres.ts";
import { postgresStandby } from "./postgres-standby.ts";
import { cluster, quorum, sentinel, upstash } from "./redis.ts";
import type { Setup } from "./setup.ts";

export const SETUPS: Record<string, Setup> = {
  sentinel: sentinel(2),
  quorum3: quorum(3),
  quorum5: quorum(5),
  upstash: upstash(),
  cluster: cluster(0),
  postgres: postgres(),
  "postgres-standby": postgresStandby(),
  mongodb: mongodb(),
  // The manual says that a failover can lose a lock in these two.
  "control-sentinel": { ...sentinel(0), isControl: true },
  "control-cluster": { ...cluster(1), isControl: true },
};

export function setupNamed(name: string): Setup {
  const setup = SETUPS[name];
  if (!setup) throw new Error(`There is no setup called "${name}".`);
  return setup;
}
