// @module-tag slow
import { join } from "node:path";
import { expect, test } from "vitest";
import { RunRecorder } from "../../../../explain/facts/run-recorder.ts";
import { toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { queueWorkload } from "../../../../library/workloads/index.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { CHANGED_KEYS } from "../../../../programs/server/adapter/check-of-changes.ts";
import { CHECK_KEY } from "../../../../programs/server/adapter/adapted-operations.ts";
import { serverDesign, type ClientProgramOptions, type ServerOptions } from "../../../../programs/server/index.ts";
import { CLIENT_SLOTS } from "../../../../programs/server/run-programs.ts";
import type { Fault, PlannedFault } from "../../../../runs/faults/fault.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import type { ClientPlan, PlannedOperation } from "../../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { fitToWorkload } from "../../../../runs/workloads/fit-plan.ts";
import { scenarios } from "../../../../scenarios/catalogue.ts";
import { inject } from "../../../../scenarios/schedules/schedule.ts";
import { RetainedTrace } from "../../../../sim/trace.ts";
import { textOf } from "../../../explain/story/told.ts";
import { saying } from "../../../support/saying.ts";
import { fault, run, storeSource } from "../../node/hosted/support.ts";
import { folderWith } from "../../node/support/programs.ts";

/** Returns a client for the store of `storeSource`. `before` runs first for each operation, and may return its result. */
function clientSource(before = ""): string {
  return `
    const http = require("node:http");
    const print = (line) => console.log(JSON.stringify(line));
    const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));
    const ask = (server, method, key, body) => new Promise((resolve, reject) => {
      http.request("http://" + server + "/" + key, { method, agent: false }, async (reply) => {
        let text = "";
        for await (const chunk of reply) text += chunk;
        resolve(reply.statusCode === 200 ? text : null);
      }).on("error", reject).end(body);
    });
    async function answer({ operation: { op, key, value, ...rest }, server, servers }) {
      ${before};
      print({ note: op + " " + key });
      return { ok: true, value: await ask(server, op === "read" ? "GET" : "PUT", key, value) };
    }
    console.error("started");
    require("node:readline").createInterface({ input: process.stdin }).on("line", async (line) => {
      print(await answer(JSON.parse(line)).catch((error) => ({ error: error.message })));
    });`;
}

function designWith(source: string, client: Partial<ClientProgramOptions> = {}, options: Partial<ServerOptions> = {}) {
  const folder = folderWith({ "store.cjs": storeSource(), "client.cjs": source });
  const clientProgram = { program: join(folder, "client.cjs"), ...client };
  return serverDesign(join(folder, "store.cjs"), { nodes: 1, port: 80, clientProgram, ...options });
}

/** Times are milliseconds. */
function clientWith(steps: Record<number, PlannedOperation>, more: Partial<ClientPlan> = {}): ClientPlan {
  const timed = Object.entries(steps).map(([at, operation]) => ({ wait: 0, at: Number(at) * MILLISECOND, operation }));
  return { name: "client", workload: "register", steps: timed, ...more };
}

function onClient(at: number, lasts: number, what: Fault): PlannedFault {
  return inject(at * MILLISECOND, lasts * MILLISECOND, { role: "client", choice: 0 }, what);
}

async function runWith(design: ReturnType<typeof designWith>, clients?: ClientPlan[], faults: PlannedFault[] = []) {
  const trace = new RetainedTrace();
  const changes = clients && { clients, healing: { after: 100 * SECOND, core: 0 }, limit: 200 * SECOND };
  const result = await run(design, faults, 1, trace, changes);
  const own = result.operations.filter(({ by }) => by === "client");
  const starts = trace.records.flatMap(({ host, data }) => (data["line"] === "started" ? host : []));
  return { ...result, records: trace.records, own, starts, outcomes: own.map(({ outcome }) => outcome) };
}

const CHECK_KEYS = [CHECK_KEY, ...CHANGED_KEYS];
const write = (key: string): PlannedOperation => ({ op: "write", key, value: "v", bytes: 8 });
const read = (key: string): PlannedOperation => ({ op: "read", key });

test("one process serves the adapter check and the first client, another the verifier, and the run repeats", async () => {
  const design = designWith(clientSource());
  const [first, second] = [await runWith(design), await runWith(design)];
  expect(first).toMatchObject({ verdict: "holds", outcomes: ["ok", "ok", "ok", "ok"], starts: ["client", "verifier"] });
  expect(second.fingerprint).toBe(first.fingerprint);
  const notes = first.records.filter(({ host, data }) => host === "client" && data.kind === "client-note");
  expect(notes.slice(-4).map(({ data }) => data["text"])).toEqual(["write k1", "write k2", "write k3", "read k0"]);
  expect(first.events).toContainEqual(expect.objectContaining({ kind: "message-sent", to: "client" }));
});

test("the program gets all servers, and is asked again with another if it prints unavailable", async () => {
  const source = clientSource(`if (server !== servers[1] || servers.length !== 3) return { unavailable: "no leader" }`);
  const { own, verdict } = await runWith(designWith(source, {}, { nodes: 3 }));
  expect([verdict, ...own.map(({ node }) => node)]).toEqual(["holds", "n1", "n1", "n1", "n1"]);
});

test("an error leaves the outcome unknown, and the process goes on", async () => {
  const result = await runWith(designWith(clientSource(`if (value?.startsWith("v2")) throw new Error("no luck")`)));
  expect(result).toMatchObject({ verdict: "holds", starts: ["client", "verifier"] });
  expect(result.writes.map(({ error }) => error)).toEqual([undefined, "client-error", undefined]);
  expect(result.outcomes).toEqual(["ok", "info", "ok", "ok"]);
});

test("an exception that ends the program is no finding, and the next operation starts it again", async () => {
  const source = clientSource(`if (key === "k2" && value) await new Promise(() => setTimeout(() => null.boom))`);
  expect(await runWith(designWith(source))).toMatchObject({
    verdict: "holds",
    outcomes: ["ok", "info", "ok", "ok"],
    starts: ["client", "client", "verifier"],
  });
});

test.each([
  { when: "before its request", code: `throw new TypeError("no such field")` },
  { when: "after the reply", code: `{ await ask(server, "PUT", key, value); throw new TypeError("no such field"); }` },
  { when: "uncaught", code: `await new Promise(() => setTimeout(() => { throw new TypeError("no such field"); }))` },
])("an exception in every change after the adapter check is named, and is no finding: $when", async ({ code }) => {
  const source = clientSource(`if (op === "write" && !${JSON.stringify(CHECK_KEYS)}.includes(key)) ${code}`);
  const { verdict, findings, failure } = await runWith(designWith(source));
  expect([verdict, findings]).toEqual(["failed", []]);
  expect(JSON.stringify(failure)).toMatch(/client program client\.cjs .*no such field/);
});

test.each([
  { how: "an error", save: "response.writeHead(500).end()" },
  { how: "a closed connection", save: "request.socket.destroy()" },
])("a server that answers every change after the adapter check with $how is to blame", async ({ save }) => {
  const isCheckKey = `${JSON.stringify(CHECK_KEYS)}.includes(key.slice(1))`;
  const folder = folderWith({
    "store.cjs": storeSource({ save: `if (${isCheckKey}) answer(); else ${save};` }),
    "client.cjs": clientSource(
      `if (op === "write" && (await ask(server, "PUT", key, value)) === null) throw new Error("500")`,
    ),
  });
  const options = { nodes: 1, port: 80, clientProgram: join(folder, "client.cjs") };
  expect((await runWith(serverDesign(join(folder, "store.cjs"), options))).kinds).toContain("no-recovery");
});

test("a process whose client has given up still sends its write, and then serves again", async () => {
  const design = designWith(clientSource(`if (key === "late" && value) await sleep(8000)`));
  const { own, starts } = await runWith(design, [clientWith({ 0: write("late"), 9000: read("late") })]);
  expect(own).toMatchObject([
    { outcome: "info", error: "timeout" },
    { outcome: "ok", value: own[0]?.value },
  ]);
  expect(starts).toEqual(["client", "verifier"]);
});

test("a process that stays silent much longer is killed, while another serves", async () => {
  const design = designWith(clientSource(`if (key === "late" && value) await sleep(9000)`), { timeout: "1s" });
  const { own, starts } = await runWith(design, [
    clientWith({ 0: write("late"), 2000: write("k"), 10_000: read("late") }),
  ]);
  expect(own).toMatchObject([{ outcome: "info" }, { outcome: "ok" }, { outcome: "ok", value: null }]);
  expect(starts).toEqual(["client", "client", "verifier"]);
});

test("an impatient client does not start a process for each operation", async () => {
  const design = designWith(clientSource(`if (key.startsWith("slow") && value) await sleep(2000)`));
  const steps = Object.fromEntries([0, 1, 2, 3, 4, 5].map((place) => [100 * place, write(`slow${place}`)]));
  const { starts } = await runWith(design, [clientWith(steps, { patience: 50 * MILLISECOND })]);
  expect(starts).toEqual(["client", "client", "verifier"]);
});

test("a process with nothing but errors for a long time is replaced", async () => {
  const source = clientSource(`if (globalThis.isBroken ||= key === "k0" && !!value) throw new Error("closed")`);
  const client = clientWith({ 0: write("k0"), 11_000: write("k1"), 12_000: write("k2") });
  expect((await runWith(designWith(source), [client])).outcomes).toEqual(["info", "info", "ok"]);
});

test("clients that share a machine work at the same time", async () => {
  const design = designWith(clientSource(`if (key.length === 1 && value) await sleep(100)`));
  const clients = ["a", "b"].map((name) => clientWith({ 0: write(name) }, { name, machine: "both" }));
  const { own } = await runWith(design, clients);
  expect(own.map(({ invoked, completed }) => completed - invoked < 150 * MILLISECOND)).toEqual([true, true]);
});

test("many operations at once on one machine all get their turn", async () => {
  const names = Array.from({ length: 50 }, (_, place) => `client${place}`);
  const clients = names.map((name) => clientWith({ 0: read("k") }, { name, machine: "all" }));
  expect((await runWith(designWith(clientSource()), clients)).outcomes).toEqual(names.map(() => "ok"));
});

test("clients whose processes hang leave a process for the verifier", async () => {
  const source = clientSource(`if (key === "k" && require("node:os").hostname() !== "verifier") await sleep(5000)`);
  const design = designWith(source, { timeout: "1s" });
  const steps = Object.fromEntries([0, 1100, 2200, 3300].map((at) => [at, write("k")]));
  const names = ["a", "b", "c", "d", "e", "f", "g", "h"];
  const clients = names.map((name) => clientWith({ ...steps, 9000: read("other") }, { name }));
  const { verdict, starts } = await runWith(design, clients);
  expect([verdict, starts.length, starts.at(-1)]).toEqual(["holds", CLIENT_SLOTS.length, "verifier"]);
});

test("more machines of clients than there can be processes end the run with one line", async () => {
  const clients = CLIENT_SLOTS.map((_, place) => clientWith({ 0: read("k") }, { name: `client${place}` }));
  const { failure, findings } = await runWith(designWith(clientSource()), clients);
  expect(findings).toEqual([]);
  expect(failure?.message).toMatchSnapshot();
});

const SLOW_WRITE = `if (key === "k" && value) await sleep(100)`;

test.each<[Fault, boolean]>([
  [{ kind: "pause" }, true],
  [{ kind: "kill" }, false],
])("after the fault %o on its machine, whether the program sends its write: %s", async (what, isSent) => {
  const client = clientWith({ 0: write("k"), 61_000: read("k") });
  const { own, verdict } = await runWith(designWith(clientSource(SLOW_WRITE)), [client], [onClient(50, 60_000, what)]);
  expect(verdict).toBe("holds");
  expect(own).toMatchObject([{ outcome: "info" }, { outcome: "ok", value: isSent ? own[0]?.value : null }]);
});

test("a program that keeps ending during the final reads leaves the run undecided", async () => {
  const source = clientSource(`if (key === "k2" && op === "read") process.exit(3)`);
  const { verdict, findings, undecided } = await runWith(designWith(source));
  expect([verdict, findings, undecided.map(({ id }) => id)]).toEqual(["unknown", [], ["unknown-client-exited"]]);
});

test("a program that ends whenever it must ask one node leaves the run undecided", async () => {
  const source = clientSource(`if (server === servers[1] && op === "read") process.exit(3); server = servers[0]`);
  const promises = ["durable", { property: "converges", within: SECOND }] as const;
  const { verdict, findings, undecided } = await runWith(designWith(source, {}, { nodes: 2, promises }), [
    clientWith({ 0: write("k") }),
  ]);
  expect([verdict, findings, undecided.map(({ id }) => id)]).toEqual(["unknown", [], ["unknown-client-exited"]]);
});

test("a node that has answered does not count as serving again because the program ends when it asks that node", async () => {
  const source = clientSource(
    `if (server === servers[1] && require("node:os").hostname() === "verifier") process.exit(3)`,
  );
  const steps = [0, 1].map((via) => ({
    wait: 0,
    operation: read("k"),
    target: { role: "primary", choice: 0, via } as const,
  }));
  const { verdict, undecided } = await runWith(designWith(source, {}, { nodes: 2 }), [clientWith({}, { steps })]);
  expect([verdict, undecided.map(({ id }) => id)]).toEqual(["unknown", ["unknown-client-exited"]]);
});

test("an error of the library in a fault-free cluster is no failed read", async () => {
  const source = clientSource(
    `if (key === "k" && (globalThis.count = (globalThis.count ?? 0) + 1) === 3) throw new Error("stale")`,
  );
  const result = await runWith(designWith(source), [clientWith({ 0: write("k"), 10: read("k"), 20: read("k") })]);
  expect([result.verdict, result.own[2]?.error]).toEqual(["holds", "client-error"]);
});

test("the history names the server that the library has chosen", async () => {
  const { own } = await runWith(designWith(clientSource(`server = servers[2]`), {}, { nodes: 3 }));
  expect(own.map(({ node }) => node)).toEqual(["n2", "n2", "n2", "n2"]);
});

test("setup comes before the program's first operation, and the program gets short values", async () => {
  const source = clientSource(`if (value?.length > 30 || !(await ask(server, "GET", "table"))) process.exit(1)`);
  const setup: ServerOptions["setup"] = async (_, { http }) => (await http("PUT", "/table", "yes")).status === 200;
  const { verdict, outcomes } = await runWith(designWith(source, {}, { setup, shortValues: true }));
  expect([verdict, ...outcomes]).toEqual(["holds", "ok", "ok", "ok", "ok"]);
});

test("nodes that join are started one by one, and the program asks each of them", async () => {
  const source = clientSource(`console.error("asks " + server + " of " + servers); server = servers[0]`);
  const { verdict, log } = await runWith(designWith(source, {}, { nodes: 3, joins: true }));
  const asked = new Set(log.filter((line) => line.startsWith("asks")));
  expect(verdict).toBe("holds");
  expect([...asked]).toEqual(["n0", "n1", "n2"].map((node) => `asks ${node}:80 of n0:80,n1:80,n2:80`));
});

test("a fault for the leader hits the node that `leads` names, whichever the program asks", async () => {
  const start = `if (require("node:os").hostname() === "n2") console.log("elected")`;
  const folder = folderWith({ "store.cjs": storeSource({ start }), "client.cjs": clientSource(`server = servers[0]`) });
  const design = serverDesign(join(folder, "store.cjs"), {
    nodes: 3,
    port: 80,
    clientProgram: join(folder, "client.cjs"),
    leads: (line) => (line === "elected" ? true : undefined),
  });
  const kill = inject(100 * MILLISECOND, 10 * MILLISECOND, { role: "leader", choice: 0 }, { kind: "kill" });
  const { verdict, faults } = await run(design, [kill]);
  expect([verdict, faults[0]?.injection?.hosts]).toEqual(["holds", ["n2"]]);
});

test("an operator reads what the program has written, and the program goes on after the operator's restart", async () => {
  const seen: unknown[] = [];
  const operator: ServerOptions["operator"] = async ({ sleep, ask, restart }) => {
    await sleep(100);
    seen.push(await ask("n0", async ({ http }) => (await http("GET", "/k1")).status));
    await restart("n0");
  };
  const design = designWith(clientSource(), {}, { operator });
  const { verdict, events, operations } = await run(design, [], 1, new RetainedTrace(), { onCall: { reaction: 0 } });
  expect([verdict, seen]).toEqual(["holds", [200]]);
  expect(events).toContainEqual({ kind: "operator-restarts", node: "n0" });
  expect(operations.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
});

test("a scan through the program does not show the keys of the adapter check", async () => {
  const source = clientSource(`
    const keys = JSON.parse((await ask(server, "GET", "index")) ?? "[]");
    if (op === "write") await ask(server, "PUT", "index", JSON.stringify([...new Set([...keys, key])].sort()));
    if (op === "scan") {
      const found = keys.filter((each) => each >= rest.from).slice(0, rest.limit);
      return { ok: true, value: await Promise.all(found.map(async (each) => [each, await ask(server, "GET", each)])) };
    }`);
  const client = clientWith({ 0: write("k"), 10: { op: "scan", from: "a", limit: 5 } });
  const { verdict, own } = await runWith(designWith(source, { operations: ["read", "write", "scan"] }), [client]);
  expect([verdict, own[1]?.value]).toEqual(["holds", [["k", own[0]?.value]]]);
});

/** Runs one client without faults, and records the run for a story. */
async function record(design: ReturnType<typeof designWith>, clients?: ClientPlan[]) {
  const topology = checkedTopology("store", design);
  const drawn = drawPlan(fitToWorkload(scenarios.get("register")!, topology), "store", 1);
  const plan = { ...drawn, faults: [], clients: clients ?? drawn.clients.slice(0, 1) };
  const trace = new RunRecorder(topology, plan);
  return { topology, plan, trace, report: await runPlanOn(topology, plan, { drain: new NodeDrain(), trace }) };
}

test.each([
  [`throw new Error("no luck")`, saying("answer-program-reported-error", { text: "no luck" })],
  [`process.exit(3)`, saying("answer-program-ended-early", { text: "it ended with status 3: started" })],
])("a story quotes why an outcome is unknown: %s", async (failure, quote) => {
  const source = clientSource(`if (value?.startsWith("w")) ${failure}; if (key === "k" && !value) return { ok: true }`);
  const client = clientWith({ 0: write("k"), 10: { op: "write", key: "k", value: "w", bytes: 8 }, 20: read("k") });
  const recorded = await record(designWith(source), [client]);
  const told = toldRunOf(recorded, { drain: new NodeDrain() });
  const story = await tellFinding(told, recorded.report.findings[0], undefined, true);
  expect(textOf(story).replaceAll(/[\s│]+/g, " ")).toMatch(quote);
});

test("the program gets the operations of a workload", async () => {
  const source = clientSource(`
    const list = JSON.parse((await ask(server, "GET", key)) ?? "[]");
    if (op === "receive") return { ok: true, value: list.length === 0 ? null : { value: list[0], receipt: 1 } };
    await ask(server, "PUT", key, JSON.stringify(op === "ack" ? list.filter((each) => each !== value) : [...list, value]));
    return { ok: true }`);
  const workload = queueWorkload({ redelivery: MILLISECOND });
  const { report } = await record(designWith(source, {}, { workload } as object));
  expect([report.failure, report.findings]).toEqual([undefined, []]);
  const succeeded = report.operations.flatMap(({ f, outcome }) => (outcome === "ok" ? f : []));
  expect(new Set(succeeded)).toEqual(new Set(["enqueue", "receive", "ack"]));
});

test("a workload that disagrees with one client names the program as the suspect", async () => {
  const source = clientSource(`return { ok: true, value: null }`);
  const { report } = await record(
    designWith(source, {}, { workload: queueWorkload({ redelivery: MILLISECOND }) } as object),
  );
  expect(report.failure?.message).toMatch(/lost-message\. Check the client program\./);
});

test("cases and caches know the program's code", () => {
  const describe = (source: string) =>
    designWith(source).wasiProgram?.others?.map(({ option, hash }) => [option, hash]);
  expect(describe("1")).toEqual([["clientProgram", expect.any(String)]]);
  expect(describe("2")).not.toEqual(describe("1"));
});

test("a lost write is found through the program", async () => {
  const folder = folderWith({ "store.cjs": storeSource({ save: "answer();" }), "client.cjs": clientSource() });
  const clientProgram = join(folder, "client.cjs");
  const design = serverDesign(join(folder, "store.cjs"), { nodes: 1, port: 80, clientProgram });
  expect((await run(design, [fault(100, 10, { kind: "kill" })])).kinds).toContain("lost-write");
});

test("the pauses of a transaction lie between its requests, and the program does not see them", async () => {
  const source = clientSource(`
    if (rest.pauses) return { failed: "saw the pauses" };
    for (const [, list] of rest.steps) await ask(server, "PUT", list, String(Date.now()));
    return { ok: true, value: rest.steps.map((step) => step[0] === "r" ? ["r", step[1], []] : step) }`);
  const steps = ["a", "b", "c"].map((key) => ["r", key] as const);
  const txn = { op: "txn", steps, pauses: [300 * MILLISECOND, 500 * MILLISECOND] } as const;
  const client = clientWith({ 0: txn }, { workload: "list-append" });
  const { records, own } = await runWith(designWith(source, { operations: ["txn"] }), [client]);
  const began = own[0]?.invoked ?? 0;
  const writes = records.filter(({ time, data }) => time >= began && data.kind === "file-written");
  expect(writes.slice(0, 3).map(({ time }) => Math.round((time - began) / (100 * MILLISECOND)))).toEqual([0, 3, 8]);
});

test.each([
  ["prints its log", clientSource(`console.log("connecting")`)],
  ["prints an unknown field", clientSource(`return { done: true }`)],
  ["prints two results", clientSource(`print({ ok: true })`)],
  ["prints the id of another operation", clientSource(`if (op === "read") return { id: 1, ok: true, value: null }`)],
  ["prints a wrong value", clientSource(`if (op === "read") return { ok: true, value: 7 }`)],
  ["prints only errors", clientSource(`throw new Error("wrong password")`)],
  ["never answers", clientSource(`await new Promise(() => {})`)],
  ["cannot start", `throw new Error("no such library")`],
])("a program that %s ends the run with one line", async (_, source) => {
  const { failure, findings } = await runWith(designWith(source));
  expect(findings).toEqual([]);
  expect(failure?.message).toMatchSnapshot();
});

test.each<[object, object?]>([
  [{ program: undefined }],
  [{ operation: ["txn"] }],
  [{ operations: ["put"] }],
  [{ operations: ["write"] }],
  [{ timeout: 10 }],
  [{ env: ["A=1"] }],
  [{ program: "/missing/client.py" }],
  [{}, { clientProgram: ["python3", "client.py"] }],
  [{}, { read: () => undefined }],
])("the options %j and %j are refused", (client, options) => {
  expect(() => designWith("", client, options)).toThrowErrorMatchingSnapshot();
});
