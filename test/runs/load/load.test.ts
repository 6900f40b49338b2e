import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Load } from "../../../runs/load/load.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import { Distribution } from "../../../runs/metrics/distribution.ts";
import { planSize } from "../../../runs/shrink/items.ts";
import { shrink } from "../../../runs/shrink/shrink.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { planned } from "../support/faulty-cluster.ts";
import { answered, planOf, registers, runOn, scripted, type Script } from "../support/scripted.ts";

const SMALL: Load = { rate: 500, keys: 50, warmUp: 50 * MILLISECOND, duration: 200 * MILLISECOND };

function loaded(load: Partial<Load> = {}, rest: Partial<Plan> = {}): Plan {
  return planOf([], { load: { ...SMALL, ...load }, network: "region", limit: 60 * SECOND, ...rest });
}

function metric({ metrics }: RunReport, name: string): Distribution {
  const found = metrics.find((each) => each.name === name);
  if (found === undefined) throw new Error(`no ${name}`);
  return Distribution.of(found.values);
}

/** A node in memory that accepts the batches of values with which a load begins. */
const inMemory =
  (script: Script = registers): Script =>
  (operation, node) => {
    if (operation.op !== "write-many") return script(operation, node);
    return answered();
  };

/** Returns the prepared value of a key that has not been written, because each incarnation begins with an empty memory. */
const prepared: Script = (operation, node) => {
  const reply = registers(operation, node);
  if (operation.op !== "read" || node.registers.has(operation.key)) return reply;
  return answered(`prepared ${operation.key}|256|`);
};

describe("a load on a node", () => {
  test("starts with a value for each key, written through the node itself", async () => {
    const { verdict, operations } = await runOn(topologyNamed("single") as Topology, loaded());
    expect(verdict).toBe("holds");
    const [first] = operations.filter(({ op, by }) => op === "read" && by === "client");
    expect(first?.value).toBe(`prepared ${first?.key ?? ""}`);
  });

  test("sends as many requests to a slow node as to a fast one, and measures latency from the scheduled time", async () => {
    const slow: Script = async (operation, node) => {
      await node.host.clock.sleep(100 * MILLISECOND);
      return prepared(operation, node);
    };
    const fast = await runOn(scripted(inMemory(prepared)), loaded());
    const late = await runOn(scripted(inMemory(slow)), loaded());
    expect(metric(late, "load-requests").sum).toBe(metric(fast, "load-requests").sum);
    expect(metric(late, "load-read-latency").min).toBeGreaterThan(100 * MILLISECOND);
    expect(metric(fast, "load-read-latency").max).toBeLessThan(10 * MILLISECOND);
  });

  test("comes from the primary's rack unless the plan says otherwise", async () => {
    const near = await runOn(scripted(inMemory(prepared)), loaded());
    const far = await runOn(scripted(inMemory(prepared)), loaded({ network: "region" }));
    expect(metric(near, "load-read-latency").quantile(0.5)).toBeLessThan(MILLISECOND / 2);
    expect(metric(far, "load-read-latency").quantile(0.5)).toBeGreaterThan(MILLISECOND);
  });

  test("comes from each site by its weight, also if there are more sites than usual clients", async () => {
    const offices = Array.from({ length: 9 }, (_, index) => ({
      network: "rack" as const,
      to: [{ latency: (index + 1) * MILLISECOND }],
      clients: index === 8 ? 8 : 1,
    }));
    const sites = [{ network: "rack", nodes: [0] } as const, ...offices];
    const report = await runOn(scripted(inMemory(prepared)), loaded({ sites, rate: 2_000, reads: 0 }));
    const writes = offices.map((_, index) => metric(report, `load-write-latency/${index + 1}`));
    const trips = writes.map((each) => Math.round(each.quantile(0.5) / MILLISECOND / 2));
    expect(trips).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect((writes[8]?.count ?? 0) / metric(report, "load-requests").sum).toBeCloseTo(0.5, 1);
  });

  test("repeats refused requests, and counts each once", async () => {
    let calls = 0;
    const unreliable: Script = (operation, node) =>
      ++calls % 2 === 0 ? { ok: false, outcome: "unknown", code: "busy", message: "" } : prepared(operation, node);
    const report = await runOn(scripted(inMemory(unreliable)), loaded());
    const requests = metric(report, "load-requests").sum;
    expect(report.operations.filter(({ request }) => request?.measured).length).toBeGreaterThan(requests);
    expect(metric(report, "load-answered").sum).toBe(requests);
  });

  test("changes its rate at the given moments", async () => {
    const changes = [
      { from: 100 * MILLISECOND, rate: 10_000 },
      { from: 150 * MILLISECOND, rate: 1 },
    ];
    const report = await runOn(scripted(inMemory(prepared)), loaded({ rate: 1, changes }));
    const requests = report.operations.flatMap(({ request }) => request ?? []);
    expect(requests.length).toBeGreaterThan(400);
    const first = Math.min(...requests.map(({ due }) => due));
    // Not all clients begin at the same moment.
    expect(Math.max(...requests.map(({ due }) => due)) - first).toBeLessThan(70 * MILLISECOND);
  });

  test("gives up after the retry time", async () => {
    const refusing: Script = () => ({ ok: false, outcome: "failed", code: "busy", message: "" });
    const report = await runOn(scripted(inMemory(refusing)), loaded({ retry: 100 * MILLISECOND }));
    expect(metric(report, "load-answered").sum).toBe(0);
    expect(metric(report, "load-write-latency").min).toBe(100 * MILLISECOND);
  });

  test("detects a node that loses a write", async () => {
    const forgetful: Script = (operation, node) => (operation.op === "write" ? answered() : prepared(operation, node));
    const { findings } = await runOn(scripted(inMemory(forgetful)), loaded());
    expect(findings.map(({ kind }) => kind)).toContain("nonlinearizable");
  });
});

