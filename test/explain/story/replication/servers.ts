/** Two small replicated servers for Node, each with mistakes that a test can switch on, and plans for them. */
import { RunRecorder } from "../../../../explain/facts/run-recorder.ts";
import { storyOfRun } from "../../../../explain/story/story-of-run.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import type { Story } from "../../../../explain/story/story.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import type { ServerOptions } from "../../../../programs/server/index.ts";
import type { Fault, PlannedFault } from "../../../../runs/faults/fault.ts";
import { PLAN_SCHEMA, type ClientStep, type Plan } from "../../../../runs/plans/plan.ts";
import { machines } from "../../../../scenarios/kit.ts";
import type { Design } from "../../../../topologies/definition/design.ts";
import { designOf } from "../../../programs/node/hosted/support.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { expectTrueTo } from "../told.ts";

const NODES = ["n0", "n1", "n2"];

/** Nodes exchange lines of JSON, each type on its own connection. Each keeps its records in a file, of which the last one of a key counts. */
const BASE = `
  const fs = require("node:fs"), net = require("node:net");
  const [me, ...peers] = process.argv.slice(2), FLAW = process.env.FLAW, data = new Map(), links = new Map();
  const file = fs.openSync("/data/log", "a+");
  if (FLAW !== "never-syncs-folder") fs.fsyncSync(fs.openSync("/data"));
  for (const line of fs.readFileSync(file, "utf8").split("\\n")) try { apply(JSON.parse(line)); } catch {}
  function save(record, syncs = true) {
    fs.writeSync(file, JSON.stringify(record) + "\\n");
    if (syncs) fs.fsyncSync(file);
    apply(record);
  }
  function send(to, message) {
    const link = to + message.type;
    if (links.get(link)?.destroyed !== false) links.set(link, net.connect(9000, to).on("error", () => {}));
    const line = JSON.stringify({ ...message, from: me });
    links.get(link).write((FLAW === "encodes" ? Buffer.from(line).toString("hex") : line) + "\\n");
  }
  net.createServer((socket) => {
    require("node:readline").createInterface(socket.on("error", () => {})).on("error", () => {}).on("line", (line) => {
      const message = JSON.parse(FLAW === "encodes" ? Buffer.from(line, "hex") : line);
      handlers[message.type](message);
    });
  }).listen(9000);
  require("node:http").createServer(async (request, response) => {
    let value = "";
    for await (const chunk of request) value += chunk;
    serve(request.method, request.url.slice(1), value, (status, text) => response.writeHead(status).end(text));
  }).listen(80);`;

/** n0 is the primary until n1 misses its heartbeats. A write waits for one backup, unless the mistake is to wait for none. */
const PRIMARY_BACKUP = `${BASE}
  let epoch = 1, leads = me === "n0" && data.size === 0, heard = Date.now(), number = 0;
  const waiting = new Map();
  if (leads) console.log("primary in epoch 1");
  function apply({ key, value, add }) { data.set(key, add ? String(Number(data.get(key) ?? 0) + add) : value); }
  setInterval(() => {
    if (leads) for (const peer of peers) send(peer, { type: "beat", epoch });
    else if (me === "n1" && Date.now() - heard > 200) { leads = true; console.log("primary in epoch " + ++epoch); }
  }, 50);
  const handlers = {
    beat(message) {
      if (message.epoch < epoch) return;
      [epoch, heard] = [message.epoch, Date.now()];
      if (!leads) return;
      leads = false;
      console.log("backup");
      if (FLAW === "acknowledges-as-backup") return setTimeout(() => waiting.forEach((finish) => finish()), 20);
      console.log("discarding my data");
      fs.ftruncateSync(file);
      data.clear();
    },
    change({ id, record, from, ...message }) {
      if (message.epoch < epoch) return;
      if (FLAW === "passes-over" && me === "n1" && record.key === "k") return;
      if (FLAW === "applies-twice" && record.key === "sums/c") {
        if (!waiting.has(id)) return waiting.set(id);
        apply(record);
      }
      save(record, FLAW !== "backup-never-syncs");
      send(from, { type: "stored", id });
    },
    stored: ({ id }) => waiting.get(id)?.(),
  };
  function serve(method, key, value, answer) {
    if (!leads && !(FLAW === "backups-read" && method === "GET")) return answer(503);
    if (method === "GET") return answer(data.has(key) ? 200 : 404, data.get(key));
    const id = ++number, record = method === "POST" ? { key, add: Number(value), id } : { key, value };
    const replicate = () => peers.filter((peer) => FLAW !== "skips" || !(peer === "n1" && key === "k")).forEach((peer) => send(peer, { type: "change", epoch, id, record }));
    const retry = (FLAW === "repeats" || FLAW === "applies-twice") && setTimeout(replicate, 30);
    waiting.set(id, () => { waiting.delete(id); clearTimeout(retry); answer(200); });
    save(record);
    replicate();
    if (FLAW === "waits-for-none" || FLAW === "encodes") waiting.get(id)();
  }`;

