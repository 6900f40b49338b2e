import { expect, test } from "vitest";
import { SECOND } from "../../../../host/time.ts";
import type { Evidence } from "../../../../runs/judge/evidence.ts";
import { findOfflineKeys } from "../../../../runs/judge/availability/offline.ts";

const out = (host: string, from: number, to: number) => ({ hosts: [host], from: from * SECOND, to: to * SECOND });
const writes = (key: string, outcome: string, ...seconds: number[]) =>
  seconds.map((at) => ({ key, outcome, readOnly: false, invoked: at * SECOND, returned: { time: at * SECOND + 1 } }));

function offlineKeys(injections: object[], attempts: object[]): unknown[] {
  const operations = attempts.map((each, index) => ({ ...each, index }));
  return findOfflineKeys({ injections, operations, time: 20 * SECOND } as Evidence).map(
    ({ message }) => message.params["key"],
  );
}

const FAILING = writes("x", "fail", 1, 3, 5, 6);

test("a key is offline if its writes fail until the machine is back, although another shard works", () => {
  expect(offlineKeys([out("a", 0, 8)], [...FAILING, ...writes("y", "ok", 5, 6), ...writes("x", "ok", 9)])).toEqual([
    "x",
  ]);
});

test.each([
  ["a successor takes over late", [out("a", 0, 8)], [...FAILING, ...writes("x", "ok", 7)]],
  [
    "it was not tried again after a late failover",
    [out("a", 0, 8)],
    [...FAILING, ...writes("y", "fail", 2), ...writes("y", "ok", 7)],
  ],
  ["the fault is too short for a failover", [out("a", 2, 6.5)], FAILING],
  ["the disk only makes short transfers", [{ ...out("a", 0, 8), kind: "short-transfer" }], FAILING],
  ["a second machine is out too", [out("a", 0, 8), out("b", 4, 8)], FAILING],
  [
    "a second machine is out during the attempts, and the first fault lasts much longer",
    [out("a", 0, 20), out("b", 7, 14.5)],
    writes("x", "fail", 9, 12, 14),
  ],
  ["the clients stop trying early", [out("a", 0, 8)], writes("x", "fail", 1, 2, 3)],
])("no key is offline if %s", (_, injections, attempts) => {
  expect(offlineKeys(injections, attempts)).toEqual([]);
});
