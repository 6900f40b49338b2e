// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { createReruns } from "../../../explain/experiments/reruns.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { wasiDesign } from "../../../programs/server/maelstrom/index.ts";
import { bundled } from "../../cli/support/faultline.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { assemble, storeSource } from "../../programs/wasi/programs.ts";
import { planOf } from "../../runs/support/scripted.ts";

test("the experiments and the other reruns of a quick program are at most eight together", async () => {
  // A program runs on a thread, which needs the bundle.
  await bundled();
  const program = assemble(join(folderWith({}), "store.wasm"), storeSource({}));
  const design = checkedTopology("store", wasiDesign(program, { nodes: 1, operations: ["read", "write"] }));
  const plan = planOf([], { topology: design.id });
  const { runChanged, runExperiment } = createReruns(design, 1, { drain: new NodeDrain() });
  for (let run = 0; run < 6; run++) await runExperiment(plan);
  const reruns = [await runChanged(plan), await runChanged(plan), await runChanged(plan)];
  expect(reruns.map((report) => report !== undefined)).toEqual([true, true, false]);
});
