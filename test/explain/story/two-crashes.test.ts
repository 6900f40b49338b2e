import { expect, test } from "vitest";
import kafka from "../../../examples/kafka/flawed.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { findSeed } from "../../support/find-seed.ts";
import { clientDoing, planOf, write } from "../../runs/support/scripted.ts";
import { pattern, saying } from "../../support/saying.ts";
import { tell, traceRun } from "./told.ts";

test("a node that two crashes hit goes down once, and truncates after no keep-alive", { tags: ["slow"] }, async () => {
  const design = completeTopology(kafka);
  const crash = { at: 285 * MILLISECOND, duringWrite: false, fault: { kind: "power-loss" } } as const;
  const writer = clientDoing("writer", [write("k", "a")], { wait: 170 * MILLISECOND });
  const late = clientDoing("late", [write("other", "b")], { wait: 4 * SECOND });
  const plan = planOf([writer, late], {
    topology: design.id,
    cluster: { replicas: 1, engine: {} },
    faults: [
      { ...crash, lasts: 2 * SECOND, on: { role: "primary", choice: 0 } },
      { ...crash, lasts: 30 * MILLISECOND, on: { role: "node", choice: 0, count: 2 } },
    ],
    healing: { after: 9 * SECOND, core: 0 },
  });
  const run = await findSeed(
    (seed) => traceRun({ ...plan, seed }, "lost-write", design),
    ({ hasTopic }) => hasTopic,
  );
  const { text } = await tell(run);
  const crashes = text.match(new RegExp(pattern`^.*(?=: ${saying("event-host-lost-power")})`, "gm"));
  expect(crashes.toSorted()).toEqual(["node-1", "node-2"]);
  expect(text).toMatch(saying("story-copies-lost-truncation"));
  expect(text).not.toContain("KeepAlive");
});
