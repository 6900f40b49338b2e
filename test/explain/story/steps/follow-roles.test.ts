import { expect, test } from "vitest";
import { Weight } from "../../../../explain/story/clues.ts";
import { roleClues } from "../../../../explain/story/steps/follow-roles.ts";
import { traceOf } from "../../support/trace-of.ts";

test.each([
  ["leader", [{ fact: { kind: "role-taken", host: "app", role: "leader", isRestart: true } }]],
  ["replica", []],
])("the restart of a node gets a step only if it leads again: %s", (role, clues) => {
  const records = traceOf([
    ["db", "host-started", {}],
    ["app", "host-started", {}],
    ["app", "fault-began", { fault: "kill" }],
    ["app", "host-started", {}],
    ["app", "program-ended", {}],
  ]);
  const roles = ["replica", role, undefined, role];
  const fields = roles.map((after, event) => ({ event, time: event, host: records[event].host, path: "role", after }));
  const around = [
    { record: records[2], weight: Weight.ESSENTIAL },
    { record: records[4], weight: Weight.ESSENTIAL, wrong: true },
  ];
  expect(roleClues({ trace: { records } }, fields, around)).toMatchObject(clues);
});

test("a takeover before the first step is told if the former leader still leads at the marked one", () => {
  const records = traceOf([
    ["old", "host-started", {}],
    ["new", "host-started", {}],
    ["new", "epoch-began", { epoch: 2 }],
    ["old", "log-uploaded", {}],
  ]);
  const roles = ["primary", "replica", "primary"];
  const fields = roles.map((after, event) => ({ event, time: event, host: records[event].host, path: "role", after }));
  const around = [{ record: records[3], weight: Weight.ESSENTIAL, wrong: true }];
  expect(roleClues({ trace: { records } }, fields, around)).toMatchObject([
    { fact: { kind: "role-shared", event: { host: "new" }, other: "old" } },
  ]);
});
