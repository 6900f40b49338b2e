import { expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import { ProgramLog } from "../../../programs/server/program-log.ts";

const HOST = { clock: { monotonic: () => 0 }, trace: () => {} } as unknown as Host;

function logOf(...lines: string[]): ProgramLog {
  const log = new ProgramLog(HOST);
  for (const line of lines) log.add(line, "stderr");
  return log;
}

test("a failed start quotes the first error, and the lines before the last one", () => {
  const log = logOf("starting", "Can't handle format 12", "closing", "FATAL: giving up", "cleaning", "is shut down");
  expect(log.describeFailedStart()).toBe(
    "; its first error: “Can't handle format 12”; before its last line: “FATAL: giving up”, “cleaning”",
  );
});

test("an option of the JVM whose name ends in Error is not the first error", () => {
  const log = logOf("JVM arguments [-XX:+HeapDumpOnOutOfMemoryError]", "java.lang.OutOfMemoryError: Metaspace");
  expect(log.describeStart()).toContain("Metaspace");
});

test.each([
  "INFO  [main] Cannot find an optional library",
  '{"level":"info","msg":"failed to detect the default host"}',
  "ts=1 level=debug msg=invalid",
])("“%s” is not the first error, because its logger calls it information", (line) => {
  const error = "ERROR cannot read the file INFO";
  expect(logOf(line, error).describeStart()).toContain(error);
});

test("a server that does not get ready is described only if it has logged an error or met a refusal", () => {
  const addresses = ["127.0.0.1:80"];
  expect(logOf("starting").describeStart(addresses)).toBe("");
  expect(logOf("error: no peer", "error: again").describeStart(addresses)).toMatchInlineSnapshot(
    `"; its first error: “error: no peer”; it has listened on 127.0.0.1:80"`,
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

const GO_STACK = ["goroutine 1 [running]:", "main.save()", "\t/src/store.go:7 +0x1d"];

test("a panic in the log of a native Go program explains only an exit with the status of a panic", () => {
  const log = logOf("panic: closed twice", ...GO_STACK);
  expect(log.findFrames({ status: 2, frames: [] })).toEqual(["main.save (store.go:7)"]);
  expect(log.findFrames({ status: 0, frames: [] })).toEqual([]);
});

test("the dump after SIGQUIT is no panic, even if the program has survived one before", () => {
  const log = logOf("panic: recovered", ...GO_STACK);
  log.forgetPanic();
  for (const line of ["SIGQUIT: quit", ...GO_STACK]) log.add(line, "stderr");
  expect(log.findFrames({ status: 2, frames: [] })).toEqual([]);
});

test("a crash is named by its first fatal line, and not by an error of a healthy start or by the shutdown", () => {
  const log = logOf("ERROR cannot find the optional file 1");
  log.noteReady();
  for (const line of ["ERROR cannot find the optional file 2", "ERROR bad checksum", "ERROR cannot close", "bye"])
    log.add(line, "stderr");
  expect(log.describeCrash({ status: 1 })).toContain("bad checksum");
  // Released cases know the crash by its last line.
  expect(log.reportEnd({ status: 1 })).toContain("bye");
});

test("a long line of JSON keeps its message and its error", () => {
  const line = JSON.stringify({ level: "fatal", caller: "x".repeat(300), msg: "cannot open", error: "bad checksum" });
  expect(logOf(line).describeCrash({ status: 1 })).toContain("cannot open: bad checksum");
});
