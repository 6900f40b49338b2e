// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { runOnThisThread, thisThread } from "../../../hunt/plan-runner.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { huntSchedule } from "../../../hunt/schedule.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { serverDesign, type ServerOptions } from "../../../programs/server/index.ts";
import type { Fault, PlannedFault } from "../../../runs/faults/fault.ts";
import { findShown } from "../../../runs/plans/case.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { inject } from "../../../scenarios/schedules/schedule.ts";
import { ADAPTER, run, storeSource } from "../node/hosted/support.ts";
import { folderWith } from "../node/support/programs.ts";

const HAS_OLD_DATA = "data.size > 0";
/** Only the old build writes this file, after its tenth change, and then it empties its log. */
const SNAPSHOT = `
  fs.writeFileSync(log, line); fs.fsyncSync(log); answer();
  if ((globalThis.changes = (globalThis.changes ?? 0) + 1) === 10) {
    fs.writeFileSync("/data/next", JSON.stringify([...data]));
    fs.renameSync("/data/next", "/data/snapshot");
    fs.ftruncateSync(log);
  }`;

function designOf(newSource: string, options: Partial<ServerOptions> = {}, oldSource = storeSource()) {
  const folder = folderWith({ "v1/store.cjs": oldSource, "v2/store.cjs": newSource });
  const upgradeFrom = join(folder, "v1/store.cjs");
  return serverDesign(join(folder, "v2/store.cjs"), { ...ADAPTER, upgradeFrom, ...options });
}

/** Times are milliseconds, and the writes come at 10, 20 and 30. */
function step(kind: Fault["kind"], at: number, node = 0): PlannedFault {
  return inject(at * MILLISECOND, 20 * MILLISECOND, { role: "node", choice: node }, { kind } as Fault);
}

async function runFromOld(design: ReturnType<typeof designOf>, faults: readonly PlannedFault[]) {
  const result = await run(design, faults, 1, undefined, {
    cluster: { replicas: 1, engine: {}, build: "old" },
    unbounded: false,
  });
  return { ...result, fates: result.faults.map(({ fate }) => fate) };
}

test("an upgraded node starts the new build on the old files, with its own arguments and port", async () => {
  const printsArgs = 'console.log("new " + process.argv[2] + " " + data.size)';
  const design = designOf(storeSource({ start: printsArgs }).replace("listen(80)", "listen(81)"), {
    args: ({ build }) => [`--${build}`],
    port: ({ build }) => (build === "old" ? 80 : 81),
  });
  const { verdict, fates, log, events } = await runFromOld(design, [step("upgrade", 100)]);
  expect([verdict, fates]).toEqual(["holds", ["fired"]]);
  expect(log).toEqual([expect.stringMatching(/^new --new [1-9]/)]);
  const starts = events.filter(({ kind }) => kind.endsWith("build-started"));
  expect(starts.map(({ kind }) => kind)).toEqual(["old-build-started", "new-build-started"]);
});

test("with gracefulStop, each old build shuts down before the next node is touched", async () => {
  const old = storeSource({ start: 'process.on("SIGTERM", () => setTimeout(process.exit, 50))' });
  const design = designOf(storeSource(), { nodes: 2, clients: ["n0"], gracefulStop: true }, old);
  const { events } = await runFromOld(design, [step("upgrade", 100, 0), step("upgrade", 100, 1)]);
  const ofNode = ["program-signalled", "program-exited", "new-build-started"];
  expect(events.map(({ kind }) => kind).filter((kind) => ofNode.includes(kind))).toEqual([...ofNode, ...ofNode]);
});

test("a plan that does not ask for the old build runs only the new one", async () => {
  const { verdict, events } = await run(designOf(storeSource(), {}, "process.exit(3)"));
  expect(verdict).toBe("holds");
  expect(events.filter(({ kind }) => kind.endsWith("build-started"))).toEqual([]);
});

test("a new build that refuses the old files is a finding, and an old build that cannot start is named", async () => {
  const refusing = designOf(storeSource({ start: `if (${HAS_OLD_DATA}) throw new Error("unknown format")` }));
  const { findings, failure } = await runFromOld(refusing, [step("upgrade", 100)]);
  expect(failure).toBeUndefined();
  expect(findings.find(({ kind }) => kind === "node-crashed")?.message.params["error"]).toMatch(/unknown format$/);
  const broken = await runFromOld(designOf(storeSource(), {}, "process.exit(3)"), []);
  expect(broken.failure?.message).toMatch(/^on n0, store.cjs \(old build\) ended with status 3/);
});

test("the operator waits until every node serves, and spares a node that has its build already", async () => {
  const slow = storeSource().replace(/require\("node:http"\)([^]*);$/, 'setTimeout(() => require("node:http")$1, 50);');
  const design = designOf(slow, { nodes: 2, clients: ["n0"] });
  const { faults, fates } = await runFromOld(
    design,
    [0, 0, 1].map((node) => step("upgrade", 100, node)),
  );
  expect(fates).toEqual(["fired", "vain", "fired"]);
  expect(faults[2].injection.from).toBeGreaterThan(faults[0].injection.to + 50 * MILLISECOND);
});

