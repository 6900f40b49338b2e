// @module-tag slow
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { RunRecorder } from "../../../../explain/facts/run-recorder.ts";
import type { Interleaving } from "../../../../explain/story/statements/interleave.ts";
import { storyJson } from "../../../../explain/story/story-json.ts";
import { storyOfRun, toldRunOf } from "../../../../explain/story/story-of-run.ts";
import type { Story } from "../../../../explain/story/story.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { warnings } from "../../../../host/warnings.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { serverDesign, type ServerOptions } from "../../../../programs/server/index.ts";
import { PLAN_SCHEMA, type ClientPlan, type Plan, type PlannedOperation } from "../../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { selectFinding } from "../../../../runs/scenario.ts";
import { machines } from "../../../../scenarios/kit.ts";
import { printStory } from "../../../../terminal/print-story.ts";
import { textTerminal } from "../../../../terminal/terminal.ts";
import type { Design } from "../../../../topologies/definition/design.ts";
import { folderWith } from "../../../programs/node/support/programs.ts";
import { listFacts, expectTrueTo } from "../told.ts";
import { faultOn } from "../replication/servers.ts";

const DATABASE = readFileSync("test/browser/fixtures/weak-database.mjs", "utf8");

/** Defines `open(host)`, which returns a function that sends a statement, and gives up after 100 ms. */
const LIBRARY = `
  const frame = (type, text) => {
    const head = Buffer.alloc(4);
    head.writeInt32BE(text.length + 4);
    return Buffer.concat([Buffer.from(type), head, Buffer.from(text)]);
  };
  async function open(host) {
    const socket = require("node:net").connect(6000, host).on("error", () => {});
    const ask = (message) => new Promise((resolve, reject) => {
      const timer = setTimeout(() => (socket.destroy(), reject(new Error("timeout"))), 100);
      socket.once("data", (reply) => (clearTimeout(timer), resolve(/([\\d,]+)C/.exec(reply)?.[1]))).write(message);
    });
    await ask(frame("", "\\0\\x03\\0\\0user\\0app\\0\\0"));
    return (sql) => ask(frame("Q", sql + "\\0"));
  }`;

const COUNTER: Partial<ServerOptions> = {
  increment: async ({ key, delta }, { http }) => (await http("POST", `/${key}/${delta}`), { ok: true }),
  "read-counter": async ({ key }, { http }) => ({ ok: true, value: Number((await http("GET", `/${key}`)).text) }),
};

/** Sends `steps` with `sql`, and adds their results to `value`. */
const TRANSACTION = `
  await sql("begin /* \\x1b[2J */");
  for (const [f, key, element] of steps) {
    const list = await sql((f === "r" ? "select v from t" : "update t set v = append(" + element + ")") + " where k = '" + key + "'");
    value.push([f, key, f === "r" ? (list?.split(",").map(Number) ?? []) : element]);
  }
  await sql("commit");`;

function applicationWith(increment: string): Design {
  const source = `${LIBRARY}
    require("node:http").createServer(async (request, response) => {
      const [, key, delta] = request.url.split("/");
      let sql = await open("db");
      const where = " where k = '" + key + "'";
      const read = async () => Number((await sql("select v from t" + where)) ?? 0);
      if (delta !== undefined) { ${increment} }
      response.end(delta === undefined ? String(await read()) : "");
    }).listen(80);`;
  return applicationOf(source, COUNTER);
}

/** An application that carries out each `txn` in one transaction. */
function listApplication(): Design {
  const source = `${LIBRARY}
    require("node:http").createServer(async (request, response) => {
      const [steps, sql, value] = [await require("node:stream/consumers").json(request), await open("db"), []];
      ${TRANSACTION}
      response.end(JSON.stringify(value));
    }).listen(80);`;
  return applicationOf(source, {
    txn: async ({ steps }, { http }) => ({
      ok: true,
      value: JSON.parse((await http("POST", "/", steps)).text) as string[][],
    }),
  });
}

function applicationOf(source: string, methods: Partial<ServerOptions>): Design {
  const folder = folderWith({ "app.cjs": source, "db.mjs": DATABASE });
  return serverDesign(join(folder, "app.cjs"), {
    nodes: ["app", "db"],
    programs: { db: join(folder, "db.mjs") },
    clients: ["app"],
    port: ({ id }) => (id === "db" ? 6000 : 80),
    ...methods,
  });
}

