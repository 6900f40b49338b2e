import { describe, expect, test } from "vitest";
import { openDatabase } from "../../../engine/open.ts";
import { MILLISECOND, SECOND, type Duration } from "../../../host/time.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { ClientPlan, Plan } from "../../../runs/plans/plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import { OperationError } from "../../../topologies/clients/client-interface.ts";
import { NodeCaller } from "../../../topologies/clients/cluster-client.ts";
import { completeTopology, type Design } from "../../../topologies/definition/design.ts";
import { OperationExecutor } from "../../../topologies/operations/operation-executor.ts";
import { isReadOnly } from "../../../topologies/operations/operation.ts";
import { nodeNames } from "../../../topologies/replication/local-disks.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { told } from "../../explain/story/told.ts";
import { clientDoing, planOf, runOn, write } from "../support/scripted.ts";

/** The first node passes each change on after `lag`, and repeats it until it is confirmed, or else only sends it once. */
function lazy({ lag = 0, repeats = true, ...more }: Partial<Design> & { lag?: Duration; repeats?: boolean }): Topology {
  return completeTopology({
    promises: ["durable", { property: "converges", within: 3 * SECOND }],
    async serve(host, config) {
      const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
      const [executor, caller] = [
        new OperationExecutor(host, database, "/db"),
        new NodeCaller(host, 100 * MILLISECOND),
      ];
      const replicas = host.name === "node-1" ? nodeNames(config).slice(1) : [];
      return async (operation) => {
        const reply = await executor.execute(operation);
        for (const replica of isReadOnly(operation) ? [] : replicas) {
          host.spawn("pass on", async () => {
            await host.clock.sleep(lag);
            for (;;) {
              const result = await caller.execute(replica, operation).catch((error: unknown) => error);
              if (!(result instanceof OperationError) || !repeats) return;
              await host.clock.sleep(50 * MILLISECOND);
            }
          });
        }
        return reply;
      };
    },
    ...more,
  });
}

/** After each change, the first node sends the others all that it has of the keys `a` and `b`, once. */
function woken({ takesOver = false } = {}): Topology {
  return lazy({
    async serve(host, config) {
      const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
      const executor = new OperationExecutor(host, database, "/db");
      const caller = new NodeCaller(host, 100 * MILLISECOND);
      const replicas = host.name === "node-1" ? nodeNames(config).slice(1) : [];
      if (takesOver && replicas.length > 0) host.trace({ kind: "became-leader" });
      return async (operation) => {
        const reply = await executor.execute(operation);
        for (const replica of isReadOnly(operation) ? [] : replicas) {
          for (const key of ["a", "b"]) {
            const { value } = (await executor.execute({ op: "read", key })) as { value: string | null };
            if (value !== null) await caller.execute(replica, { op: "write", key, value }).catch(() => undefined);
          }
        }
        return reply;
      };
    },
  });
}

/** The last node is down while a client makes its changes. */
function outage(client: ClientPlan = clientDoing("client", [write("a", "1"), write("b", "2")])): Plan {
  const on = { role: "replica", choice: 1 } as const;
  const kill: PlannedFault = { fault: { kind: "kill" }, on, at: 0, lasts: 100 * SECOND, duringWrite: false };
  const healing = { after: SECOND, core: 0 };
  return planOf([client], { cluster: { replicas: 2, engine: {} }, faults: [kill], healing });
}

const outcomeOf = ({ verdict, tested }: RunReport) => [
  verdict,
  tested.promises.find(({ property }) => property === "converges")?.status,
];