/** Any node asks all others, and waits for one of them. The newest stamp wins. */
const QUORUMS = `${BASE}
  let number = 0;
  const waiting = new Map();
  function apply(record) { data.set(record.key, record); }
  function put(record) { if (FLAW === "ignores-stamps" || record.stamp > (data.get(record.key)?.stamp ?? 0)) save(record); }
  const handlers = {
    put({ id, record, from }) { if (FLAW !== "refuses" || me !== "n2") put(record); send(from, { type: "done", id }); },
    lock() {},
    ping: ({ id, from }) => send(from, { type: "done", id, isPong: true }),
    get: ({ id, key, from }) => send(from, { type: "done", id, record: data.get(key) }),
    done({ id, record }) { waiting.get(id)?.(record); waiting.delete(id); },
  };
  function serve(method, key, value, answer) {
    const id = ++number, record = { key, value, stamp: Date.now() };
    const show = (other) => {
      const [newest] = [other, data.get(key)].filter(Boolean).sort((a, b) => b.stamp - a.stamp);
      answer(newest?.value ? 200 : 404, newest?.value);
    };
    if (method === "GET" && FLAW === "reads-after-ping") {
      waiting.set(id, () => { for (const peer of peers) send(peer, { type: "get", id: -id, key }); setTimeout(show, 10); });
      return peers.forEach((peer) => send(peer, { type: "ping", id }));
    }
    if (method === "GET" && FLAW !== "reads-two") return show();
    if (method !== "GET") put(record);
    waiting.set(id, method === "GET" ? show : () => answer(FLAW === "refuses" && key === "k" ? 503 : 200));
    if (FLAW === "locks") for (const peer of peers) send(peer, { type: "lock", id, key });
    for (const peer of method === "DELETE" ? peers.slice(0, 1) : peers) send(peer, method === "GET" ? { type: "get", id, key } : { type: "put", id, record });
  }`;

/** A change takes two rounds, of which the first only names the key. A node that starts offers all its records to the others. */
const TWO_ROUNDS = `${BASE}
  let number = 0, hasRefused = false;
  const waiting = new Map();
  function apply(record) { if (record.isPurged) data.delete(record.key); else data.set(record.key, record); }
  const askPeers = (message) => new Promise((resolve) => {
    waiting.set(++number, resolve);
    for (const peer of peers) send(peer, { ...message, id: number });
  });
  const handlers = {
    lock: ({ id, from }) => send(from, { type: "done", id, ok: true }),
    put({ id, record, from }) {
      const ok = hasRefused || record.key !== "sums/c";
      if (ok) save(record); else hasRefused = true;
      send(from, { type: "done", id, ok });
    },
    offer({ record }) { if (!data.has(record.key)) save(record); },
    forget: ({ key }) => save({ key, isPurged: true }),
    done: ({ id, ok }) => waiting.get(id)?.(ok),
  };
  for (const record of data.values()) for (const peer of peers) send(peer, { type: "offer", record });
  async function serve(method, key, value, answer) {
    if (method === "GET") return answer(data.get(key)?.value ? 200 : 404, data.get(key)?.value);
    for (let isDone = false; !isDone; ) {
      await askPeers({ type: "lock", key });
      const sum = String(Number(data.get(key)?.value ?? 0) + Number(value));
      const record = { key, value: method === "POST" ? sum : method === "PUT" ? value : null };
      save(record);
      isDone = await askPeers({ type: "put", record });
    }
    answer(200);
    if (method === "DELETE") setTimeout(() => { handlers.forget({ key }); send(peers[0], { type: "forget", key }); }, 100);
  }`;