function databaseWith(options: (folder: string) => Partial<ServerOptions>, files = {}): Design {
  const folder = folderWith({ "db.mjs": DATABASE, ...files });
  return serverDesign(join(folder, "db.mjs"), { nodes: 1, port: 6000, ...options(folder) });
}

/** @param note what the program does after each statement */
function clientProgramWith(note: string): Design {
  const source = `${LIBRARY}
    const print = (line) => console.log(JSON.stringify(line));
    require("node:readline").createInterface({ input: process.stdin }).on("line", async (line) => {
      const [{ steps }, send, value] = [JSON.parse(line).operation, await open("n0"), []];
      const sql = async (text) => { const result = await send(text); ${note}; return result; };
      ${TRANSACTION}
      print({ ok: true, value });
    });`;
  const options = (folder: string): Partial<ServerOptions> => ({
    clientProgram: { program: join(folder, "client.cjs"), operations: ["txn"] },
  });
  return databaseWith(options, { "client.cjs": source });
}

/** Times are milliseconds. */
function clientWith(name: string, steps: Record<number, PlannedOperation>): ClientPlan {
  const timed = Object.entries(steps).map(([at, operation]) => ({ wait: 0, at: Number(at) * MILLISECOND, operation }));
  return { name, workload: timed[0]?.operation.op === "txn" ? "list-append" : "counter", steps: timed };
}

async function run(design: Design, clients: ClientPlan[], faults: Plan["faults"] = []) {
  const plan: Plan = {
    schema: PLAN_SCHEMA,
    scenario: "test",
    topology: "store",
    seed: 1,
    cluster: { replicas: 1, engine: {} },
    ...machines("nvme"),
    clients,
    faults,
    healing: { after: 2 * SECOND, core: 0 },
    limit: 120 * SECOND,
  };
  const topology = checkedTopology("store", design);
  const [trace, drain] = [new RunRecorder(topology, plan), new NodeDrain()];
  const report = await runPlanOn(topology, plan, { drain, trace, onStep: trace.onStep });
  const finding = selectFinding(report.findings, { kind: "holds" });
  expect(finding, report.failure?.message).toBeDefined();
  return { traced: { topology, plan, report, trace }, finding, drain };
}

async function tell(design: Design, clients: ClientPlan[], faults: Plan["faults"] = []): Promise<Story> {
  const { traced, finding, drain } = await run(design, clients, faults);
  const story = await storyOfRun(traced, finding, { drain });
  await expectTrueTo(story, traced);
  return story;
}

/** Lists the rows that the story marks, each with the label of its column. */
function listMarked({ interleaving }: Story): string[] {
  const { rows, columns } = interleaving as Interleaving;
  return rows.filter(({ weight }) => weight === "marked").map(({ column, text }) => `${columns[column].label} ${text}`);
}

function listArrows({ interleaving }: Story): string[] {
  const { rows, edges } = interleaving as Interleaving;
  return edges.map(({ from, to, relation }) => `${rows[from].text} ${relation} ${rows[to].text}`);
}

function print(story: Story, maxLines: number): string {
  const out = textTerminal();
  printStory(out, story, { maxLines });
  return out.text;
}

const increment = (key: string, delta: number): PlannedOperation => ({ op: "increment", key, delta });

const WRITE_SKEW = [
  clientWith("one", {
    10: {
      op: "txn",
      steps: [
        ["r", "x"],
        ["r", "z"],
        ["append", "y", 1],
      ],
    },
  }),
  clientWith("other", {
    11: {
      op: "txn",
      steps: [
        ["r", "y"],
        ["append", "x", 2],
      ],
    },
  }),
];
const WRITE_SKEW_ARROWS = [
  "select v from t where k = 'x' rw update t set v = append(2) where k = 'x'",
  "select v from t where k = 'y' rw update t set v = append(1) where k = 'y'",
];

const ADAPTER: Partial<ServerOptions> = {
  async txn({ steps }, { postgres }) {
    const value = [];
    await postgres("begin");
    for (const [f, key, element] of steps) {
      const action = f === "r" ? "select v from t" : `update t set v = append(${element})`;
      const { rows } = await postgres(`${action} where k = '${key}'`);
      value.push([f, key, f === "r" ? (rows[0]?.[0].split(",").map(Number) ?? []) : element]);
    }
    await postgres("commit");
    return { ok: true, value };
  },
};

