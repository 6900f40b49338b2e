import { expect, test } from "vitest";
import { findCutLog } from "../../../explain/story/chains/unsynced-log.ts";
import { traceOf } from "../support/trace-of.ts";

function findCut(sync: boolean, kept: number, kind = "power-loss") {
  const records = traceOf([
    ["node-1", "log-appended", { first: 2, entries: 3, sync }],
    ["node-1", "host-lost-power", {}],
    ["node-1", "log-opened", { entries: kept }],
  ]);
  const fault = { planned: { fault: { kind } }, injection: { hosts: ["node-1"], from: records[1].time } };
  return findCutLog({ trace: { records } } as never, [fault as never])?.fact;
}

test("a power loss that has cut unsynced entries from a log is named", () => {
  expect(findCut(false, 1)).toMatchObject({ host: "node-1", had: 4, kept: 1 });
});

test("a whole log, a synced log and a kill are not blamed", () => {
  expect([findCut(false, 4), findCut(true, 1), findCut(false, 1, "kill")]).toEqual([undefined, undefined, undefined]);
});
