import { expect, test } from "vitest";
import { Weight } from "../../../../explain/story/clues.ts";
import { roleClues } from "../../../../explain/story/steps/follow-roles.ts";
import { traceOf } from "../../support/trace-of.ts";

test.each([
  ["replica", "story-role-restarted", { host: "app" }],
  ["leader", "story-role-back", { host: "app", role: "replica" }],
])("beside a %s, the restart of a program is told as: %s", (otherRole, id, params) => {
  const records = traceOf([
    ["db", "host-started", {}],
    ["app", "host-started", {}],
    ["app", "fault-began", { fault: "kill" }],
    ["app", "host-started", {}],
    ["app", "program-ended", {}],
  ]);
  const roles = [otherRole, "replica", undefined, "replica"];
  const fields = roles.map((after, event) => ({ event, time: event, host: records[event].host, path: "role", after }));
  const clues = [
    { record: records[2], weight: Weight.ESSENTIAL },
    { record: records[4], weight: Weight.ESSENTIAL, wrong: true },
  ];
  const told = roleClues({ trace: { records } }, fields, clues);
  expect(told).toMatchObject([{ message: { id, params } }]);
});