test("an adapter's write skew has its statements, and each edge leads from a read to the append that it missed", async () => {
  const story = await tell(
    databaseWith(() => ADAPTER),
    WRITE_SKEW,
  );
  expect(story.name).toBe("write-skew");
  expect(listArrows(story)).toEqual(WRITE_SKEW_ARROWS);
  expect(story.steps.map(({ fact }) => (fact.kind === "labelled" ? fact.transaction : undefined))).toEqual([1, 0]);
  expect(storyJson(story, "en")).toMatchObject({
    statements: {
      transactions: [
        { label: "T0", operation: 0 },
        { label: "T1", operation: 1 },
      ],
      edges: [{ relation: "rw" }, { relation: "rw" }],
    },
  });
  expect(print(story, 40)).toMatchSnapshot();
  // Where room is short, the statements that no edge touches go first.
  expect(print(story, 27)).toMatchSnapshot();
  // Those of the edges are the last to go.
  expect(print(story, 23)).toMatchSnapshot();
});

test("a client program's statements are read from its connections, and cannot command a terminal", async () => {
  const story = await tell(clientProgramWith(""), WRITE_SKEW);
  expect(listArrows(story)).toEqual(WRITE_SKEW_ARROWS);
  expect(story.interleaving.rows.filter(({ result }) => result === "COMMIT")).toHaveLength(2);
  expect(print(story, 40)).toContain("begin /* \\u001b[2J */");
});

test("a client program's notes replace what it has sent", async () => {
  const story = await tell(clientProgramWith(`print({ note: text + " → noted" })`), WRITE_SKEW);
  expect(listArrows(story)).toEqual(WRITE_SKEW_ARROWS);
  expect(story.interleaving.rows.map(({ result }) => result)).toEqual(Array(9).fill("noted"));
});

test("an application's statements are tied to its transactions by their keys and elements", async () => {
  const story = await tell(listApplication(), WRITE_SKEW);
  expect(listArrows(story)).toEqual(WRITE_SKEW_ARROWS);
  expect(story.interleaving.columns).toMatchObject([{ operation: 0 }, { operation: 1 }]);
  expect(story.why).toMatchObject({ kind: "seen-cycle", needsOrder: false });
});

test("of two operations with the same steps, neither gets an application's statements", async () => {
  const reads: PlannedOperation = { op: "txn", steps: ["x", "a", "b", "c", "d", "e", "y"].map((key) => ["r", key]) };
  const appends: PlannedOperation = { op: "txn", steps: ["x", "y"].map((key) => ["append", key, 1]) };
  const clients = [
    clientWith("one", { 10: reads }),
    clientWith("other", { 10: reads }),
    clientWith("writer", { 11: appends }),
  ];
  const story = await tell(listApplication(), clients);
  expect(story.name).toBe("read-skew");
  expect(story.interleaving.columns.map(({ hasStatements }) => hasStatements)).toEqual([false, true]);
});

test("the story of a stale read does not claim that no serial order gives its results", async () => {
  // Only the transaction that also reads the list "other" misses the element, so nothing is lost.
  const stale: Partial<ServerOptions> = {
    async txn(operation, server) {
      const { value } = (await ADAPTER.txn(operation, server)) as { value: [string, string, number[]][] };
      return { ok: true, value: value.at(-1)[1] === "other" ? [["r", "x", []], value[1]] : value };
    },
  };
  const append: PlannedOperation = { op: "txn", steps: [["append", "x", 1]] };
  const reads: PlannedOperation = { op: "txn", steps: ["x", "other"].map((key) => ["r", key]) };
  const story = await tell(
    databaseWith(() => stale),
    [clientWith("one", { 10: append }), clientWith("other", { 50: reads })],
  );
  expect(story).toMatchObject({ name: "stale-transaction", why: { kind: "seen-cycle", needsOrder: true } });
});

test.for([
  ["in a transaction", `await sql("begin")`, `await sql("commit")`],
  ["without a transaction", "", ""],
])("an application's lost update %s is found among its other statements", async ([, begin, commit]) => {
  const design = applicationWith(`
    ${begin}; await sql("update t set v = set(" + ((await read()) + Number(delta)) + ")" + where); ${commit}`);
  const story = await tell(design, [
    clientWith("one", {
      10: increment("k", 1),
      50: increment("k2", 8),
      100: increment("k", 2),
      150: increment("k", 8),
    }),
    clientWith("other", { 75: increment("k2", 8), 100.5: increment("k", 4) }),
  ]);
  expect(story.interleaving).toMatchObject({ isDecisive: true, caption: { pattern: "lost-update" }, edges: [] });
  expect(listMarked(story)).toEqual([
    "A select v from t where k = 'k'",
    "B select v from t where k = 'k'",
    "A update t set v = set(3) where k = 'k'",
    "B update t set v = set(5) where k = 'k'",
  ]);
  // Both operations were under way, so the trace ties neither to a connection.
  expect(story.interleaving.columns.map(({ operation }) => operation)).toEqual([undefined, undefined]);
  expect(story.steps.map(({ hosts }) => hosts[0])).toEqual(["one", "other", "verifier"]);
});

