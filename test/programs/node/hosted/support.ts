import { join } from "node:path";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import { checkedTopology } from "../../../../loading/load-topology.ts";
import { serverDesign, type ServerOptions } from "../../../../programs/server/index.ts";
import type { Fault, PlannedFault } from "../../../../runs/faults/fault.ts";
import type { Step } from "../../../../runs/faults/trigger.ts";
import { PLAN_SCHEMA, type Plan } from "../../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { ALL_NODES, machines } from "../../../../scenarios/kit.ts";
import { inject } from "../../../../scenarios/schedules/schedule.ts";
import { RetainedTrace } from "../../../../sim/trace.ts";
import type { Design } from "../../../../topologies/definition/design.ts";
import { folderWith } from "../support/programs.ts";

/** Appends `line` to the open file `log`, and then calls `answer`. */
export const SAVE = {
  synchronous: "fs.writeFileSync(log, line); fs.fsyncSync(log); answer();",
  asynchronous: "await promisify(fs.writeFile)(log, line); await promisify(fs.fsync)(log); answer();",
};

/** Returns a store with a log of JSON lines, in CommonJS. It skips holes. `start` runs before it listens. */
export function storeSource({ save = SAVE.synchronous, start = "" } = {}): string {
  return `
    const fs = require("node:fs"), { promisify } = require("node:util");
    const log = fs.openSync("/data/log", "a+"), data = new Map();
    fs.fsyncSync(fs.openSync("/data"));
    for (const line of fs.readFileSync(log, "utf8").split(/[\\n\\0]/)) try { data.set(...JSON.parse(line)); } catch {}
    ${start};
    require("node:http").createServer(async function handle(request, response) {
      const key = request.url;
      if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
      let value = "";
      for await (const chunk of request) value += chunk;
      const line = "\\n" + JSON.stringify([key, value]);
      const answer = () => { data.set(key, value); response.end(); };
      ${save}
    }).listen(80);`;
}

export const ADAPTER: ServerOptions = {
  nodes: 1,
  port: 80,
  async read({ key }, { http }) {
    const { status, text } = await http("GET", `/${key}`);
    return { ok: true, value: status === 200 ? text : null };
  },
  write: async ({ key, value }, { http }) =>
    (await http("PUT", `/${key}`, value)).status === 200 ? { ok: true } : undefined,
};

export function designOf(source: string, options: Partial<ServerOptions> = {}, others = {}): Design {
  return serverDesign(join(folderWith({ "store.cjs": source, ...others }), "store.cjs"), { ...ADAPTER, ...options });
}

/** Returns a fault that hits every node. Times are milliseconds, and the writes come at 10, 20 and 30. */
export function fault(at: number, lasts: number, what: Fault, step?: Step): PlannedFault {
  return {
    ...inject(at * MILLISECOND, lasts * MILLISECOND, ALL_NODES, what),
    ...(step && { trigger: { step, nth: 1 } }),
  };
}

/** Runs three writes under some faults, and then lets the verifier read them. */
export async function run(
  design: Design,
  faults: readonly PlannedFault[] = [],
  seed = 1,
  trace = new RetainedTrace(),
  changes: Partial<Plan> = {},
) {
  const steps = [1, 2, 3].map((number) => ({
    wait: 0,
    at: number * 10 * MILLISECOND,
    operation: { op: "write", key: `k${number}`, value: `v${number}`, bytes: 5000 } as const,
  }));
  // The healing begins when the client is done, so this read leaves time for the faults.
  const last = { wait: 0, at: 400 * MILLISECOND, operation: { op: "read", key: "k0" } } as const;
  const plan: Plan = {
    schema: PLAN_SCHEMA,
    scenario: "test",
    topology: "store",
    seed,
    cluster: { replicas: 1, engine: {} },
    ...machines("nvme"),
    clients: [{ name: "client", workload: "register", patience: SECOND, steps: [...steps, last] }],
    faults,
    healing: { after: 2 * SECOND, core: 0 },
    unbounded: true,
    limit: 120 * SECOND,
    ...changes,
  };
  const report = await runPlanOn(checkedTopology("store", design), plan, {
    drain: new NodeDrain(),
    trace,
    runsOnce: plan.unbounded,
  });
  const events = trace.records.map(({ data }) => data);
  return {
    ...report,
    events,
    kinds: report.findings.map(({ kind }) => kind),
    log: events.flatMap(({ kind, line }) => (kind === "program-logged" ? [String(line)] : [])),
    writes: report.operations.filter(({ by, readOnly }) => by === "client" && !readOnly),
  };
}
