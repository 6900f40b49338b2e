// @module-tag slow
import { expect, test } from "vitest";
import { runOnThisThread } from "../../../hunt/plan-runner.ts";
import { storyJson } from "../../../explain/story/story-json.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { huntDesign } from "../../../hunt/hunt-design.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { ServerOptions } from "../../../programs/server/index.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { saying } from "../../support/saying.ts";
import { designOf, fault, run, storeSource } from "../node/hosted/support.ts";
import { folderWith } from "../node/support/programs.ts";

/** It comes between the first two of the three writes. */
const STOP = fault(15, 1, { kind: "graceful-stop" });

function designWith(handler: string, options: Partial<ServerOptions> = {}, save?: string) {
  const start = `process.on("SIGTERM", () => { ${handler} })`;
  return designOf(storeSource({ start, save }), { gracefulStop: true, ...options });
}

function listEnds({ events }: Awaited<ReturnType<typeof run>>): string[] {
  return events.map(({ kind }) => kind).filter((kind) => /^host-(stopped|killed|crashed|lost-power)$/.test(kind));
}

test("a signal without a handler ends the server, which is no crash", async () => {
  const result = await run(designWith('console.log("SIGTERM")', { gracefulStop: { signal: "SIGINT" } }), [STOP]);
  expect(result).toMatchObject({ verdict: "holds", log: [] });
  expect(result.events).toContainEqual({ kind: "program-exited", signal: "SIGINT", status: 130 });
});

test.each([0, 1])("clients are served until the exit with status %i, and the restart waits for it", async (status) => {
  const result = await run(designWith(`setTimeout(() => process.exit(${status}), 100)`), [STOP]);
  expect(result.verdict).toBe("holds");
  expect(result.writes.map(({ outcome }) => outcome)).toEqual(["ok", "ok", "ok"]);
  expect(listEnds(result)).toEqual(["host-stopped"]);
  const { from, to } = result.faults[0].injection;
  expect((to - from) / MILLISECOND).toBeCloseTo(102, -1);
});

test("an answer just before the exit reaches its client", async () => {
  const save = `if (globalThis.isStopping) return response.end(() => process.exit());
    fs.writeFileSync(log, line); answer();`;
  expect((await run(designWith("globalThis.isStopping = true", {}, save), [STOP])).kinds).toContain("lost-write");
});

test.each(['throw new Error("closed twice")', "throw 1", "process.abort()"])(
  "%s in a shutdown is a crash",
  async (code) => {
    expect((await run(designWith(code), [STOP])).kinds).toContain("node-crashed");
  },
);

test("a server that does not end is killed after the adapter's timeout, or else at the healing", async () => {
  const timely = await run(designWith("", { gracefulStop: { timeout: "50ms" } }), [STOP]);
  expect(timely.events).toContainEqual({ kind: "stop-overdue", waited: 50 * MILLISECOND });
  for (const result of [timely, await run(designWith(""), [STOP])]) {
    expect(result.verdict).toBe("holds");
    expect(listEnds(result)).toEqual(["host-killed"]);
  }
});

test("a power loss can interrupt a shutdown, whose timeout then spares the next process", async () => {
  const design = designWith("", { gracefulStop: { timeout: "100ms" } });
  const result = await run(design, [STOP, fault(40, 10, { kind: "power-loss" })]);
  expect(result.verdict).toBe("holds");
  expect(listEnds(result)).toEqual(["host-lost-power"]);
});

test("a power loss at the exit takes what the shutdown has not synced", async () => {
  const rewrites = `const all = fs.readFileSync("/data/log");
    fs.ftruncateSync(log); fs.fsyncSync(log); fs.writeFileSync(log, all); process.exit();`;
  const loss = fault(0, 10, { kind: "power-loss", keepsNothing: true }, { event: "program-exited" });
  expect((await run(designWith(rewrites), [STOP, loss])).kinds).toContain("lost-write");
});

test("a stop that is aimed at a synchronous call lets the server finish its request", async () => {
  const aimed = fault(15, 1, STOP.fault, { call: "fsync", edge: "begins" });
  const result = await run(designWith("setTimeout(process.exit, 5)"), [aimed]);
  expect(result.writes[1].outcome).toBe("ok");
  expect(listEnds(result)).toEqual(["host-stopped"]);
});

test("a bound on the loss also covers the writes during a shutdown", async () => {
  const promises = [{ property: "loss-bounded", bound: 20 * MILLISECOND }] as const;
  const result = await run(designWith("setTimeout(process.exit, 20)", { promises }, "answer()"), [STOP]);
  expect(result.writes.map(({ outcome }) => outcome)).toEqual(["ok", "ok", "ok"]);
  expect(result.kinds).toEqual([]);
});

test.each(["SIGINT", { signal: "SIGKILL" }, { timeout: 5000 }, { timeout: "soon" }, { after: "1s" }])(
  "gracefulStop: %j is refused",
  (gracefulStop) => {
    expect(() => designWith("", { gracefulStop } as never)).toThrow(/'gracefulStop' must be true, false, or/);
  },
);

test("only an adapter that asks for stops gets them, and its other plans stay the same", () => {
  const [without = [], asked = []] = [false, true].map((gracefulStop) => {
    const scenario = fitToDesign(scenarios.get("register"), checkedTopology("store", designWith("", { gracefulStop })));
    return Array.from({ length: 20 }, (_, seed) => JSON.stringify(parsePlan(drawPlan(scenario, "store", seed))));
  });
  const changed = asked.filter((plan, seed) => plan !== without[seed]);
  expect(changed).not.toEqual([]);
  expect([...without, ...asked].filter((plan) => plan.includes("graceful-stop"))).toEqual(changed);
});

test("a hunt finds a shutdown that saves the data in a form which the next start cannot read", async () => {
  const compacts = 'fs.writeFileSync("/data/log", [...data].join("\\n")); process.exit();';
  const options = { faultModel: tolerates("kill"), failedSync: "stays-dirty" } as const;
  const design = checkedTopology("store", designWith(compacts, options));
  const { findings } = await huntDesign({
    design,
    word: "store",
    seed: 1,
    cases: folderWith({}),
    workers: 1,
    search: { runs: 50, seconds: Infinity },
    shrinking: { runs: 40, seconds: Infinity },
    run: runOnThisThread(design),
  });
  const { plan, story } = findings[0]!;
  expect(plan.faults.map((each) => each.fault)).toEqual([STOP.fault]);
  expect(JSON.stringify(storyJson(story, "en"))).toMatch(saying("event-graceful-stop-begins"));
  expect(JSON.stringify(storyJson(story, "zh-CN"))).toContain("开始优雅停机");
  const killed = plan.faults.map((each) => ({ ...each, fault: { kind: "kill" } as const }));
  expect((await runOnThisThread(design)({ ...plan, faults: killed })).verdict).toBe("holds");
});
