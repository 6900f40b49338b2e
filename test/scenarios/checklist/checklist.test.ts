// @module-tag slow
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { AdapterMethod, Operator } from "../../../programs/server/adapter/adapter.ts";
import { keysOfSteps } from "../../../runs/clients/verifier-operations.ts";
import { compareNeeds, NEEDS } from "../../../runs/faults/needs.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { PlanError } from "../../../runs/plans/plan-error.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { topologies } from "../../../topologies/families.ts";
import { listChecklist, type ChecklistItem } from "../../../scenarios/checklist/checklist.ts";
import { profileDesign, type DesignProfile } from "../../../scenarios/profile/design-profile.ts";
import { fitToProfile } from "../../../scenarios/fitted.ts";
import { COMMON_FAULTS, tolerates } from "../../../topologies/definition/fault-model.ts";
import { ADAPTER_CHECK_KEYS } from "../../../topologies/definition/real-program.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { designOf } from "../../programs/node/hosted/support.ts";
import { THOROUGH } from "../../support/thorough.ts";

/** A log with checksums, which is rewritten at each start, after 12 writes, and at a stop. It is correct without a flaw. */
const sourceWith = (flaw: string) => `
  const fs = require("node:fs"), { createHash } = require("node:crypto"), { promisify } = require("node:util");
  const flaw = ${JSON.stringify(flaw)}, data = new Map();
  const sum = (text) => createHash("md5").update(text).digest("hex").slice(0, 8);
  const encode = (pair) => sum(JSON.stringify(pair)) + JSON.stringify(pair) + "\\n";
  const apply = (key, value) => (value === null ? data.delete(key) : data.set(key, value));
  let log, appended = 0, queue = Promise.resolve();
  function rewrite(reason) {
    if (flaw === "empty" && reason === "compaction" && data.size === 0) throw new Error("no first key");
    const path = flaw === reason + " in place" ? "/data/log" : "/data/new";
    log = fs.openSync(path, "w");
    fs.writeFileSync(log, [...data].slice(0, flaw === "2,048 keys" ? 2048 : undefined).map(encode).join(""));
    if (flaw !== reason + " unsynced") fs.fsyncSync(log);
    fs.renameSync(path, "/data/log");
    if (flaw !== reason + " without folder") fs.fsyncSync(fs.openSync("/data", "r"));
    appended = 0;
  }
  let text = "";
  try { text = fs.readFileSync("/data/log", "utf8"); } catch (error) { if (error.code !== "ENOENT" && flaw !== "unreadable log") throw error; }
  for (const line of text.split("\\n")) {
    if (sum(line.slice(8)) !== line.slice(0, 8) || (flaw === "16 bits" && line.length > 65535)) break;
    apply(...JSON.parse(line.slice(8)));
  }
  rewrite("recovery");
  async function commit(key, value) {
    if (flaw === "visible early") data.set(key, value);
    try {
      (flaw === "short write" ? fs.writeSync : fs.writeFileSync)(log, encode([key, value]));
    } catch (error) {
      if (flaw === "full disk" && error.code === "ENOSPC") return 500;
      throw error;
    }
    await promisify(fs.fsync)(log).catch((error) => { if (flaw !== "failed sync") throw error; });
    apply(key, value);
    if (++appended >= Math.max(12, data.size / 4)) rewrite("compaction");
    return 200;
  }
  const inTurn = (work) => (queue = queue.then(work).catch(() => process.exit(1)));
  process.on("SIGTERM", () => inTurn(() => { rewrite("stop"); process.exit(0); }));
  setInterval(() => inTurn(() => rewrite("timer")), 1_800_000);
  require("node:http").createServer(async (request, response) => {
    const key = request.url;
    if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
    if (request.method === "POST") return inTurn(() => rewrite("action")).then(() => response.end());
    let value = request.method === "DELETE" ? null : "";
    try { for await (const chunk of request) value += chunk; } catch { return; }
    response.writeHead(value?.length > 100_000 ? 413 : await inTurn(() => commit(key, value))).end();
  }).listen(80);`;

const createStore = (flaw = "", options = {}) =>
  checkedTopology("store", designOf(sourceWith(flaw), { gracefulStop: true, ...options }));

let profiled: ReturnType<typeof profileDesign> | undefined;
const profileCorrectStore = () => (profiled ??= profileDesign(createStore(), thisThread));

const planOf = ({ scenario, seed }: Pick<ChecklistItem, "scenario" | "seed">) => drawPlan(scenario, "store", seed);

test("the profile tells the calls of a write from those of a compaction, a stop and a slow timer", async () => {
  const phases = (await profileCorrectStore()).phases?.phases ?? [];
  const changes = phases.map(({ kind, points }) => [
    kind,
    points.filter(({ isChange, isRepeat }) => isChange && !isRepeat).map((point) => point.kind.call),
  ]);
  const rewrite = ["open", "pwrite", "fsync", "rename", "fsync"];
  expect(Object.fromEntries(changes)).toEqual({
    "first-start": ["fsync", "rename", "fsync", "pwrite", "fsync"],
    write: ["pwrite", "fsync"],
    compaction: rewrite,
    recovery: rewrite,
    stop: rewrite,
    timer: rewrite,
  });
});