/** n0 always leads, and asks n1 over HTTP before it answers a read. After a restart, it does not read its file. */
const FORGETFUL = `
  const fs = require("node:fs"), http = require("node:http");
  const me = process.argv[2], data = new Map(), file = fs.openSync("/data/log", "a+");
  const epoch = fs.fstatSync(file).size === 0 ? 1 : 2;
  fs.fsyncSync(fs.openSync("/data"));
  if (me === "n0") console.log("primary in epoch " + epoch);
  http.createServer(async (request, response) => {
    let value = "";
    for await (const chunk of request) value += chunk;
    const key = request.url.slice(1), answer = (status, text) => { response.statusCode = status; response.end(text); };
    if (request.method === "POST") return answer(200, "you-lead");
    if (me !== "n0") return answer(503);
    if (request.method === "GET") {
      const show = (reply) => reply.resume().on("end", () => answer(data.has(key) ? 200 : 404, data.get(key)));
      return http.request("http://n1/confirm", { method: "POST" }, show).on("error", () => answer(503)).end("do-I-lead");
    }
    fs.writeSync(file, JSON.stringify({ key, value }) + "\\n");
    fs.fsyncSync(file);
    data.set(key, value);
    answer(200);
  }).listen(80);`;

/** Each node adds to the sum that it has, and sends the result to the others without waiting for them. */
const OWN_SUMS = `${BASE}
  function apply({ key, value }) { data.set(key, value); }
  const handlers = { put: ({ key, value }) => save({ key, value }) };
  function serve(method, key, body, answer) {
    if (method === "GET") return answer(data.has(key) ? 200 : 404, String(data.get(key) ?? ""));
    const value = method === "POST" ? (data.get(key) ?? 0) + Number(body) : body;
    save({ key, value });
    for (const peer of peers) send(peer, { type: "put", key, value });
    answer(200);
  }`;

function createCluster(source: string, flaw: string, options: Partial<ServerOptions>): Design {
  const isRefused = (status: number) => (status === 503 ? { unavailable: "a backup" } : undefined);
  return designOf(source, {
    nodes: 3,
    args: ({ id, ids }) => [id, ...ids.filter((other) => other !== id)],
    env: { FLAW: flaw },
    async read({ key }, { http }) {
      const { status, text } = await http("GET", `/${key}`);
      return isRefused(status) ?? { ok: true, value: status === 200 ? text : null };
    },
    write: async ({ key, value }, { http }) => isRefused((await http("PUT", `/${key}`, value)).status) ?? { ok: true },
    ...options,
  });
}

const REFUSAL = { unavailable: "a backup" };
const COUNTERS: Partial<ServerOptions> = {
  async increment({ key, delta }, { http }) {
    return (await http("POST", `/sums/${key}`, String(delta))).status === 200 ? { ok: true } : REFUSAL;
  },
  async "read-counter"({ key }, { http }) {
    const { status, text } = await http("GET", `/sums/${key}`);
    return status === 503 ? REFUSAL : { ok: true, value: Number(text) };
  },
};
const DELETIONS: Partial<ServerOptions> = {
  delete: async ({ key }, { http }) => ((await http("DELETE", `/${key}`)).status === 200 ? { ok: true } : undefined),
};