test("a request that fails with status 500 has its SQL error in the story, and in a warning of the adapter check", async () => {
  // The first request and those for the key "bad" send a statement that the database refuses.
  const source = `${LIBRARY}
    let requests = 0;
    require("node:http").createServer(async (request, response) => {
      const [[, key, delta], sql] = [request.url.split("/"), await open("db")];
      if (++requests === 1 || (key === "bad" && delta === undefined && Date.now() < failsUntil)) {
        await sql("set time zone 'UTC'");
        return response.writeHead(500).end();
      }
      if (delta !== undefined) await sql("update t set v = add(" + delta + ") where k = '" + key + "'");
      response.end((await sql("select v from t where k = '" + key + "'")) ?? "0");
    }).listen(80);
    const failsUntil = Date.now() + 1000;`;
  const design = applicationOf(source, {
    increment: async ({ key, delta }, { http }) =>
      (await http("POST", `/${key}/${delta}`)).status === 200 ? { ok: true } : undefined,
    async "read-counter"({ key }, { http }) {
      const { status, text } = await http("GET", `/${key}`);
      return status === 200 ? { ok: true, value: Number(text) } : undefined;
    },
  });
  const read = (key: string): PlannedOperation => ({ op: "read-counter", key });
  const { result: story, added } = await warnings.collect(() =>
    tell(design, [clientWith("one", { 10: increment("bad", 1), 50: read("good"), 100: read("bad") })]),
  );
  expect(story.finding).toBe("read-refused");
  expect(story.steps.map(({ fact }) => fact)).toContainEqual({
    kind: "statement-failed",
    host: "db",
    to: "app",
    statement: "set time zone 'UTC'",
    code: "22023",
    error: expect.any(String) as string,
  });
  expect(added.slice(0, 1)).toMatchObject([
    { kind: "adapter-check-sql-error", known: [expect.any(String), expect.stringContaining("22023")] },
  ]);
});

/** @param at in milliseconds */
function injectIntoReply(role: "application" | "client", at: number, reply: object): Plan["faults"][number] {
  const fault = { kind: "unreliable-messages", reply };
  const times = { at: at * MILLISECOND, lasts: 80 * MILLISECOND };
  return { ...times, duringWrite: false, on: { role, choice: 0 }, fault } as Plan["faults"][number];
}

test("without further runs, a race has only the delay within it, and a short story has only its statements", async () => {
  const design = applicationWith(`
    await sql("begin"); await sql("update t set v = set(" + ((await read()) + Number(delta)) + ")" + where); await sql("commit");`);
  const { traced, finding, drain } = await run(
    design,
    [
      clientWith("one", { 10: increment("k2", 1), 210: increment("k", 1), 410: increment("k2", 1) }),
      clientWith("other", { 230: increment("k", 4) }),
    ],
    [5, 205, 405].map((at) => injectIntoReply("application", at, { nth: 3, delay: 50 * MILLISECOND })),
  );
  const untried = { ...toldRunOf(traced, { drain }), recursWith: () => Promise.resolve(undefined) };
  const story = await tellFinding(untried, finding, undefined, true);
  expect(story.faults).toMatchObject({ needed: 3, shown: 1, complete: false });
  expect(story.steps.map(({ hosts }) => hosts[0])).toEqual(["db", "other", "one", "verifier"]);
  expect(story.steps[0].fact).toMatchObject({
    event: { kind: "reply-disturbed", statement: "select", delay: expect.any(Number) as number },
  });
  expect(print(story, 40)).toMatchSnapshot();
  expect(print(story, 22)).toMatchSnapshot();
});