describe("a load on a replicated design", () => {
  test.each(["wal-stream:semi", "raft:read-index", "shared-disk:careful", "sharded:read-index"])(
    "%s",
    { tags: ["slow"] },
    async (id) => {
      const cluster = { replicas: 2, engine: {} };
      const { verdict, failure, findings, metrics } = await runOn(
        topologyNamed(id) as Topology,
        loaded({}, { cluster, network: "rack", disks: { local: "nvme", shared: "network" } }),
      );
      expect({ verdict, failure, findings }).toEqual({ verdict: "holds", failure: undefined, findings: [] });
      expect(metrics.map(({ name }) => name)).toContain("load-answered");
    },
  );

  test("keeps all writes if the leader loses power", { tags: ["slow"] }, async () => {
    const report = await runOn(
      topologyNamed("raft:read-index") as Topology,
      loaded(
        { duration: SECOND / 2, rate: 200 },
        {
          cluster: { replicas: 2, engine: {} },
          network: "rack",
          faults: [planned({ kind: "power-loss" }, { at: 200, lasts: 100 })],
          healing: { after: 2 * SECOND, core: 0 },
        },
      ),
    );
    expect(report.verdict).toBe("holds");
    expect(report.operations.filter(({ by }) => by === "verifier").length).toBeGreaterThan(10);
  });
});

describe("a plan with a load", () => {
  const refusal = (load: unknown, rest: Partial<Plan> = {}): string => {
    try {
      parsePlan({ ...loaded({}, rest), load });
    } catch (error) {
      return (error as Error).message;
    }
    return "";
  };

  test("can be read from a file", () => {
    const plan = loaded();
    expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
  });

  test("of 1.6.0 has its zones read as sites", () => {
    const stored = { ...loaded(), load: { ...SMALL, zones: { count: 2, network: "rack" } } };
    expect(parsePlan(stored)).toEqual(loaded({ sites: [{ network: "rack" }, { network: "rack" }] }));
  });

  test("of a scenario has its zones drawn as sites", () => {
    const scenario = { name: "zones", plan: () => loaded({ zones: { count: 2, network: "rack" } }) };
    expect(drawPlan(scenario, "single", 1).load).toEqual(
      loaded({ sites: [{ network: "rack" }, { network: "rack" }] }).load,
    );
  });

  test("is refused with the name of the field that is out of range", () => {
    const changes = [9, 8].map((from) => ({ from, rate: 1 }));
    expect(refusal({ rate: 1, changes })).toContain("load.changes: the moments must be in order");
    expect(refusal({ rate: 0 })).toMatch(/^load\.rate: /);
    expect(refusal({ rate: 1, reads: 2 })).toMatch(/^load\.reads: /);
    expect(refusal({ rate: 1, readFrom: "anyone" })).toMatch(/^load\.readFrom: /);
    expect(refusal({ rate: 1, speed: 2 })).toMatch(/^load\.speed: /);
    expect(refusal({ rate: 1_000_000 })).toMatch(/^load\.rate: 6000000 operations/);
    expect(refusal({ rate: 1, keys: 10_000_000 })).toMatch(/^load\.keys: /);
    expect(refusal({ rate: 1, duration: 60 * SECOND })).toMatch(/^load\.duration: /);
  });

  test("has no clients, but a plan without a load needs some", () => {
    const client = { name: "c", workload: "register", steps: [] } as const;
    expect(refusal({ rate: 1 }, { clients: [client] })).toMatch(/^clients: /);
    expect(() => parsePlan(planOf([]))).toThrow(/^clients: /);
  });

  test("is shrunk to a smaller load", async () => {
    const plan = loaded({ rate: 4_000 });
    const shrunk = await shrink(plan, { fails: ({ load }) => Promise.resolve((load?.rate ?? 0) >= 1_000) });
    expect(shrunk.plan.load).toMatchObject({ rate: 1_000, keys: 10, warmUp: 0 });
    expect(planSize(shrunk.plan)).toBeLessThan(planSize(plan));
  });
});
