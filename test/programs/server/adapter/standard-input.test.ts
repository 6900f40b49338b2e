// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { listUntested } from "../../../../explain/summarize-tested.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { queueWorkload } from "../../../../library/workloads/index.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { serverDesign, type ServerClient, type ServerOptions } from "../../../../programs/server/index.ts";
import type { PlannedFault } from "../../../../runs/faults/fault.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import type { ClientPlan, PlannedOperation } from "../../../../runs/plans/plan.ts";
import { fitToWorkload } from "../../../../runs/workloads/fit-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { saying } from "../../../support/saying.ts";
import { fault, run } from "../../node/hosted/support.ts";
import { folderWith } from "../../node/support/programs.ts";

const AS_JSON = "console.log(JSON.stringify({ ok: true, value: data.get(key) }))";
const WITH_ID = "console.log(JSON.stringify({ id, ok: true, value: data.get(key) }))";
/** A reply has two lines, of which the first is blank for a missing key. */
const AS_TEXT = 'console.log(data.get(key) ?? ""); await sleep(1); console.log("done")';

/** Returns a store that prints a banner, and then reads its operations. The first operation on "slow" takes 90 s. */
function librarySource({ reply = AS_JSON, save = "fs.fsyncSync(log)", atEnd = "" } = {}): string {
  return `
    const fs = require("node:fs"), log = fs.openSync("/data/log", "a+"), data = new Map();
    const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
    fs.fsyncSync(fs.openSync("/data"));
    for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { data.set(...JSON.parse(line)); } catch {}
    const input = require("node:readline").createInterface({ input: process.stdin });
    let slow = 1;
    console.log("banner");
    input.on("line", async (line) => {
      const { id, operation: { op, key, value } } = JSON.parse(line);
      if (key === "slow" && slow-- > 0) await sleep(90_000);
      if (op === "write") { fs.writeFileSync(log, "\\n" + JSON.stringify([key, value])); ${save}; data.set(key, value); }
      ${reply};
    });
    input.on("close", () => { ${atEnd} });`;
}

function designWith(source: string, options: Partial<ServerOptions> = {}) {
  return serverDesign(join(folderWith({ "library.cjs": source }), "library.cjs"), { port: "stdin", ...options });
}

async function ask(operation: object, { connect }: ServerClient) {
  const shell = await connect();
  await shell.write(`${JSON.stringify({ operation })}\n`);
  const value = await shell.readLine();
  return (await shell.readLine()) === "done" ? ({ ok: true, value: value || null } as const) : undefined;
}

const METHODS = { read: ask, write: ask };
const write = (key: string): PlannedOperation => ({ op: "write", key, value: key, bytes: 8 });
const read = (key: string): PlannedOperation => ({ op: "read", key });

/** Times are milliseconds. The client gives up after a second. */
function clientWith(name: string, steps: Record<number, PlannedOperation>): ClientPlan {
  const timed = Object.entries(steps).map(([at, operation]) => ({ wait: 0, at: Number(at) * MILLISECOND, operation }));
  return { name, workload: "register", patience: SECOND, steps: timed };
}

async function runClients(design: ReturnType<typeof designWith>, clients: ClientPlan[], faults: PlannedFault[] = []) {
  const changes = { clients, healing: { after: 200 * SECOND, core: 0 }, limit: 400 * SECOND };
  const result = await run(design, faults, 1, undefined, changes);
  return { ...result, outcomes: result.operations.flatMap(({ by, outcome }) => (by === "client" ? outcome : [])) };
}

const BOTH_WAYS = [
  ["lines of JSON", AS_JSON, {}],
  ["methods", AS_TEXT, METHODS],
] as const;

test.each(BOTH_WAYS)(
  "with %s, one node keeps its data, and each start's banner is its log",
  async (_, reply, methods) => {
    const design = designWith(librarySource({ reply }), methods);
    const faults = [fault(100, 1, { kind: "power-loss" })];
    const result = await run(design, faults);
    expect(result).toMatchObject({ verdict: "holds", log: ["banner", "banner"] });
    expect(result.writes.map(({ outcome }) => outcome)).toEqual(["ok", "ok", "ok"]);
    expect((await run(design, faults)).fingerprint).toBe(result.fingerprint);
    expect((await run(designWith(librarySource({ reply, save: "" }), methods), faults)).kinds).toContain("lost-write");
  },
);

test("a partition is not called untested for a single node, which has no network", async () => {
  const listGaps = async (nodes: number) => {
    const { tested } = await run(designWith(librarySource(), { nodes }), []);
    return listUntested({ seeds: 1, faults: [], tested }, "en").join();
  };
  expect(await listGaps(1)).not.toMatch(saying("untested-partition"));
  expect(await listGaps(2)).toMatch(saying("untested-partition"));
});

test.each(BOTH_WAYS)("with %s, a late reply holds up other clients, and none gets it", async (_, reply, methods) => {
  const clients = [
    clientWith("a", { 10: write("k"), 100: read("slow") }),
    clientWith("b", { 200: read("k"), 95_000: read("k"), 95_100: read("missing") }),
  ];
  const { outcomes, kinds } = await runClients(designWith(librarySource({ reply }), methods), clients);
  expect(outcomes.map((outcome) => outcome === "ok")).toEqual([true, false, false, true, true]);
  expect(kinds).toEqual([]);
});

test("a program that repeats the ids serves one client while another waits, and must repeat all", async () => {
  const clients = [clientWith("a", { 100: read("slow") }), clientWith("b", { 200: write("k"), 300: read("k") })];
  const result = await runClients(designWith(librarySource({ reply: WITH_ID })), clients);
  expect(result.kinds).toEqual([]);
  expect(result.outcomes.slice(1)).toEqual(["ok", "ok"]);
  const reply = `if (key === "k") ${AS_JSON}; else ${WITH_ID}`;
  expect((await runClients(designWith(librarySource({ reply })), clients)).failure?.message).toMatchSnapshot();
});