test("the increment that a client program has repeated after a lost reply is among the statements", async () => {
  const source = `${LIBRARY}
    const print = (line) => console.log(JSON.stringify(line));
    require("node:readline").createInterface({ input: process.stdin }).on("line", async (line) => {
      const { key, delta } = JSON.parse(line).operation;
      const text = (delta ? "update t set v = add(" + delta + ")" : "select v from t") + " where k = '" + key + "'";
      const send = async () => (await open("n0"))(text);
      print({ note: delta ? "ADD" : "GET" });
      print({ ok: true, value: Number((await send().catch(send)) ?? 0) });
    });`;
  const options = (folder: string): Partial<ServerOptions> => ({
    clientProgram: { program: join(folder, "client.cjs"), operations: ["increment", "read-counter"] },
  });
  const story = await tell(
    databaseWith(options, { "client.cjs": source }),
    [clientWith("one", { 10: increment("k", 1), 400: increment("k", 4) })],
    [injectIntoReply("client", 5, { nth: 2, lost: true })],
  );
  expect(story.name).toBe("twice");
  expect(story.interleaving.rows.map(({ text }) => text)).toEqual(["ADD", "GET"]);
  expect(story.interleaving.columns[0].operation).toBe(0);
  const lost = listFacts(story).find(({ kind }) => kind === "reply-disturbed");
  expect(lost).toMatchObject({ host: "n0", statement: "update", delay: undefined });
});

test("a commit that an application repeats is shown twice, and is not called a lost write", async () => {
  const design = applicationWith(`
    const add = async () => { for (const each of ["begin", "update t set v = add(" + delta + ")" + where, "commit"]) await sql(each); };
    await add().catch(async () => { sql = await open("db"); await add(); });`);
  const story = await tell(design, [clientWith("one", { 10: increment("slow", 1), 600: increment("slow", 1) })]);
  expect(story).toMatchObject({ name: "twice", harm: { harm: "wrong-answers" } });
  const { caption, rows } = story.interleaving as Interleaving;
  expect(caption.pattern).toBe("repeated");
  expect(rows.filter(({ result }) => result === "COMMIT").map(({ column }) => column)).toEqual([1, 0]);
  expect(rows.flatMap(({ remark }) => (remark?.kind === "statement-fate" ? remark.fate : []))).toEqual([
    "waits",
    "closed",
    "undelivered-reply",
  ]);
});

const INCREMENT_THEN_READ = [
  clientWith("a", { 100: { op: "increment", key: "c", delta: 1 }, 900: { op: "read-counter", key: "c" } }),
];

test("a read from a standby that has not heard of a change is put down to its lag", async () => {
  const source = `${LIBRARY}
    require("node:http").createServer(async (request, response) => {
      const [, key, delta] = request.url.split("/");
      const sql = await open(key === "c" && delta === undefined ? "standby" : "db");
      const statement = delta === undefined ? "select v from t" : "update t set v = add(" + delta + ")";
      response.end((await sql(statement + " where k = '" + key + "'")) ?? "0");
    }).listen(80);`;
  const follows = `(await import("node:net")).connect(6000, "db").on("error", () => {}).write("\\0");`;
  const standby = `${DATABASE}\nsetTimeout(async () => { ${follows} }, 50);`;
  const folder = folderWith({ "app.cjs": source, "db.mjs": DATABASE, "standby.mjs": standby });
  const design = serverDesign(join(folder, "app.cjs"), {
    nodes: ["app", "db", "standby"],
    programs: { db: join(folder, "db.mjs"), standby: join(folder, "standby.mjs") },
    clients: ["app"],
    port: ({ id }) => (id === "app" ? 80 : 6000),
    ...COUNTER,
  });
  const { why } = await tell(design, INCREMENT_THEN_READ);
  expect(why).toMatchObject({ kind: "why-standby-lagged", standby: "standby", primary: "db" });
});

test("a server that loops after a restart has the repeated line once, with its count", async () => {
  const source = `const fs = require("node:fs");
    const isStuck = fs.existsSync("lock");
    fs.writeFileSync("lock", "");
    let tries = 0;
    if (isStuck) setInterval(() => console.error("waiting for the lock, try " + ++tries), 5);
    const sums = {};
    require("node:http").createServer((request, response) => {
      const [, key, delta = 0] = request.url.split("/");
      if (!isStuck) response.end(String((sums[key] = (sums[key] ?? 0) + Number(delta))));
    }).listen(80);`;
  const design = serverDesign(join(folderWith({ "app.cjs": source }), "app.cjs"), {
    nodes: 1,
    port: 80,
    ...COUNTER,
  });
  const clients = [clientWith("a", { 100: { op: "read-counter", key: "c" }, 900: { op: "read-counter", key: "c" } })];
  const { steps } = await tell(design, clients, [faultOn(["n0"], 300, 10, { kind: "kill" })]);
  expect(steps.filter(({ fact }) => fact.kind === "recurring" && fact.lasted !== undefined)).toHaveLength(1);
});
