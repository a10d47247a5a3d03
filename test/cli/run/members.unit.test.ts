// Which processes count as the command's, on lists of fake processes. members.test.ts uses real ones.
import { expect, onTestFinished, test } from "vitest";
import { MemberTracker } from "../../../cli/run/members.ts";
import type { Process } from "../../../cli/run/processes.ts";

/** Larger than any real process ID, so that no environment is found. */
const FIRST_PID = 2 ** 30;
const INIT = 1;
const SCRIPT = FIRST_PID;
const JOB = FIRST_PID + 1;
const WORKER = FIRST_PID + 2;
const CALLER = { session: 7, group: 8 };

function createProcess(pid: number, parent: number, differences: Partial<Process> = {}): Process {
  return { pid, parent, ...CALLER, startTime: "100", ...differences };
}

/** Returns a function that finds the members' IDs in the next list. Its first list had the script and this job. */
function trackScript(job: Process = createProcess(JOB, SCRIPT)): (...all: Process[]) => number[] {
  const tracker = new MemberTracker({ pid: SCRIPT, leads: false, mark: "HOLDFAST_TOKEN=none", ...CALLER });
  tracker.findMembers([createProcess(SCRIPT, INIT), job]);
  return (...all) => tracker.findMembers(all).map(({ pid }) => pid);
}

test("an orphan remains a member, and its new children become members", () => {
  const findMembers = trackScript();

  expect(findMembers(createProcess(JOB, INIT), createProcess(WORKER, JOB))).toEqual([JOB, WORKER]);
  expect(findMembers(createProcess(WORKER, INIT))).toEqual([WORKER]);
});

test.for([SCRIPT, JOB])("the ID %i is forgotten once its process is gone", (pid) => {
  const findMembers = trackScript();
  findMembers(createProcess(WORKER, INIT));

  expect(findMembers(createProcess(pid, INIT), createProcess(WORKER, pid))).toEqual([]);
});

test("a process that has reused a member's ID between two lists is not a member", () => {
  const findMembers = trackScript();

  expect(findMembers(createProcess(JOB, INIT, { startTime: "200" }))).toEqual([]);
});

test("a member that starts its own session is no longer a member", () => {
  const findMembers = trackScript();

  expect(findMembers(createProcess(JOB, INIT, { session: JOB, group: JOB }))).toEqual([]);
});

test.for([
  { platform: "linux", members: [JOB] },
  { platform: "darwin", members: [] },
])("an orphan in its own process group is only kept if it cannot be a daemon: $platform", ({ platform, members }) => {
  const realPlatform = process.platform;
  Object.defineProperty(process, "platform", { value: platform });
  onTestFinished(() => void Object.defineProperty(process, "platform", { value: realPlatform }));

  const findMembers = trackScript(createProcess(JOB, SCRIPT, { group: JOB }));

  expect(findMembers(createProcess(JOB, INIT, { group: JOB }))).toEqual(members);
});