test("one item of every cheap kind comes first, and the first seed chooses the order and the details of the others", async () => {
  const [design, profile] = [createStore(), await profileCorrectStore()];
  const [one, other] = [1, 2].map((seed) => listChecklist(design, profile, seed));
  const kinds = new Set(one.map(({ kind }) => kind).filter((kind) => kind !== "check-many-keys"));
  // The declared stop comes before them all.
  expect(new Set(one.slice(1, 1 + kinds.size).map(({ kind }) => kind))).toEqual(kinds);
  expect(other).toHaveLength(one.length);
  const names = [...one, ...other].map(({ kind, seed }) => `${kind} ${seed}`);
  expect(new Set(names).size).toBe(names.length);
  const aims = [one, other].map((items) =>
    items.map((item) => JSON.stringify(planOf(item).faults.map(({ trigger }) => trigger?.step))),
  );
  expect(aims[1]).not.toEqual(aims[0]);
  expect(aims[1].toSorted()).toEqual(aims[0].toSorted());
});

test("the stop that the adapter asks for comes first, then the items by what a failure needs, and the costly ones last", async () => {
  const [first, ...items] = listChecklist(createStore(), await profileCorrectStore(), 1);
  expect(first.kind).toBe("check-stop");
  const listNeeds = (wanted: string) => items.flatMap(({ stage, needs }) => (stage === wanted ? needs : []));
  for (const stage of ["first-round", "rest"])
    expect(listNeeds(stage)).toEqual(listNeeds(stage).toSorted(compareNeeds));
  expect([...new Set(listNeeds("rest"))]).toEqual(NEEDS.slice(1));
  expect(items.findIndex(({ kind }) => kind === "check-many-keys")).toBeGreaterThan(
    items.findLastIndex(({ stage }) => stage === "rest"),
  );
});

test("only an item whose question needs a power loss has one", async () => {
  for (const item of listChecklist(createStore(), await profileCorrectStore(), 1)) {
    const kinds = planOf(item).faults.map(({ fault }) => fault.kind);
    const needsLoss = ["power-loss", "strict-posix"].includes(item.needs) || kinds.includes("sync-failure");
    expect([item.kind, item.seed, kinds.includes("power-loss")]).toEqual([item.kind, item.seed, needsLoss]);
  }
});

test("a folder that the first start does not sync fails only items about that start", async () => {
  const design = createStore("recovery without folder");
  const items = listChecklist(design, await profileCorrectStore(), 1);
  const write = items.find(({ kind }) => kind === "check-write");
  const plan = planOf(write);
  const untilFirstLoss = { ...plan, faults: plan.faults.slice(0, 1) };
  expect((await runQuickly(design, untilFirstLoss)).verdict).toBe("holds");
  const late = items.filter(({ kind, needs }) => kind === "check-first-start" && needs === "strict-posix");
  const unsynced = late.map(planOf).find(({ disks }) => disks.syncsFirstStart === false);
  expect((await runQuickly(design, unsynced)).verdict).toBe("violated");
});

test("an item is an ordinary plan, which its scenario and its seed give again", async () => {
  const [design, profile] = [createStore(), await profileCorrectStore()];
  for (const item of listChecklist(design, profile, 7)) {
    const text = JSON.stringify(planOf(item));
    const scenario = fitToProfile(scenarios.get(item.kind), design, profile);
    expect(JSON.stringify(planOf({ scenario, seed: item.seed }))).toBe(text);
    expect(parsePlan(JSON.parse(text)).scenario).toBe(item.kind);
  }
});

test("items have no crash that the design does not tolerate, and a model has no items", async () => {
  const design = createStore("", { faultModel: tolerates("kill") });
  const plans = listChecklist(design, await profileCorrectStore(), 1).map(planOf);
  expect(new Set(plans.flatMap(({ faults }) => faults.map(({ fault }) => fault.kind)))).toEqual(
    new Set(["kill", "graceful-stop", "disk-error", "disk-full", "sync-failure"]),
  );
  const model = topologies.get("single");
  const profile = await profileDesign(model, thisThread);
  expect(listChecklist(model, profile, 1)).toEqual([]);
  expect(() => planOf({ scenario: fitToProfile(scenarios.get("check-write"), model, profile), seed: 1 })).toThrow(
    PlanError,
  );
});

test("an adapter that shortens its values gets no items for sizes, because those would pass without testing any", async () => {
  const items = listChecklist(createStore("", { shortValues: true }), await profileCorrectStore(), 1);
  expect(items.filter(({ kind }) => kind === "check-large-values")).toEqual([]);
  expect(planOf(items.find(({ kind }) => kind === "check-full-disk")).faults[0].fault).toMatchObject({
    code: "ENOSPC",
  });
});

