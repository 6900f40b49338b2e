// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { serverDesign, type ServerOptions } from "../../../programs/server/index.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { rollingUpgradeOf } from "../../../scenarios/operator-actions/rolling-upgrade.ts";
import { ADAPTER, SAVE, storeSource } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";

/** The stores sync none of their other files, so a power loss would be their own bug. */
const faultModel = { within: new Map([["kill", "any"]] as const) };

/** Returns a store that replaces a file after every so many changes, and does not start on a later format of that file. */
function compactingStore({ every, writes, reads }: { every: number; writes: number; reads: number }): string {
  return storeSource({
    save: `${SAVE.synchronous}
      if ((globalThis.changes = (globalThis.changes ?? 0) + 1) % ${every} === 0) {
        fs.writeFileSync("/data/next", "${writes}");
        fs.renameSync("/data/next", "/data/format");
      }`,
    start: `if (fs.existsSync("/data/format") && Number(fs.readFileSync("/data/format", "utf8")) > ${reads})
      throw new Error("unknown format")`,
  });
}

async function upgradeOf(oldSource: string, newSource: string, options: Partial<ServerOptions>) {
  const folder = folderWith({ "v1/store.cjs": oldSource, "v2/store.cjs": newSource });
  const upgradeFrom = join(folder, "v1/store.cjs");
  const design = serverDesign(join(folder, "v2/store.cjs"), { ...ADAPTER, faultModel, upgradeFrom, ...options });
  const topology = checkedTopology("store", design);
  const scenario = rollingUpgradeOf(topology, await profileDesign(topology, thisThread));
  return {
    draw: (seed: number) => parsePlan(drawPlan(scenario, "store", seed)),
    run: (plan: Plan) => runQuickly(topology, plan),
  };
}

function listSteps({ faults }: Plan): string[] {
  return faults.flatMap(({ fault: { kind }, inRollout }) => {
    if (inRollout === true) return "restart";
    return kind === "upgrade" || kind === "rollback" ? kind : [];
  });
}

function upgradesFirstNode({ faults }: Plan): boolean {
  return faults.some(({ fault, on }) => fault.kind === "upgrade" && on.role === "node" && on.choice === 0);
}

test("a rollback meets the file of a new build that cleans up much later than the old one", async () => {
  const old = compactingStore({ every: 5, writes: 1, reads: 1 });
  const { draw, run } = await upgradeOf(old, compactingStore({ every: 80, writes: 2, reads: 2 }), { rollback: true });
  const { findings } = await run(draw(1));
  expect(findings.find(({ kind }) => kind === "node-crashed")?.message.params["error"]).toMatch(/unknown format$/);
});

test("the new build writes on if the profile saw no cleanup, and stops once it has replaced a file", async () => {
  // The profile of a cluster makes 60 writes. Clients write only to the first node, so only that one is upgraded.
  const store = compactingStore({ every: 100, writes: 1, reads: 1 });
  // A file that is replaced soon after the upgrade must not end the writes.
  const newStore = `${store};
    if (data.size > 0) setTimeout(() => { fs.writeFileSync("/data/m", ""); fs.renameSync("/data/m", "/data/members"); }, 10);`;
  const idle = join(folderWith({ "idle.cjs": storeSource() }), "idle.cjs");
  const options = { nodes: 2, clients: "first", programs: { n1: idle }, rollback: true } as const;
  const { draw, run } = await upgradeOf(store, newStore, options);
  const plan = [1, 3, 5, 7].map(draw).find(upgradesFirstNode) as Plan;
  const { verdict, tested } = await run(plan);
  expect(verdict).toBe("holds");
  expect(tested.builds).toEqual({ upgrades: 1, rollbacks: 1, upgradesWithCleanup: 1, rollbacksAfterCleanup: 1 });
  const planned = plan.clients.reduce((sum, { steps }) => sum + steps.length, 0);
  const attempted = tested.operations.reduce((sum, count) => sum + count.attempted, 0);
  expect(planned - attempted).toBeGreaterThan(400);
  expect(planned - attempted).toBeLessThan(580);
});

test("most plans restart an upgraded node before the last one is upgraded, and every second plan rolls back", async () => {
  const { draw } = await upgradeOf(storeSource(), storeSource(), { nodes: 3, clients: "first", rollback: true });
  const plans = Array.from({ length: 40 }, (_, seed) => listSteps(draw(seed)).join(" "));
  expect(plans.filter((steps) => steps.startsWith("upgrade restart")).length).toBeGreaterThan(30);
  expect(plans.filter((steps) => steps.endsWith("rollback"))).toHaveLength(20);
});

test("a replica that cannot start on what it has saved about its old primary is found", async () => {
  const tellsVersion = (version: number): string => `data.set("/version", "${version}")`;
  // Like a server that learns of its peers from gossip, it saves the primary's version only after it has begun to serve.
  const savesPeer = (onOldPeer: string): string => `${tellsVersion(2)};
    if (fs.existsSync("/data/peer") && fs.readFileSync("/data/peer", "utf8") === "1") ${onOldPeer};
    if (require("node:os").hostname() !== "n0")
      setTimeout(() => require("node:http").get("http://n0/version", (response) =>
        response.on("data", (version) => fs.writeFileSync("/data/peer", version)).on("error", () => {}),
      ).on("error", () => {}), 20)`;
  const upgradeTo = (start: string) =>
    upgradeOf(storeSource({ start: tellsVersion(1) }), storeSource({ start }), { nodes: 2, clients: "first" });
  const [broken, correct] = [await upgradeTo(savesPeer('throw new Error("bad peer")')), await upgradeTo(savesPeer(""))];
  const drawn = [1, 2, 3, 4].map(broken.draw).find(({ faults }) => faults[0].on.role === "replica") as Plan;
  // Without the drawn faults, only the scenario's own restart can show the bug.
  const plan = { ...drawn, faults: drawn.faults.filter((each) => each.inRollout ?? each.fault.kind === "upgrade") };
  const { findings } = await broken.run(plan);
  expect(findings.find(({ kind }) => kind === "node-crashed")?.message.params["error"]).toMatch(/bad peer$/);
  expect((await correct.run(plan)).verdict).toBe("holds");
});
