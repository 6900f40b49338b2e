import { expect, test } from "vitest";
import { findCause } from "../../../../explain/story/missed/find-cause.ts";
import type { Holding, Miss } from "../../../../explain/story/missed/holdings.ts";
import { findFirstDamage } from "../../../../explain/story/topic.ts";

const at = (index: number, host = "a") => ({ index, time: index, host, data: {} });
const answerAt = (host: string, index: number) => ({ host, request: at(index), answer: at(index), reply: at(index) });
const lostAt = (index: number) => ({ state: "lost", loss: { record: at(index), time: index, how: "power" } });

/** Node a acknowledges at 3, and node b answers at 9. A history has what a node holds from each index on. */
function causeOf(histories: Record<string, Record<number, object>>, takeover?: number) {
  const holdingOf = (host: string, { index }: { index: number }) =>
    ({
      host,
      state: "unstored",
      ...Object.entries(histories[host] ?? {}).findLast(([from]) => Number(from) <= index)?.[1],
    }) as Holding;
  const leaderships = takeover === undefined ? [] : [{ host: "b", epoch: 2, begin: at(takeover, "b") }];
  const holdings = { change: { invoked: 0, completed: 3 }, stores: ["a", "b"], leaderships, at: holdingOf };
  const miss: unknown = {
    holdings,
    promise: answerAt("a", 3),
    promisedBy: "acknowledged",
    answer: answerAt("b", 9),
    shownAt: at(9),
  };
  const { kind, holding, turn } = findCause(miss as Miss);
  return [kind, holding.host, turn.index];
}

const [SYNCED, UNSYNCED] = [{ state: "synced" }, { state: "unsynced" }];

test.each([
  [{ a: { 1: UNSYNCED, 2: lostAt(2) } }, 5, ["lost-before-reply", "a", 3]],
  [{ a: { 1: UNSYNCED, 4: lostAt(4) } }, 5, ["led-after-loss", "b", 5]],
  [{ a: { 1: SYNCED } }, 5, ["led-without", "b", 5]],
  [{ a: { 1: SYNCED } }, undefined, ["read-without", "b", 9]],
  [{ a: { 1: SYNCED }, b: { 2: UNSYNCED, 7: lostAt(7) } }, 5, ["read-after-loss", "b", 9]],
  [{ a: { 1: SYNCED }, b: { 6: SYNCED } }, 5, ["read-unexplained", "b", 9]],
  [{ a: { 1: SYNCED }, b: { 0: { state: "unknown" } } }, 5, ["read-unexplained", "b", 9]],
])("the holdings %j and a takeover at %s have the cause %j", (histories, takeover, cause) => {
  expect(causeOf(histories, takeover)).toEqual(cause);
});

test("the earliest lost value is told, in place of a later one or of an increment", () => {
  const operations = [
    { op: "increment", key: "c", completed: 1 },
    { op: "write", key: "j", input: "late", completed: 9 },
    { op: "write", key: "k", input: "early", completed: 5 },
  ];
  const findings = operations.map((_, index) => ({ kind: "lost-write", related: [index] }));
  expect(findFirstDamage({ findings, operations }, findings[0])).toBe(findings[2]);
  const stale = { kind: "nonlinearizable" };
  expect(findFirstDamage({ findings, operations }, stale)).toBe(stale);
});
