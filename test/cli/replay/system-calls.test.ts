import { expect, test } from "vitest";
import type { Scope } from "../../../cli/replay/show-events.ts";
import { SystemCallRecorder } from "../../../cli/replay/system-calls.ts";
import { SECOND } from "../../../host/time.ts";
import { O } from "../../../programs/linux/abi/flags.ts";
import { SIGNAL } from "../../../programs/linux/abi/signals.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { textTerminal } from "../../../terminal/terminal.ts";
import { LinuxWorld } from "../../programs/linux/support/linux-world.ts";
import type { Script } from "../../programs/linux/support/scripted-thread.ts";

const EVERYTHING: Scope = { host: undefined, from: undefined, to: undefined };

const store: Script = function* (main) {
  const fd = yield* main.call("openat", -100, "log", O.RDWR | O.CREAT, 0o600);
  yield* main.call("write", fd, "a\u001B1\n", 4);
  yield* main.call("pread64", fd, Buffer.alloc(9), 9, 2);
  yield* main.attempt("unlink", 8);
  yield* main.sleep(SECOND);
  yield* main.call("kill", 0, SIGNAL.SIGTERM);
};

async function replay(nodes: number, scope?: Scope): Promise<{ lines: string[]; fingerprint: string }> {
  const world = new LinuxWorld({ trace: new RetainedTrace() });
  for (let node = 0; node < nodes; node++) world.addNode([store]);
  const recorder = scope && new SystemCallRecorder(scope);
  recorder?.observe(world.simulation.kernel);
  const { fingerprint } = await world.run();
  const lines: string[] = [];
  recorder?.print({ ...textTerminal("en"), write: (line) => void lines.push(line.trim()) });
  return { lines: lines.filter((line) => line !== ""), fingerprint };
}

test("calls are printed as strace does, after their time, node and thread", async () => {
  const { lines } = await replay(1, EVERYTHING);
  expect(lines.map((line) => /^[\d.]+ ms n0 \[pid \d+\] (.*?)( <[\d.]+ ms>)?$/.exec(line)?.[1])).toEqual([
    'openat(AT_FDCWD, "log", O_RDWR|O_CREAT, 0600) = 3',
    String.raw`write(3, "a\0331\n", 4) = 4`,
    String.raw`pread64(3, "1\n", 9, 2) = 2`,
    "unlink(0x8) = -1 EFAULT",
    "nanosleep({tv_sec=1, tv_nsec=0}, NULL) = 0",
    "kill(0, SIGTERM) = 0",
    "--- SIGTERM ---",
    "+++ killed by SIGTERM +++",
  ]);
});

test("a call is split if another comes between, and the log changes no fingerprint", async () => {
  const { lines, fingerprint } = await replay(2, EVERYTHING);
  expect(lines.join("\n")).toMatch(/NULL <unfinished \.\.\.>\n[^]*<\.\.\. nanosleep resumed>\) = 0/);
  expect(fingerprint).toBe((await replay(2)).fingerprint);
});

test("a node and a period narrow the log", async () => {
  const { lines } = await replay(2, { host: "n1", from: SECOND, to: undefined });
  expect(lines).toEqual(Array.from({ length: 4 }, (): unknown => expect.stringMatching(/^1\d{3}\.\d+ ms n1 /)));
});
