// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../hunt/plan-runner.ts";
import { huntSchedule } from "../../../hunt/schedule.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import { serverDesign, type ServerOptions } from "../../../programs/server/index.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../../runs/run.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { profileApplication } from "../../../scenarios/profile/application-profile.ts";
import {
  listInterleavingItems,
  listKillItems,
  listLostReplyItems,
} from "../../../scenarios/checklist/application-items.ts";
import { ItemPlan } from "../../../scenarios/checklist/item-plan.ts";
import type { Item } from "../../../scenarios/checklist/item.ts";
import { NamedStream } from "../../../sim/random.ts";
import { defineWorkload } from "../../../library/workloads/index.ts";
import { checklistScenarioOf, listChecklist, type ChecklistItem } from "../../../scenarios/checklist/checklist.ts";
import { completeScenario } from "../../../scenarios/definition/complete-scenario.ts";
import { defineScenario } from "../../../scenarios/definition/define-scenario.ts";
import { profileDesign } from "../../../scenarios/profile/design-profile.ts";
import { faultFreePlan } from "../../../scenarios/profile/profile-plan.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { folderWith } from "../../programs/node/support/programs.ts";

/** Has numbers, which `add` changes once for each id, and locks with a lease of two seconds. */
const DATABASE = `
  const fs = require("node:fs"), log = fs.openSync("/data/log", "a+"), numbers = new Map(), ids = new Set(), leases = new Map(), jobs = [];
  fs.fsyncSync(fs.openSync("/data"));
  const apply = ([key, number, id]) => { numbers.set(key, number); ids.add(id); };
  for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { apply(JSON.parse(line)); } catch {}
  fs.fsyncSync(log);
  const save = (...record) => { fs.writeFileSync(log, "\\n" + JSON.stringify(record)); fs.fsyncSync(log); apply(record); };
  const commands = {
    get: (key) => numbers.get(key) ?? 0,
    set: (key, number) => save(key, Number(number)),
    add: (key, delta, id) => (id && ids.has(id)) || save(key, commands.get(key) + Number(delta), id),
    lock: (key) => !(leases.get(key) > Date.now()) && Boolean(leases.set(key, Date.now() + 2000)),
    unlock: (key) => leases.delete(key),
    push: (key) => jobs.push(key),
    pop: () => jobs.pop(),
  };
  require("node:http").createServer((request, response) => {
    const [, name, ...given] = request.url.split("/");
    response.end(JSON.stringify(commands[name](...given) ?? null));
  }).listen(80);`;

const ASK = `
  const ask = (...words) => new Promise((resolve, reject) => {
    const request = require("node:http").get("http://db/" + words.join("/"), { timeout, agent: false }, (reply) =>
      resolve(require("node:stream/consumers").json(reply)));
    request.on("error", reject).on("timeout", () => request.destroy(new Error("timeout")));
  });
  const sleep = (time) => new Promise((resolve) => setTimeout(resolve, time));`;

/** The bodies of `increment(key, delta, id)`. */
const INCREMENTS = {
  correct: `await ask("add", key, delta, id).catch(() => ask("add", key, delta, id));`,
  "read-modify-write": `await ask("set", key, (await ask("get", key)) + delta);`,
  "blind retry": `await ask("add", key, delta).catch(() => ask("add", key, delta));`,
  "trusted lease": `
    timeout = 60_000;
    while (!(await ask("lock", key))) await sleep(500);
    await ask("set", key, (await ask("get", key)) + delta);
    await ask("unlock", key);`,
  "two steps": `await ask("add", key, 100); await ask("add", key, delta - 100);`,
  "leaking pool": `
    if ((globalThis.borrowed = (globalThis.borrowed ?? 0) + 1) > 10) throw new Error("the pool is empty");
    await ask("add", key, delta, id);
    borrowed--;`,
  "with a job": `await ask("add", key, delta, id); await ask("push", key);`,
};
type Increment = keyof typeof INCREMENTS;

const createApplication = (increment: Increment) => `
  let timeout = 1000; ${ASK}
  async function increment(key, delta, id) { ${INCREMENTS[increment]} }
  require("node:http").createServer((request, response) => {
    const [, key, delta, id] = request.url.split("/");
    require("node:fs").appendFileSync("/data/access.log", request.url);
    (delta === undefined ? ask("get", key) : increment(key, Number(delta), id))
      .then((value) => response.end(String(value)), () => response.writeHead(500).end());
  }).listen(80);`;

const WORKER = `
  let timeout = 1000; ${ASK}
  const work = async () => { if (await ask("pop")) for (const step of ["lock", "unlock"]) await ask(step, "job"); };
  setInterval(() => work().catch(() => {}), 1000);`;

const createClient = (increment: Increment) => `
  let timeout = 1000; ${ASK}
  async function increment(key, delta, id) { ${INCREMENTS[increment]} }
  require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
    const { id, operation: { key, delta } } = JSON.parse(line);
    (delta === undefined ? ask("get", key) : increment(key, delta, id))
      .then((value) => ({ ok: true, value }), (error) => ({ error: error.message }))
      .then((result) => console.log(JSON.stringify(result)));
  });`;

