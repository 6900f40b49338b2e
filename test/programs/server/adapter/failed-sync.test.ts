// @module-tag slow
import { expect, test } from "vitest";
import { thisThread } from "../../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import type { ServerOptions } from "../../../../programs/server/index.ts";
import type { Fault } from "../../../../runs/faults/fault.ts";
import { fitToDesign } from "../../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { checklistScenarioOf } from "../../../../scenarios/checklist/checklist.ts";
import { completeScenario } from "../../../../scenarios/definition/complete-scenario.ts";
import { profileDesign } from "../../../../scenarios/profile/design-profile.ts";
import { storageFaultsOf } from "../../../../scenarios/storage-faults/scenario.ts";
import { COMMON_FAULTS, tolerates } from "../../../../topologies/definition/fault-model.ts";
import { designOf, fault, run, SAVE, storeSource } from "../../node/hosted/support.ts";

const DROP: Fault = { kind: "sync-failure", mode: "marked-clean", perMillion: 1_000_000, times: 1 };
const POWER_LOSS = fault(300, 10, { kind: "power-loss" });
const RETRIES = "fs.writeFileSync(log, line); try { fs.fsyncSync(log); } catch { fs.fsyncSync(log); } answer();";
const HAS_HOLE = 'fs.readFileSync("/data/log").includes(0)';

/** Fails the sync of the first write, and cuts the power after the last. */
function dropPages(store: Parameters<typeof storeSource>[0], options: Partial<ServerOptions> = {}) {
  const faults = [fault(5, 10, DROP), POWER_LOSS];
  return run(designOf(storeSource(store), options), faults, 1, undefined, { unbounded: false });
}

function listKeptPages({ faults }: Plan): (boolean | undefined)[] {
  return faults.flatMap(({ fault: each }) =>
    each.kind === "sync-failure" && each.mode === "marked-clean" ? [each.keepsPages] : [],
  );
}

test("a server that repeats a failed sync loses an acknowledged write", async () => {
  expect((await dropPages({ save: RETRIES })).kinds).toContain("lost-write");
});

test("some plans of storage-faults drop pages, and show that loss", async () => {
  const design = checkedTopology("store", designOf(storeSource({ save: RETRIES })));
  const scenario = storageFaultsOf(design, await profileDesign(design, thisThread));
  const plans = Array.from({ length: 20 }, (_, seed) => drawPlan(scenario, "store", seed));
  const dropping = plans.filter(({ faults }) =>
    faults.some(({ fault: each }) => "mode" in each && each.mode === "marked-clean"),
  );
  const kinds: string[] = [];
  for (const plan of dropping)
    kinds.push(...(await runPlanOn(design, plan, thisThread)).findings.map(({ kind }) => kind));
  expect(kinds).toContain("lost-write");
  expect(dropping.length).toBeLessThan(plans.length / 2);
});

test("a server that stops at a failed sync, and then appends behind the cached pages, fails the checklist", async () => {
  // The store ends its log at the first hole, which it cannot see while the cache has the pages.
  const start = `const whole = fs.readFileSync("/data/log", "utf8").split("\\0")[0];
    data.clear();
    for (const line of whole.split("\\n")) try { data.set(...JSON.parse(line)); } catch {}
    fs.ftruncateSync(log, whole.length);
    fs.fsyncSync(log)`;
  const save = 'fs.writeFileSync(log, line + " ".repeat(4096)); fs.fsyncSync(log); answer();';
  const design = checkedTopology("store", designOf(storeSource({ start, save }), { fileSystem: "ext4" }));
  const scenario = checklistScenarioOf("check-failed-sync", design, await profileDesign(design, thisThread));
  const plans = [1, 2, 3, 4, 5, 6].map((seed) => drawPlan(scenario, "store", seed));
  const findKinds = async (keepsPages: boolean) => {
    const kinds: string[] = [];
    for (const plan of plans.filter((each) => listKeptPages(each).includes(keepsPages)))
      kinds.push(...(await runPlanOn(design, plan, thisThread)).findings.map(({ kind }) => kind));
    return kinds;
  };
  expect(new Set(plans.flatMap(listKeptPages))).toEqual(new Set([true, false]));
  expect(await findKinds(true)).toContain("lost-write");
  expect(await findKinds(false)).toEqual([]);
});

test("the seed decides whether the pages of a scenario's failed sync stay in the cache", () => {
  const design = checkedTopology("store", designOf(storeSource()));
  const scenario = fitToDesign(completeScenario({ plan: { faults: [{ fault: DROP }] } }), design);
  const kept = Array.from({ length: 12 }, (_, seed) => listKeptPages(drawPlan(scenario, "store", seed)));
  expect(new Set(kept.flat())).toEqual(new Set([true, false]));
});

test.each<Partial<ServerOptions>>([{ failedSync: "stays-dirty" }, { faultModel: tolerates("kill") }])(
  "with %o, no pages are dropped",
  async (options) => {
    const { verdict, faults } = await dropPages({ save: RETRIES }, options);
    expect([verdict, faults[0]?.fate]).toEqual(["holds", "withheld"]);
  },
);

test.each([
  ["stop", {}],
  ["write the data again", { save: `try { ${SAVE.synchronous} } catch { ${SAVE.synchronous} }` }],
  ["refuse to start on the hole", { start: `if (${HAS_HOLE}) process.exit(1)` }],
])("a server may %s", async (_reaction, store) => {
  const { verdict, faults } = await dropPages(store);
  expect([verdict, faults[0]?.fate]).toEqual(["holds", "fired"]);
});

test("in an older plan, the cache hides the hole from a restarted server only if its fault model has the fault", async () => {
  const store = { start: `console.log(${HAS_HOLE} ? "hole" : "whole")` };
  const listStarts = async (options = {}) =>
    (await dropPages(store, options)).log.filter((line) => /^w?hole$/.test(line));
  expect(await listStarts()).toEqual(["whole", "hole", "hole"]);
  expect(await listStarts({ faultModel: tolerates(...COMMON_FAULTS, "sync-failure") })).toEqual([
    "whole",
    "whole",
    "hole",
  ]);
});

test("a server that stops on the failed sync of its folder keeps its new log", async () => {
  const { verdict, faults } = await run(designOf(storeSource()), [
    { ...fault(0, 50, DROP), fromStart: true },
    POWER_LOSS,
  ]);
  expect([verdict, faults[0]?.fate]).toEqual(["holds", "fired"]);
});