test("a correct store passes, although it refuses the largest values, and every fault hits", async () => {
  const design = createStore();
  const all = listChecklist(design, await profileCorrectStore(), 1);
  const items = THOROUGH ? all : all.filter(({ kind }, place) => kind !== "check-many-keys" && place % 4 === 0);
  for (const item of items) {
    const { verdict, faults } = await runQuickly(design, planOf(item));
    const missed = faults.filter(({ fate }) => fate !== "fired").map(({ planned }) => planned);
    expect({ kind: item.kind, seed: item.seed, verdict, missed }).toMatchObject({ verdict: "holds", missed: [] });
  }
});

test.each([
  ["compaction without folder", "check-compaction"],
  ["compaction unsynced", "check-compaction"],
  ["recovery unsynced", "check-recovery"],
  ["stop unsynced", "check-stop"],
  ["timer unsynced", "check-timers"],
  ["visible early", "check-stalled-sync"],
  ["failed sync", "check-failed-sync"],
  ["full disk", "check-full-disk"],
  ["short write", "check-short-write"],
  ["unreadable log", "check-io-error"],
  ["16 bits", "check-large-values"],
  ...(THOROUGH ? [["2,048 keys", "check-many-keys"]] : []),
])("the flaw '%s' fails an item of %s", async (flaw, wanted) => {
  expect(await findFirstViolation(createStore(flaw), await profileCorrectStore(), wanted)).toBeDefined();
});

test("a fault that the adapter adds is injected in the first run", async () => {
  const design = createStore("", { faultModel: tolerates(...COMMON_FAULTS, "bit-rot", "disk-full", "suspend") });
  const items = listChecklist(design, await profileCorrectStore(), 1).slice(0, 2);
  const reports = [await runQuickly(design, planOf(items[0])), await runQuickly(design, planOf(items[1]))];
  const injected = reports.flatMap(({ faults }) => faults.filter(({ injection }) => injection !== undefined));
  expect(injected.map(({ planned }) => planned.fault.kind)).toEqual(
    expect.arrayContaining(["bit-rot", "disk-full", "suspend"]),
  );
});

test("an action is interrupted at its disk calls, and fails only if it rewrites the log in place", async () => {
  const compact = async (node: string, { ask }: Operator) =>
    (await ask(node, ({ http }) => http("POST", "/")))?.status === 200;
  const [correct, flawed] = ["", "action in place"].map((flaw) => createStore(flaw, { actions: { compact } }));
  const kind = "check-interrupted-action";
  const profile = await profileDesign(correct, thisThread);
  const kills = listChecklist(correct, profile, 1).filter(
    (item) => item.kind === kind && item.needs === "kill-or-network",
  );
  const calls = [];
  for (const item of kills) {
    const { verdict, faults } = await runQuickly(correct, planOf(item));
    const kill = faults.find(({ planned }) => planned.trigger !== undefined);
    expect([verdict, kill.fate]).toEqual(["holds", "fired"]);
    calls.push(kill.planned.trigger.step["call"]);
  }
  expect(new Set(calls)).toEqual(new Set(["open", "pwrite", "fsync", "rename"]));
  expect(await findFirstViolation(flawed, await profileDesign(flawed, thisThread), kind)).toBeDefined();
});

const remove: AdapterMethod<"delete"> = async ({ key }, { http }) =>
  (await http("DELETE", `/${key}`)).status === 200 ? { ok: true } : undefined;

test(
  "a compaction of an empty store is tried, although the adapter check has left keys behind",
  { tags: ["long"] },
  async () => {
    const [correct, flawed] = ["", "empty"].map((flaw) => createStore(flaw, { delete: remove }));
    const profile = await profileDesign(correct, thisThread);
    expect(await findFirstViolation(correct, profile, "check-large-values")).toBeUndefined();
    expect(await findFirstViolation(flawed, profile, "check-large-values")).toBeDefined();
  },
);

test("the end of a run reads no key of the adapter check, whose deletion may have failed", async () => {
  const design = createStore("", { delete: remove });
  const items = listChecklist(design, await profileDesign(design, thisThread), 1);
  const clients = items.filter(({ kind }) => kind === "check-large-values").flatMap((item) => planOf(item).clients);
  const [key] = ADAPTER_CHECK_KEYS;
  expect(clients.flatMap(({ steps }) => steps.map(({ operation }) => operation))).toContainEqual({ op: "delete", key });
  expect(keysOfSteps(clients).get("register")).not.toContain(key);
});

test(
  "a compaction that truncates its only file fails an item, although it renames and removes nothing else",
  { tags: ["long"] },
  async () => {
    const design = createStore("compaction in place");
    expect(await findFirstViolation(design, await profileDesign(design, thisThread), "check-compaction")).toBeDefined();
  },
);

async function findFirstViolation(design: Topology, profile: DesignProfile, wanted: string) {
  for (const item of listChecklist(design, profile, 1).filter(({ kind }) => kind === wanted))
    if ((await runQuickly(design, planOf(item))).verdict === "violated") return item;
  return undefined;
}