function createShop(increment: Increment, applications = ["app"], databases = ["db"]): Topology {
  const folder = folderWith({ "app.cjs": createApplication(increment), "db/db.cjs": DATABASE, "worker.cjs": WORKER });
  const database = { program: join(folder, "db/db.cjs"), options: { port: 80 } };
  const options: ServerOptions = {
    nodes: applications,
    ...(applications.includes("worker") && { clients: ["app"], programs: { worker: join(folder, "worker.cjs") } }),
    databases: Object.fromEntries(databases.map((node) => [node, database])),
    port: 80,
    increment: async ({ key, delta }, { http, callId }) =>
      (await http("POST", `/${key}/${delta}/${callId}`)).status === 200 ? { ok: true } : undefined,
    async "read-counter"({ key }, { http }) {
      const { status, text } = await http("GET", `/${key}`);
      return status === 200 ? { ok: true, value: Number(text) } : undefined;
    },
  };
  return checkedTopology("shop", serverDesign(join(folder, "app.cjs"), options));
}

const planOf = ({ scenario, seed }: ChecklistItem) => drawPlan(scenario, "shop", seed);

let correct: ReturnType<typeof profileDesign> | undefined;

async function profileCorrectShop() {
  const design = createShop("correct", ["app1", "app2"]);
  const profile = await (correct ??= profileDesign(design, thisThread));
  return { design, profile, items: listChecklist(design, profile, 1) };
}

/** All shops have the same database, so only their applications need a profile of their own. */
async function profileShop(design: Topology) {
  const application = await profileApplication(design, (parts, observers) =>
    runPlanOn(design, { ...faultFreePlan(design), ...parts }, { ...thisThread, ...observers, runsOnce: true }),
  );
  const items = listChecklist(design, { ...(await profileCorrectShop()).profile, application }, 1);
  const runFirst = (wanted: string) => runQuickly(design, planOf(items.find(({ kind }) => kind === wanted)));
  return { application, items, runFirst };
}

const OF_APPLICATION = [
  "check-interleaving",
  "check-lost-reply",
  "check-late-reply",
  "check-paused-application",
  "check-killed-application",
];

test("applications that write a log file are no replicas of their database", async () => {
  const { design, profile, items } = await profileCorrectShop();
  expect(profile.application).toMatchObject({ applications: ["app1", "app2"], replicas: 1 });
  const kinds = [...new Set(items.map(({ kind }) => kind))];
  expect(kinds.toSorted()).toEqual([...OF_APPLICATION, "check-contention"].toSorted());
  const tried = huntSchedule(design, profile).tried.map(({ name }) => name);
  for (const name of ["competing-operations", "storage-faults"]) expect(tried).not.toContain(name);
});

test("the items of the storage know only the files of the database, and inject faults only there", async () => {
  const { design, profile } = await profileCorrectShop();
  expect(JSON.stringify([profile.storage, profile.phases])).not.toContain(".log");
  const scenario = fitToDesign(checklistScenarioOf("check-write", design, profile), design);
  const { verdict, faults } = await runQuickly(design, drawPlan(scenario, "shop", 0));
  expect(verdict).toBe("holds");
  expect(new Set(faults.flatMap(({ injection }) => injection?.hosts))).toEqual(new Set(["db"]));
});

test("a correct application passes its items, which are ordinary plans, and every fault is injected", async () => {
  const { design, items } = await profileCorrectShop();
  for (const item of items.filter(({ kind }) => OF_APPLICATION.includes(kind))) {
    const { verdict, faults } = await runQuickly(design, parsePlan(JSON.parse(JSON.stringify(planOf(item)))));
    const fates = [...new Set(faults.map(({ fate }) => fate))];
    expect({ kind: item.kind, verdict, fates }).toEqual({ kind: item.kind, verdict: "holds", fates: ["fired"] });
  }
});

test("a built-in scenario asks for another machine than the database's, and a user's scenario keeps its replica", async () => {
  const design = createShop("correct");
  const drawFitted = (scenario: Scenario) => drawPlan(fitToDesign(scenario, design), "shop", 1);
  const [fault, on] = [{ kind: "pause" }, { role: "replica", choice: 0 }] as const;
  const plan = { ...faultFreePlan(design), faults: [{ at: 0, lasts: 1_000, duringWrite: false, on, fault }] };
  const builtIn = drawFitted(defineScenario({ name: "paused", summary: "", expectations: [], plan: () => plan }));
  const own = drawFitted(completeScenario({ plan: { clients: plan.clients, faults: plan.faults } }));
  const injectWith = async (drawn: Plan) => (await runQuickly(design, parsePlan(drawn))).faults[0].injection?.hosts;
  expect([await injectWith(builtIn), await injectWith(own)]).toEqual([["app"], ["db"]]);
});

