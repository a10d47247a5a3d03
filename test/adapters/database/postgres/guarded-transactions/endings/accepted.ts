// The cells of the table that are known to fail. Each must fail in exactly this way, so remove one that starts to pass.
import type { Fault } from "./faults.ts";
import { type Ending, findEnding } from "./table.ts";

interface AcceptedFault {
  reason: string;
  endings: Ending[];
  clients: RegExp;
  fault: Fault;
}

const ACCEPTED_FAULTS: AcceptedFault[] = [
  {
    reason: "RESET ALL clears the guard's setting, and any other mark needs a privilege that a role may lack.",
    endings: [findEnding("RESET ALL, write")],
    clients: /./,
    fault: "a harmless ending was rejected and rolled back",
  },
  {
    reason:
      "As without holdfast, Prisma 7 hides a rollback if an unawaited statement fails just before its COMMIT. The guard's last check gives it one more round trip to do so.",
    endings: [findEnding("unawaited error behind the last check")],
    clients: /^Prisma$/,
    fault: "it resolved without its writes",
  },
  {
    reason: "As without holdfast, postgres.js rejects as soon as the connection drops, before the callback throws.",
    endings: [findEnding("disconnect, throw an error")],
    clients: /^(Drizzle over )?postgres\.js$/,
    fault: "the callback's error was replaced",
  },
  {
    reason: "As without holdfast, these clients reject every statement after the transaction, and send nothing.",
    endings: [
      "write, late ROLLBACK",
      "write, late ROLLBACK;",
      "throw an error, late ROLLBACK",
      "throw an error, late ROLLBACK;",
    ].map(findEnding),
    clients: /(postgres\.js|Kysely|Knex|Prisma( 8)?)$/,
    fault: "the late step was not ignored",
  },
];

export function findAcceptedFault(client: string, ending: Ending): AcceptedFault | undefined {
  return ACCEPTED_FAULTS.find(({ clients, endings }) => clients.test(client) && endings.includes(ending));
}