/** It purges a deletion that one node lacks, and computes an increment anew after a refusal. */
export function twoRounds(): Design {
  return createCluster(TWO_ROUNDS, "", { ...COUNTERS, ...DELETIONS });
}

export function ownSums(): Design {
  return createCluster(OWN_SUMS, "", COUNTERS);
}

export function primaryBackup(
  flaw:
    | "waits-for-none"
    | "encodes"
    | "backup-never-syncs"
    | "repeats"
    | "applies-twice"
    | "skips"
    | "passes-over"
    | "backups-read"
    | "acknowledges-as-backup"
    | "reads-alone",
  options: Partial<ServerOptions> = {},
): Design {
  return createCluster(PRIMARY_BACKUP, flaw, {
    leads: (line) =>
      line.startsWith("primary") ? { epoch: Number(line.at(-1)) } : line === "backup" ? false : undefined,
    ...COUNTERS,
    ...options,
  });
}

export function forgetfulPrimary(): Design {
  return createCluster(FORGETFUL, "", {
    leads: (line) => line.startsWith("primary") && { epoch: Number(line.at(-1)) },
  });
}

export function quorums(
  flaw:
    | "reads-alone"
    | "reads-two"
    | "reads-after-ping"
    | "ignores-stamps"
    | "never-syncs-folder"
    | "locks"
    | "refuses",
): Design {
  const swap: Partial<ServerOptions> = {
    async cas({ key, from, to }, { http }) {
      const { status, text } = await http("GET", `/${key}`);
      const isSet = (status === 200 ? text : null) === from && (await http("PUT", `/${key}`, to)).status === 200;
      return isSet ? { ok: true } : { mismatch: true };
    },
  };
  return createCluster(QUORUMS, flaw, flaw === "locks" ? DELETIONS : flaw === "refuses" ? swap : {});
}

/** Times are milliseconds. */
export function ask(at: number, node: string, operation: ClientStep["operation"]): ClientStep {
  const target: ClientStep["target"] =
    operation.op === "read"
      ? { role: "replica", choice: 0, node }
      : { role: "primary", choice: 0, via: NODES.indexOf(node) };
  return { at: at * MILLISECOND, wait: 0, operation, target };
}

/** The nodes must follow each other. */
export function faultOn([first, ...others]: readonly string[], at: number, lasts: number, fault: Fault): PlannedFault {
  return {
    fault,
    duringWrite: false,
    on: { role: "node", choice: NODES.indexOf(first), count: 1 + others.length },
    at: at * MILLISECOND,
    lasts: lasts * MILLISECOND,
  };
}

/** Gives each step a client of its own, so that none waits for another. */
export function planOf(steps: readonly ClientStep[], faults: readonly PlannedFault[]): Plan {
  return {
    schema: PLAN_SCHEMA,
    scenario: "test",
    topology: "cluster",
    seed: 1,
    cluster: { replicas: 2, engine: {} },
    ...machines("nvme"),
    clients: steps.map((step, place) => ({
      name: `c${place}`,
      workload: step.operation.op === "increment" ? "counter" : "register",
      patience: SECOND,
      steps: [step],
    })),
    faults,
    healing: { after: 2 * SECOND, core: 0 },
    unbounded: true,
    limit: 120 * SECOND,
  };
}

/** Tells the story of the first finding of a plan, and checks it against the run. */
export async function tell(
  design: Design,
  steps: readonly ClientStep[],
  faults: readonly PlannedFault[],
): Promise<Story> {
  const [topology, plan, drain] = [checkedTopology("cluster", design), planOf(steps, faults), new NodeDrain()];
  const trace = new RunRecorder(topology, plan);
  const report = await runPlanOn(topology, plan, { drain, trace, onStep: trace.onStep, runsOnce: true });
  const traced = { topology, plan, report, trace };
  const story = await storyOfRun(traced, report.findings[0], { drain });
  await expectTrueTo(story, traced);
  return story;
}
