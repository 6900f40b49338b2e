import { expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import { ProgramLog } from "../../../programs/server/program-log.ts";

function logOf(...lines: string[]): ProgramLog {
  const log = new ProgramLog({} as Host);
  for (const line of lines) log.add(line, "stderr");
  return log;
}

test("a failed start quotes the first error, and the lines before the last one", () => {
  const log = logOf("starting", "Can't handle format 12", "closing", "FATAL: giving up", "cleaning", "is shut down");
  expect(log.describeFailedStart()).toBe(
    "; its first error: “Can't handle format 12”; before its last line: “FATAL: giving up”, “cleaning”",
  );
});

test("an error that is the only line is not quoted twice", () => {
  expect(logOf("error: no room").describeFailedStart()).toBe("");
});

test.each([
  ["unknown option '--prot'", true],
  ["Usage: store [options]", true],
  ["cannot open /var/db: No such file or directory", true],
  ["FATAL: the control file is corrupt", false],
])("after “%s”, it is %s that the arguments are suspected", (line, isSuspected) => {
  expect(logOf(line).blamesArguments(["--prot=80"])).toBe(isSuspected);
});
