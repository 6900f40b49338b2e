import { expect, test } from "vitest";
import { identityOf, isSameFinding } from "../../../../runs/judge/naming/finding-identity.ts";
import { findShown, showsOf } from "../../../../runs/plans/case.ts";
import { findingAt } from "../../../../runs/judge/findings.ts";

const crash = (error: string, host = "primary") => identityOf(findingAt("node-crashed", host, 1, { host, error }));
const broken = (invariant: string) => identityOf(findingAt("invariant-broken", "", 1, { invariant }));

test("a crash stays the same on another host and with other values, but not with another error", () => {
  expect(isSameFinding(crash("no entry 17 for k3"), crash("no entry 2 for f12", "replica-1"))).toBe(true);
  expect(isSameFinding(crash("no entry 17"), crash("no epoch 17"))).toBe(false);
});

test("invariants differ by their whole names, unless an older case has saved none", () => {
  expect(isSameFinding(broken("rule-1"), broken("rule-2"))).toBe(false);
  expect(isSameFinding(broken("rule-1"), { kind: "invariant-broken" })).toBe(true);
});

const crashIn = (error: string, ...frames: string[]) => ({ ...findingAt("node-crashed", "n0", 1, { error }), frames });
type Crash = ReturnType<typeof crashIn>;
const isSame = (found: Crash, wanted: Crash) => isSameFinding(identityOf(found), identityOf(wanted));
const isShownByCase = (found: Crash, saved: Crash) => findShown([found], showsOf(identityOf(saved))) !== undefined;

test("two errors from one function are one finding, and one error from two functions is two", () => {
  const torn = crashIn("torn", "recover (store.mjs:42)", "store.mjs:90");
  expect(isSame(crashIn("empty", "recover (store.mjs:45)", "store.mjs:93"), torn)).toBe(true);
  expect(isSame(crashIn("torn", "compact (store.mjs:42)", "store.mjs:90"), torn)).toBe(false);
});

test("a case without a stack matches by its error", () => {
  const found = crashIn("torn", "recover (store.mjs:42)");
  expect([isShownByCase(found, crashIn("torn")), isShownByCase(found, crashIn("empty"))]).toEqual([true, false]);
});

test("anonymous functions differ by their lines, and a case still knows its error on another line", () => {
  const [first, second] = [crashIn("torn", "design.mjs:7"), crashIn("torn", "design.mjs:9")];
  expect([isSame(second, first), isSame(crashIn("empty", "design.mjs:7"), first)]).toEqual([false, true]);
  expect([isShownByCase(second, first), isShownByCase(crashIn("empty", "design.mjs:9"), first)]).toEqual([true, false]);
});

test("functions without symbols differ by their errors, and not by their addresses", () => {
  const first = crashIn("torn", "store+0x10", "main");
  expect(isSame(crashIn("torn", "store+0x20", "main"), first)).toBe(true);
  expect(isSame(crashIn("empty", "store+0x20", "main"), first)).toBe(false);
});

test("a static method is the same in a Node that does not name its class", () => {
  const open = crashIn("torn", "Log.open (log.mjs:1)");
  expect(isSame(crashIn("torn", "Function.open (log.mjs:1)"), open)).toBe(true);
  expect(isSame(crashIn("torn", "Table.open (log.mjs:9)"), open)).toBe(false);
});

test("a saved case that knows a crash by its last line still matches", () => {
  const found = { kind: "node-crashed", detail: "bad checksum", formerDetail: "bye" } as const;
  const isKnownAs = (detail: string): boolean => isSameFinding(found, { kind: found.kind, detail, isSaved: true });
  expect(["bad checksum", "bye", "no space"].map(isKnownAs)).toEqual([true, true, false]);
});