test("a database with replicas gets the items of a cluster, whose faults spare the application", async () => {
  const { application, runFirst } = await profileShop(createShop("correct", ["app"], ["db", "db2"]));
  expect(application).toMatchObject({ applications: ["app"], replicas: 2 });
  const { faults } = await runFirst("check-lagging-replica");
  expect(faults.map(({ injection }) => injection?.hosts.join())).toEqual([
    expect.stringMatching(/^db2?$/),
    expect.stringMatching(/^db2?$/),
  ]);
});

test.each<[Increment, number, string]>([
  ["read-modify-write", 2, "check-interleaving"],
  ["blind retry", 1, "check-lost-reply"],
  ["blind retry", 1, "check-late-reply"],
  ["two steps", 2, "check-killed-application"],
  ["trusted lease", 4, "check-paused-application"],
])("the mistake '%s', with %i requests, fails the first item of %s", async (increment, requests, wanted) => {
  const { application, runFirst } = await profileShop(createShop(increment, ["app1", "app2"]));
  expect(application?.changes[0]).toEqual({ op: "increment", isPrepared: false, requests });
  expect((await runFirst(wanted)).verdict).toBe("violated");
});

test("a connection that leaks at each failed request empties the pool in the second item for lost replies", async () => {
  const design = createShop("leaking pool");
  const items = (await profileShop(design)).items.filter(({ kind }) => kind === "check-lost-reply");
  const verdicts = [];
  for (const item of items.slice(0, 2)) verdicts.push((await runQuickly(design, planOf(item))).verdict);
  expect(verdicts).toEqual(["holds", "violated"]);
});

test.each([
  ["check-killed-application", "kill"],
  ["check-paused-application", "pause"],
])("%s hits a worker with a program of its own at each request for a job", async (wanted, fault) => {
  const design = createShop("with a job", ["app", "worker"]);
  const { application, items } = await profileShop(design);
  expect(application?.jobs).toMatchObject([{ change: { op: "increment" }, requests: 3, surplus: 2 }]);
  const plans = items.filter(({ kind, stage }) => kind === wanted && stage === "opening").map(planOf);
  const { faults } = await runQuickly(
    design,
    plans.find((plan) => plan.faults[0].trigger?.there === true),
  );
  expect(faults.map(({ planned, injection }) => [planned.fault.kind, planned.trigger?.nth, injection?.hosts])).toEqual(
    [3, 4, 5].map((nth) => [fault, nth, ["worker"]]),
  );
});

test("the first items try every route, the kills only once, and the later items try each other request once", async () => {
  const { design, profile } = await profileCorrectShop();
  const changes = [
    ...[5, 3, 2, 4, 1].map((requests, place) => ({ op: `route${place}`, isPrepared: false, requests })),
    { op: "route0", isPrepared: true, requests: 4 },
    { op: "route1", isPrepared: true, requests: 3 },
  ];
  const operations = Object.fromEntries(changes.map(({ op }) => [op, {}]));
  const subject = {
    ...profile,
    application: { ...profile.application, changes },
    design: { ...design, workload: defineWorkload({ operations, check: () => [] }) },
  };
  const listPlaces = (items: readonly Item[]) =>
    items.map((item) => {
      const builder = new ItemPlan(subject.design, subject, new NamedStream("course"));
      item.plan(builder);
      return builder
        .finish()
        .faults.map(({ fault, trigger }) => ("reply" in fault ? fault.reply : trigger).nth)
        .join("");
    });
  expect(listPlaces(listInterleavingItems(subject))).toEqual(["5432132121432114321", "321"]);
  expect(listPlaces(listLostReplyItems(subject))[0]).toBe("5432132121432114321");
  expect(listPlaces(listKillItems(subject))).toEqual(["421313", "5321", "31", "2", "421", "421", "321"]);
});

test("a fault of a reply names the message that it has affected, so that a story can show it", async () => {
  const { runFirst } = await profileShop(createShop("correct"));
  const { faults } = await runFirst("check-lost-reply");
  expect(faults[0].injection?.messages).toMatchObject([{ only: { from: "db", to: "app", lost: true } }]);
});

test("a run is decided although the kill of the only application leaves each competing change unknown", async () => {
  const { runFirst } = await profileShop(createShop("correct"));
  expect((await runFirst("check-killed-application")).data.state).toBe("safe");
});

test("a client program is the application, and gets a fault after each of its requests, the last one first", async () => {
  const folder = folderWith({ "client.cjs": createClient("trusted lease"), "db.cjs": DATABASE });
  const clientProgram = { program: join(folder, "client.cjs"), operations: ["increment", "read-counter"] } as const;
  const options = { nodes: ["db"], port: 80, clientProgram };
  const { runFirst } = await profileShop(checkedTopology("shop", serverDesign(join(folder, "db.cjs"), options)));
  const killed = await runFirst("check-killed-application");
  expect(killed.verdict).toBe("holds");
  expect(killed.faults.map(({ planned, fate, injection }) => [planned.trigger?.nth, fate, injection?.hosts])).toEqual(
    [4, 3, 2, 1].map((nth) => [nth, "fired", ["writer"]]),
  );
  expect((await runFirst("check-paused-application")).verdict).toBe("violated");
});