describe("a design without a survey", () => {
  test("converges if its replicas catch up in time, and their old values are no loss", async () => {
    const report = await runOn(lazy({ lag: 2 * SECOND }), outage());
    expect([...outcomeOf(report), report.data.state]).toEqual(["holds", "judged", "safe"]);
  });

  test("does not converge if they take too long", async () => {
    const { findings } = await runOn(lazy({ lag: 4 * SECOND }), outage());
    expect(findings.map(({ kind }) => kind)).toEqual(["no-convergence"]);
  });

  test(
    "does not converge if one replica never gets a change, and the story follows that change",
    { tags: ["slow"] },
    async () => {
      const { report, story, text } = await told(outage(), "no-convergence", lazy({ repeats: false }));
      const params = { host: "node-3", value: "nothing", key: "b", other: "node-1", otherValue: '"2"' };
      expect(report.findings).toMatchObject([{ message: { id: "finding-reads-differ", params } }]);
      expect(report.data.harms[0]).toMatchObject({ harm: "diverged-replicas", allowed: false });
      expect(story?.explained).toBe(true);
      expect(text).toMatch(/node-3/);
    },
  );

  test("has not lost an increment that only one replica lacks", async () => {
    const client = clientDoing("client", [{ op: "increment", key: "n", delta: 2 }], { workload: "counter" });
    const { findings, data } = await runOn(lazy({ repeats: false }), outage(client));
    expect(findings.map(({ kind }) => kind)).toEqual(["no-convergence"]);
    expect(data.harms.map(({ harm }) => harm)).not.toContain("lost-writes");
  });

  test("does not converge if only the next change wakes a replica", async () => {
    const { findings } = await runOn(woken(), outage());
    expect(findings).toMatchObject([{ message: { id: "finding-reads-differ", params: { host: "node-3", key: "b" } } }]);
  });

  test("may wait for the next change if its primary has acknowledged none since it took over, as in Raft", async () => {
    const restart = { fault: { kind: "kill" }, on: { role: "node", choice: 0 }, at: SECOND / 2, lasts: MILLISECOND };
    const plan = outage();
    const healing = { after: SECOND, notBefore: SECOND, core: 0 };
    const report = await runOn(woken({ takesOver: true }), { ...plan, healing, faults: [...plan.faults, restart] });
    expect(outcomeOf(report)).toEqual(["holds", "judged"]);
    expect(outcomeOf(await runOn(woken({ takesOver: true }), { ...plan, healing }))[0]).toBe("violated");
  });

  test("need not reach a node outside the healed core", async () => {
    const design = lazy({ repeats: false, cores: () => [["node-1", "node-2"]] });
    expect(outcomeOf(await runOn(design, outage()))).toEqual(["holds", "judged"]);
  });

  test("is neither blamed nor praised if it has one node, or its client always asks the same", async () => {
    const alone = { ...outage(), cluster: { replicas: 0, engine: {} }, faults: [] };
    expect(outcomeOf(await runOn(lazy({}), alone))).toEqual(["holds", "no-occasion"]);
    const blind = lazy({ repeats: false, route: () => "node-1" });
    expect(outcomeOf(await runOn(blind, outage()))).toEqual(["holds", "no-occasion"]);
  });

  test("does not converge if a node of the core never answers", async () => {
    const design = lazy({ repeats: false });
    const deaf: Topology = {
      ...design,
      startNode(host, config) {
        const node = design.startNode(host, config);
        return host.incarnation > 1 ? { ...node, run: () => host.stop.whenRequested } : node;
      },
    };
    expect((await runOn(deaf, outage())).findings).toMatchObject([{ kind: "no-convergence", host: "node-3" }]);
  });

  test("does not converge if its replicas differ behind a proxy", async () => {
    const design = lazy({ repeats: false });
    const proxied: Topology = {
      ...design,
      connect(...settings) {
        const client = design.connect(...settings);
        return { execute: async (...step) => ({ ...(await client.execute(...step)), node: "node-1" }) };
      },
    };
    const { findings } = await runOn(proxied, outage());
    const params = { key: "b", host: "node-1", value: "nothing", otherValue: '"2"' };
    expect(findings).toMatchObject([{ message: { id: "finding-proxied-reads-differ", params } }]);
  });

  test("is undecided if the run ends while its nodes still have time", async () => {
    const { verdict, findings } = await runOn(lazy({ repeats: false }), { ...outage(), limit: 2 * SECOND });
    expect({ verdict, findings }).toEqual({ verdict: "unknown", findings: [] });
  });
});