test("a step that the fault model never allows is withheld", async () => {
  const faultModel = { within: new Map([["kill", "minority"]] as const) };
  const design = designOf(storeSource(), { nodes: 2, clients: "first", faultModel });
  expect((await runFromOld(design, [step("upgrade", 100)])).fates).toEqual(["withheld"]);
});

test("a finding that the old build has without any upgrade is told from one of the new build", async () => {
  const forgetful = storeSource({ start: "data.clear()" });
  const ofOld = await runFromOld(designOf(forgetful, {}, forgetful), [step("upgrade", 100)]);
  const ofNew = await runFromOld(designOf(forgetful), [step("upgrade", 100)]);
  const [oldLoss, newLoss] = [ofOld, ofNew].map(({ findings }) => findings.find(({ kind }) => kind === "lost-write"));
  expect([oldLoss.build, newLoss.build]).toEqual(["old", undefined]);
  const shows = { finding: "lost-write", build: "old" } as const;
  expect([findShown(ofOld.findings, shows), findShown(ofNew.findings, shows)]).toEqual([oldLoss, undefined]);
});

test.each([
  [true, "fired"],
  [false, "inapplicable"],
])("with rollback: %s, a rollback is %s", async (rollback, fate) => {
  const design = designOf(storeSource(), { rollback });
  expect((await runFromOld(design, [step("upgrade", 100), step("rollback", 200)])).fates).toEqual(["fired", fate]);
});

test("a restart in the rollout waits until the upgraded node serves, and the next upgrade waits for it", async () => {
  const design = designOf(storeSource(), { nodes: 2, clients: ["n0"] });
  const restart = { ...step("kill", 101, 1), inRollout: true };
  const { faults, events } = await runFromOld(design, [step("upgrade", 100, 1), restart, step("upgrade", 102)]);
  expect(faults[1].injection.from).toBeGreaterThan(faults[0].injection.to);
  expect(faults[2].injection.from).toBeGreaterThan(faults[1].injection.to);
  expect(events.filter(({ kind }) => kind === "node-ready")).toHaveLength(5);
});

test("a run is undecided if its upgrade has not happened, although another fault has hit", async () => {
  const result = await runFromOld(designOf(storeSource()), [step("kill", 100), step("upgrade", 60_000)]);
  expect(result.fates).toEqual(["fired", "not-due"]);
  expect(conclusionOf(result)).toMatchObject({ verdict: "unknown", gaps: [{ class: "upgrade" }] });
});

test("a new build that never listens is a finding, although another node answers all clients", async () => {
  const design = designOf("setInterval(() => {}, 1000)", { nodes: 2, clients: "first" });
  const { findings } = await runFromOld(design, [step("upgrade", 100, 1)]);
  expect(findings).toMatchObject([
    { kind: "no-recovery", host: "n1", message: { id: "finding-new-build-not-serving" } },
  ]);
});

test("a server without a disk is not restarted for an upgrade, and its hunt says so", async () => {
  const design = designOf(storeSource(), { disk: "none" });
  expect((await runFromOld(design, [step("upgrade", 100)])).fates).toEqual(["withheld"]);
  const topology = checkedTopology("store", design);
  const { untried } = huntSchedule(topology, await profileDesign(topology, thisThread));
  expect(untried).toContainEqual({ scenario: "rolling-upgrade", reason: "beyond-model" });
});

test("every third run of a hunt is an upgrade, and these find a new build that ignores the old snapshot", async () => {
  const loadsSnapshot = `if (fs.existsSync("/data/snapshot"))
    for (const [key, value] of JSON.parse(fs.readFileSync("/data/snapshot"))) if (!data.has(key)) data.set(key, value)`;
  const old = storeSource({ save: SNAPSHOT, start: loadsSnapshot });
  // The old build does not sync its snapshot, so a power loss would be its own bug.
  const faultModel = { within: new Map([["kill", "any"]] as const) };
  const careless = checkedTopology("store", designOf(storeSource(), { faultModel }, old));
  const careful = checkedTopology("store", designOf(storeSource({ start: loadsSnapshot }), { faultModel }, old));
  const { runAt } = huntSchedule(careless, await profileDesign(careless, thisThread));
  const turns = Array.from({ length: 30 }, (_, index) => runAt(index, 1));
  const upgrades = turns.filter(({ scenario }) => scenario.name === "rolling-upgrade");
  expect(upgrades).toHaveLength(10);
  for (const { scenario, seed } of upgrades) {
    const plan = parsePlan(drawPlan(scenario, "store", seed));
    if ((await runOnThisThread(careless)(plan)).verdict === "violated")
      return expect((await runOnThisThread(careful)(plan)).verdict).toBe("holds");
  }
  expect.fail("the lost snapshot was not found");
});
