import { expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { Evidence } from "../../../runs/judge/evidence.ts";
import { lostChanges } from "../../../runs/judge/durability/healed-cluster.ts";
import { valueLabel, type Plan, type PlannedOperation } from "../../../runs/plans/plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { uncertain } from "../../../topologies/operations/refusal.ts";
import { notPrimary } from "../../../topologies/clients/routed-client.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { answered, clientDoing, planOf, registers, runOn, scripted, write } from "../support/scripted.ts";

const healing = { after: 100 * MILLISECOND, core: 0 };
const plan = planOf([clientDoing("client", [write("k", "a"), write("other", "b")])], { healing });
const onThreeNodes: Plan = { ...plan, cluster: { replicas: 2, engine: {} } };
const promises = [{ property: "durable" }, { property: "linearizable" }] as const;

/** A node whose reads show nothing of a key until it has run for some time. */
function lagging(lagOf: (key: string) => number): Topology {
  return scripted(
    (operation, node) => {
      const isBehind = operation.op === "read" && node.host.clock.monotonic() - node.started < lagOf(operation.key);
      return isBehind ? answered() : registers(operation, node);
    },
    { promises },
  );
}

function harmsOf({ data }: RunReport): string[] {
  return data.harms.map(({ harm, count }) => `${count} ${harm}`);
}

test("a final read from a node that lags is stale, and breaks no promise of durability", async () => {
  const report = await runOn(
    lagging(() => SECOND),
    plan,
  );
  expect(harmsOf(report)).toEqual(["2 stale-reads"]);
  expect(new Set(report.findings.map(({ kind }) => kind))).toEqual(new Set(["nonlinearizable"]));
});

test("of two writes that the final reads lack, only the one that never shows again is lost", async () => {
  const report = await runOn(
    lagging((key) => (key === "k" ? SECOND : Infinity)),
    plan,
  );
  expect(harmsOf(report)).toEqual(["1 lost-writes", "1 stale-reads"]);
  expect(report.data.harms[0].evidence.key).toBe("other");
  expect(report.metrics.find(({ name }) => name === "lost-writes").values.max).toBe(1);
});

test("reading again adds nothing to the trace, the history or the fingerprint", async () => {
  const design = lagging(() => SECOND);
  const record = async (answersOnly: boolean) => {
    const trace = new RetainedTrace();
    const { fingerprint, events, operations } = await runOn(design, plan, { trace, answersOnly });
    return { fingerprint, events, operations: operations.length, records: trace.records };
  };
  expect(await record(false)).toEqual(await record(true));
});

test.each([
  [true, "2 stale-reads"],
  [false, "2 lost-writes"],
])("a deposed primary answers the final reads; its successor has the writes: %s", async (hasWrites, harm) => {
  const replicated = new Map<string, string>();
  const design = completeTopology({
    failover: true,
    async serve(host, _config, report) {
      if (host.name === "node-1") report({ role: "primary" });
      let isDeposed = false;
      return async (operation) => {
        const isOld = host.name === "node-1";
        if (operation.op === "read") return { ok: true, value: isOld ? null : replicated.get(operation.key) };
        if (isDeposed) return notPrimary("node-2");
        if (operation.op === "write" && hasWrites) replicated.set(operation.key, operation.value);
        isDeposed = isOld && "key" in operation && operation.key === "~probe";
        return { ok: true };
      };
    },
  });
  expect(harmsOf(await runOn(design, onThreeNodes))).toEqual([harm]);
});

test.each([
  [true, "2 stale-reads"],
  [false, "2 lost-writes"],
])("a copy on another node counts only if the design is leaderless: %s", async (leaderless, harm) => {
  const design = completeTopology({
    leaderless,
    route: ({ op }, _nodes, { node = "node-1" }) => (op === "write" ? "node-3" : node),
    async serve(host) {
      const node = { host, started: 0, registers: new Map() };
      return async (operation) => registers(operation, node);
    },
  });
  expect(harmsOf(await runOn(design, onThreeNodes))).toEqual([harm]);
});

test("a lost element is found behind more late ones than a checker lists", async () => {
  const elements = Array.from({ length: 120 }, (_, element) => element);
  const adds = elements.map((element) => ({ op: "add", key: "s", element }) as const);
  const design = scripted(
    ({ op }, { host, started }) => {
      if (op !== "read-set") return answered();
      return answered(host.clock.monotonic() - started < 2 * SECOND ? [] : elements.slice(0, -1));
    },
    { promises: [{ property: "durable" }] },
  );
  const clients = [clientDoing("client", adds, { wait: 0, workload: "set" })];
  const report = await runOn(design, planOf(clients, { healing: { ...healing, after: SECOND } }));
  expect(report.findings.map(({ message }) => message.params.value)).toEqual(["119"]);
});

test("a node that crashes when it is asked again has not shown the write, so it is lost", async () => {
  const design = scripted(
    (_operation, { host, started }) => {
      if (host.clock.monotonic() - started > 2 * SECOND) throw new Error("too late");
      return answered();
    },
    { promises: [{ property: "durable" }] },
  );
  expect((await runOn(design, plan)).findings.map(({ kind }) => kind)).toEqual(["lost-write", "lost-write"]);
});

test.each([
  [["k", "other"], "1 stale-reads"],
  [["k"], "1 lost-writes"],
])("a deposed primary that lacks k never steps down, and its successor has %j: %s", async (kept, harm) => {
  const written = new Map<string, string>();
  const design = completeTopology({
    failover: true,
    async serve(host, _config, report) {
      const isOld = host.name === "node-1";
      if (host.name !== "node-3") report({ role: "primary", epoch: isOld ? 1 : 2 });
      const keys = isOld ? ["other"] : kept;
      return async (operation) => {
        if (operation.op === "write") written.set(operation.key, operation.value);
        if (operation.op !== "read") return { ok: true };
        return { ok: true, value: keys.includes(operation.key) ? written.get(operation.key) : null };
      };
    },
  });
  expect(harmsOf(await runOn(design, onThreeNodes))).toEqual([harm]);
});

test("a peer that never had a key does not hide the loss of its deletion", async () => {
  const design = completeTopology({
    leaderless: true,
    promises: ["durable"],
    route: (_operation, _nodes, { node = "node-1" }) => node,
    async serve(host) {
      const node = { host, started: 0, registers: new Map() };
      return async (operation) => (operation.op === "delete" ? { ok: true } : registers(operation, node));
    },
  });
  const clients = [clientDoing("client", [write("k", "a"), { op: "delete", key: "k" }])];
  const { findings } = await runOn(design, { ...onThreeNodes, clients });
  expect(findings.map(({ kind }) => kind)).toEqual(["resurrected-value"]);
});

test("a write stays lost if one of two final reads only catches up with the other", async () => {
  const clients = [clientDoing("client", [write("k", "a"), write("k", "b")])];
  const { operations, healedAt } = await runOn(scripted(registers), planOf(clients, { healing }));
  const last = operations.at(-1);
  const history = [
    ...operations.slice(0, -1),
    { ...last, value: null, laterValues: ["a"] },
    { ...last, index: last.index + 1, start: last.end + 1, end: last.end + 2, value: "a" },
  ];
  const evidence: unknown = { operations: history, healing: { at: healedAt } };
  expect(lostChanges(history, evidence as Evidence).map(({ kind }) => kind)).toEqual(["lost-write"]);
});

const DELETE: PlannedOperation = { op: "delete", key: "k" };

test.each([
  ["an earlier write", [write("k", "late"), write("k", "kept")], "violated"],
  ["an earlier deletion", [write("k", "old"), DELETE, write("k", "kept")], "violated"],
  ["a later write", [write("k", "kept"), write("k", "late")], "unknown"],
])("%s of unknown outcome, which lands before the read is repeated, hides no loss", async (_, operations, verdict) => {
  let pending: { readonly value: string | null } | undefined;
  const design = scripted(
    (operation, node) => {
      if (operation.op === "read" && node.host.clock.monotonic() - node.started > 2 * SECOND)
        return answered(pending.value);
      const value = operation.op === "write" ? valueLabel(operation.value) : null;
      if (value === "kept") return answered();
      if (operation.op !== "delete" && value !== "late") return registers(operation, node);
      pending = { value };
      return uncertain("queued", "");
    },
    { promises: [{ property: "durable" }] },
  );
  const report = await runOn(design, planOf([clientDoing("client", operations)], { healing }));
  expect(report.verdict).toBe(verdict);
  expect([...report.findings.map(({ kind }) => kind), ...report.undecided.map(({ id }) => id)]).toEqual([
    verdict === "violated" ? "lost-write" : "unknown-overwritten",
  ]);
});

test("a write of unknown outcome that a client has read before shows that the final read was stale", async () => {
  const design = scripted(
    (operation, node) => {
      const age = node.host.clock.monotonic() - node.started;
      if (operation.op === "read" && node.registers.has("~probe") && age < 2 * SECOND) return answered();
      if (operation.op !== "write" || valueLabel(operation.value) !== "b") return registers(operation, node);
      node.registers.set("k", "b");
      return uncertain("slow", "");
    },
    { promises: [{ property: "durable" }] },
  );
  const clients = [clientDoing("client", [write("k", "a"), write("k", "b"), { op: "read", key: "k" }])];
  expect((await runOn(design, planOf(clients, { healing }))).verdict).toBe("holds");
});