test("a printed error leaves the outcome of a change open", async () => {
  const reply = `if (key === "k2" && op === "write") console.log('{"error":"full"}'); else ${AS_JSON}`;
  const { verdict, writes } = await run(designWith(librarySource({ reply })));
  expect([verdict, ...writes.map(({ outcome }) => outcome)]).toEqual(["holds", "ok", "info", "ok"]);
});

test.each(BOTH_WAYS)("with %s, a graceful stop ends the input after the open call", async (_, reply, methods) => {
  const source = librarySource({ reply: `await sleep(20); ${reply}`, atEnd: 'console.log("bye")' });
  const stop = fault(105, 1, { kind: "graceful-stop" });
  const design = designWith(source, { ...methods, gracefulStop: true });
  const result = await runClients(design, [clientWith("a", { 100: write("k"), 500: read("k") })], [stop]);
  expect(result).toMatchObject({ verdict: "holds", outcomes: ["ok", "ok"], log: ["banner", "bye", "banner"] });
  expect(result.events).toContainEqual({ kind: "program-exited", status: 0 });
});

test("a graceful stop sends the signal that the adapter names, and a crash after the input is a finding", async () => {
  const source = librarySource({ atEnd: 'throw new Error("closed twice")' });
  const stop = [fault(100, 1, { kind: "graceful-stop" })];
  const signalled = await run(designWith(source, { gracefulStop: { signal: "SIGTERM" } }), stop);
  expect(signalled.verdict).toBe("holds");
  expect(signalled.events).toContainEqual({ kind: "program-exited", signal: "SIGTERM", status: 143 });
  expect((await run(designWith(source, { gracefulStop: true }), stop)).kinds).toContain("node-crashed");
});

test("an upgrade finds a new build that cannot read the old one's data", async () => {
  const upgradeFrom = join(folderWith({ "old.cjs": librarySource() }), "old.cjs");
  const upgradeTo = (source: string) =>
    run(designWith(source, { upgradeFrom, gracefulStop: true }), [fault(100, 1, { kind: "upgrade" })], 1, undefined, {
      cluster: { replicas: 1, engine: {}, build: "old" },
    });
  expect((await upgradeTo(librarySource())).verdict).toBe("holds");
  expect((await upgradeTo(librarySource().replace("/data/log", "/data/log2"))).kinds).toContain("lost-write");
});

test("a program reads the operations of a workload, and sees the adapter's files", async () => {
  const source = `
    const waiting = JSON.parse(require("node:fs").readFileSync("/etc/queues.json", "utf8"));
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { op, key, value } = JSON.parse(line).operation, queue = (waiting[key] ??= []);
      if (op === "enqueue") queue.push(value);
      if (op === "ack") waiting[key] = queue.filter((each) => each !== value);
      const next = op === "receive" && queue.length > 0 ? { value: queue[0], receipt: 1 } : null;
      console.log(JSON.stringify({ ok: true, value: next }));
    });`;
  const design = serverDesign(join(folderWith({ "queue.cjs": source }), "queue.cjs"), {
    port: "stdin",
    disk: "none",
    workload: queueWorkload({ redelivery: MILLISECOND }),
    files: { "/etc/queues.json": "{}" },
  });
  const scenario = fitToWorkload(scenarios.get("register"), checkedTopology("store", design));
  const clients = drawPlan(scenario, "store", 1).clients.slice(0, 1);
  const { failure, findings, operations } = await run(design, [], 1, undefined, { clients });
  expect([failure, findings]).toEqual([undefined, []]);
  const succeeded = operations.flatMap(({ f, outcome }) => (outcome === "ok" ? f : []));
  expect(new Set(succeeded)).toEqual(new Set(["enqueue", "receive", "ack"]));
});

const sendOnly: ServerOptions["write"] = async (operation, { connect }) => {
  await (await connect()).write(`${JSON.stringify({ operation })}\n`);
  return { ok: true };
};

test.each<[string, string, Partial<ServerOptions>]>([
  ["never reads", "setInterval(() => {}, 1000)", {}],
  ["never answers", librarySource({ reply: "" }), {}],
  ["prints no newline", librarySource({ reply: 'process.stdout.write("done")' }), METHODS],
  ["logs on standard output", librarySource({ reply: `console.log("saved"); ${AS_JSON}` }), {}],
  ["prints a wrong value", librarySource({ reply: `console.log('{"ok":true,"value":"x"}')` }), {}],
  ["prints more than a method reads", librarySource({ reply: 'console.log("\\ndone\\nmore")' }), METHODS],
  ["has a method that reads no reply", librarySource({ reply: AS_TEXT }), { ...METHODS, write: sendOnly }],
])("a program that %s gets no verdict, and a remedy", async (_, source, options) => {
  const { failure, findings } = await run(designWith(source, options));
  expect(findings).toEqual([]);
  expect(failure?.message).toMatchSnapshot();
});

test("options that contradict each other are refused", () => {
  const refusals = [
    { clientProgram: "client.py" },
    { port: 80, clientProgram: "client.mjs", operations: ["read", "write"] },
    { ...METHODS, operations: ["read", "write", "scan"] },
    { operations: ["read"] },
    { port: "stdio" },
  ].map((options) => {
    try {
      return designWith("", options as Partial<ServerOptions>);
    } catch (error) {
      return String(error);
    }
  });
  expect(refusals).toMatchSnapshot();
});
