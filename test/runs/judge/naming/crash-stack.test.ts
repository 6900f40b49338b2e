import { expect, test } from "vitest";
import { reduceStack } from "../../../../runs/judge/naming/crash-stack.ts";

const reduce = (frames: string): string | undefined => reduceStack(frames.split(" ← "))?.stack.join(" ← ");

test.each([
  ["lines and outer callers", "apply (log.c:7) ← replay (log.c:20) ← main (main.c:3)", "apply ← replay"],
  ["the parts that a compiler makes", "apply.part.0.cold ← apply ← replay.isra.0", "apply ← replay"],
  ["recursion", "walk (tree.go:7) ← walk (tree.go:9) ← main.load (main.go:3)", "walk ← main.load"],
  [
    "inner routines for aborting",
    "die ← fatal_error ← db::check ← apply ← replay ← main",
    "db::check ← apply ← replay",
  ],
  ["addresses", "kv+0x607bb ← _serverPanic ← debugCommand ← call ← main", "_serverPanic ← debugCommand ← call"],
])("a stack is known without %s", (_, frames, expected) => {
  expect(reduce(frames)).toBe(expected);
});

test("a function whose name only begins like a routine for aborting is the place of its crash", () => {
  expect(reduce("checkHeader ← abortTransaction ← serve ← main")).toBe("checkHeader ← abortTransaction");
});

test("a stack reaches past the functions with which a logger panics", () => {
  const logger = "zapcore.(*Entry).Write ← zap.(*Sugar).log ← zap.(*Sugar).Panicf";
  expect(reduce(`${logger} ← raft.commitTo ← raft.step ← raft.run`)).toBe(`${logger} ← raft.commitTo ← raft.step`);
});

test("a program without symbols has no stack", () => {
  expect([reduce("kv+0x10 ← kv+0x20"), reduce("wasm-function[7]")]).toEqual([undefined, undefined]);
});
