// Which leftover processes `run` waits for. deadline.test.ts checks for how long.
import { expect, test } from "vitest";
import { COMMAND, fresh, freshFile, HERE, holdfast, launch, linesOf, startsProcesses } from "../support.ts";

startsProcesses();

const SLOW_COPY = 'while read -r row; do sleep 0.2; echo "$row"; done';

test.concurrent.for([
  ["a process substitution", `seq 5 | tee >(${SLOW_COPY} > "$0") > /dev/null`, []],
  ["each stage of a pipeline", `seq 5 | tee >({ sleep 0.5; cat; } | ${SLOW_COPY} > "$0") > /dev/null`, []],
  ["the script's logger", `exec > >(${SLOW_COPY} > "$0"); seq 5`, []],
  ["a reader without a grace period", `seq 5 | tee >(${SLOW_COPY} > "$0") > /dev/null`, ["--grace", "0"]],
  ["a reader in the caller's session", `seq 5 | tee >(${SLOW_COPY} > "$0") > /dev/null`, ["--foreground"]],
] as const)("run lets %s finish its input", async ([, script, flags]) => {
  const file = freshFile();

  const finished = await holdfast(["run", fresh(), ...HERE, ...flags, "--", "bash", "-c", script, file]);

  expect(finished).toMatchObject({ code: 0, stderr: "" });
  expect(linesOf(file)).toEqual(["1", "2", "3", "4", "5"]);
});

const DAEMON = `setsid sh -c 'echo $$ > "$0.pid"; exec sleep 600' "$0" 2>&- & until [ -s "$0.pid" ]; do sleep 0.02; done`;

test.concurrent.for([
  ["another leftover writes to", "sleep 600 | cat &"],
  ["a daemon writes to", `exec > >(cat > /dev/null); ${DAEMON}`],
  ["run itself reads", "sleep 600 <&0 &"],
] as const)("run does not wait for the reader of a pipe that %s", async ([, script]) => {
  const run = [process.execPath, COMMAND, "run", fresh(), ...HERE, "--", "bash", "-c", script, freshFile()];
  const startedAt = performance.now();

  // Node.js would provide the input as a socket.
  const finished = await launch(["sh", "-c", 'true | "$@"', "sh", ...run]).finished;

  expect(finished).toMatchObject({ code: 0, stderr: expect.stringContaining("leftover processes") });
  expect(performance.now() - startedAt).toBeLessThan(45_000);
});
