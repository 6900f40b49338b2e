import { expect, test } from "vitest";
import { runScript } from "../support/linux-world.ts";
import type { ScriptedThread, Steps } from "../support/scripted-thread.ts";

const IPC = { CREAT: 0o1000, EXCL: 0o2000, RMID: 0, STAT: 2 } as const;
const KEY = 5432;

function* countAttached(thread: ScriptedThread, id: number): Steps<number> {
  const status = Buffer.alloc(112);
  yield* thread.call("shmctl", id, IPC.STAT, status);
  return status.readInt32LE(88);
}

test("a segment keeps its content while nobody has attached it", () =>
  runScript(function* (parent) {
    const writer = yield* parent.fork(function* (child) {
      child.memory.writeInts(yield* child.call("shmat", yield* child.call("shmget", KEY, 56, IPC.CREAT | 0o600)), 7);
    });
    yield* parent.awaitChild(writer);
    expect(yield* parent.attempt("shmget", KEY, 56, IPC.CREAT | IPC.EXCL)).toBe("EEXIST");
    const id = yield* parent.call("shmget", KEY);
    expect(yield* countAttached(parent, id)).toBe(0);
    expect(parent.memory.readInt(yield* parent.call("shmat", id))).toBe(7);
  }));

test("a removed segment loses its key at once, and ends when the last process detaches it", () =>
  runScript(function* (parent) {
    const id = yield* parent.call("shmget", KEY, 56, IPC.CREAT | 0o600);
    const at = yield* parent.call("shmat", id);
    yield* parent.call("shmctl", id, IPC.RMID);
    expect(yield* parent.attempt("shmget", KEY)).toBe("ENOENT");
    const counter = yield* parent.fork(function* (child) {
      expect(yield* countAttached(child, id)).toBe(2);
    });
    yield* parent.awaitChild(counter);
    yield* parent.call("shmdt", at);
    expect(yield* parent.attempt("shmat", id)).toBe("EINVAL");
  }));
