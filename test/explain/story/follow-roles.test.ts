import { expect, test } from "vitest";
import { Weight } from "../../../explain/story/clues.ts";
import { roleClues } from "../../../explain/story/follow-roles.ts";
import { render } from "../../../messages/render.ts";
import { traceOf } from "../support/trace-of.ts";

test.each([
  ["replica", "app is running again"],
  ["leader", "app is back as replica"],
])("beside a %s, the restart of a program is told as: %s", (otherRole, sentence) => {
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
  expect(told.map(({ message }) => render(message, "en"))).toEqual([sentence]);
});
