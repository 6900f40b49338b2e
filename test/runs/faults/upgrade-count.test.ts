// @module-tag slow
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { resultOfHunt } from "../../../hunt/describe-hunt.ts";
import { huntDesign } from "../../../hunt/hunt-design.ts";
import { runOnThisThread } from "../../../hunt/plan-runner.ts";
import { assertHolds } from "../../../library/test/index.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { say } from "../../../messages/render.ts";
import { serverDesign } from "../../../programs/server/index.ts";
import type { Fault } from "../../../runs/faults/fault.ts";
import { ALL_NODES } from "../../../scenarios/kit.ts";
import { inject } from "../../../scenarios/schedules/schedule.ts";
import { ADAPTER, run, SAVE, storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { pattern, saying } from "../../support/saying.ts";

const REPLACE = 'fs.writeFileSync("/data/next", ""); fs.renameSync("/data/next", "/data/state");';
const replacing = storeSource({ save: REPLACE + SAVE.synchronous });

function designOf(oldSource: string, newSource: string) {
  const folder = folderWith({ "v1/store.cjs": oldSource, "v2/store.cjs": newSource });
  const upgradeFrom = join(folder, "v1/store.cjs");
  return serverDesign(join(folder, "v2/store.cjs"), { ...ADAPTER, upgradeFrom, rollback: true });
}

/** Times are milliseconds. The writes come at 10, 20 and 30, and the verifier's comes after 400. */
async function count(oldSource: string, newSource: string, steps: readonly (readonly [Fault["kind"], number])[]) {
  const faults = steps.map(([kind, at]) => inject(at * MILLISECOND, MILLISECOND, ALL_NODES, { kind } as Fault));
  const cluster = { replicas: 1, engine: {}, build: "old" } as const;
  return (await run(designOf(oldSource, newSource), faults, 1, undefined, { cluster })).tested.builds;
}

test("only steps that changed a build count, and a cleanup counts for the upgrade that it follows", async () => {
  const steps = [
    ["upgrade", 0],
    ["upgrade", 50],
    ["rollback", 100],
    ["upgrade", 200],
    ["rollback", 300],
    ["upgrade", 60_000],
  ] as const;
  const builds = await count(storeSource(), replacing, steps);
  expect(builds).toEqual({ upgrades: 2, rollbacks: 2, upgradesWithCleanup: 1, rollbacksAfterCleanup: 1 });
});

test("neither the old build's cleanup counts, nor a file that the new build replaces while it starts", async () => {
  const builds = await count(replacing, storeSource({ start: REPLACE }), [
    ["upgrade", 15],
    ["rollback", 100],
  ]);
  expect(builds).toEqual({ upgrades: 1, rollbacks: 1, upgradesWithCleanup: 0, rollbacksAfterCleanup: 0 });
});

test("a hunt returns its upgrades, and assertHolds prints them", { tags: ["long"] }, async () => {
  const design = designOf(replacing, replacing);
  const checked = checkedTopology("store", design);
  const limits = { search: { runs: 2, seconds: Infinity }, shrinking: { runs: 0 }, workers: 1, cases: folderWith({}) };
  const hunted = await huntDesign({
    design: checked,
    word: "store",
    seed: 2,
    run: runOnThisThread(checked),
    ...limits,
  });
  const { builds } = resultOfHunt(hunted);
  expect(builds).toEqual({ upgrades: 1, rollbacks: 1, upgradesWithCleanup: 1, rollbacksAfterCleanup: 1 });
  const info = vi.spyOn(console, "info").mockReturnValue();
  await assertHolds("rolling-upgrade", { design, firstSeed: 2, seeds: 1 });
  const counts = { upgrades: say("en", "count-upgrade-one"), rollbacks: say("en", "upgrades-no-rollback") };
  const summary = saying("upgrades-with-cleanup", counts);
  expect(info).toHaveBeenCalledWith(expect.stringMatching(pattern`^rolling-upgrade: ${summary}`));
  info.mockRestore();
});
