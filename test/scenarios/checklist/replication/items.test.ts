// @module-tag slow
import { expect, test } from "vitest";
import { runQuickly, thisThread } from "../../../../hunt/plan-runner.ts";
import { isEvent } from "../../../../runs/events.ts";
import type { InjectionReport } from "../../../../runs/faults/fault-report.ts";
import { parsePlan } from "../../../../runs/plans/plan-schema.ts";
import { topologies } from "../../../../topologies/families.ts";
import { ItemPlan } from "../../../../scenarios/checklist/item-plan.ts";
import type { Item, Subject } from "../../../../scenarios/checklist/item.ts";
import { listCatchUpItems } from "../../../../scenarios/checklist/replication/catch-up-items.ts";
import { listElectionItems } from "../../../../scenarios/checklist/replication/election-items.ts";
import { listWatchedIsolations } from "../../../../scenarios/checklist/replication/failover-items.ts";
import { listMessageItems } from "../../../../scenarios/checklist/replication/message-items.ts";
import type { MessagePoint } from "../../../../scenarios/checklist/replication/message-points.ts";
import { listRejoinItems } from "../../../../scenarios/checklist/replication/rejoin-items.ts";
import { profileDesign } from "../../../../scenarios/profile/design-profile.ts";
import { faultFreePlan, PROFILED } from "../../../../scenarios/profile/profile-plan.ts";
import { NamedStream } from "../../../../sim/random.ts";
import { RetainedTrace } from "../../../../sim/trace.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";

/** The items are for real programs, but a model reaches the same states much sooner, and has every operation. */
const design = topologies.get("raft:read-index") as Topology;
let profiled: Promise<Subject> | undefined;
const profileRaft = () => (profiled ??= profileDesign(design, thisThread).then((profile) => ({ ...profile, design })));

function planItem(subject: Subject, item: Item) {
  const builder = new ItemPlan(design, subject, new NamedStream("items"));
  item.plan(builder);
  const drawn = builder.finish();
  return parsePlan({ ...faultFreePlan(design), ...drawn, cluster: { ...drawn.cluster, settings: PROFILED.settings } });
}

async function runItem(list: (subject: Subject) => Item[], place = 0) {
  const subject = await profileRaft();
  const trace = new RetainedTrace();
  const report = await runQuickly(design, planItem(subject, list(subject)[place]), { trace });
  const takeovers = trace.records.filter(({ data }) => isEvent(data, "became-leader"));
  const listInjections = (kind: string) =>
    report.faults.flatMap(({ planned, injection }) =>
      planned.fault.kind === kind && injection !== undefined ? injection : [],
    );
  expect(report.verdict).toBe("holds");
  return { ...report, takeovers, listInjections };
}

test("clients use every operation through a failover, and some wait for longer than the leader is cut off", async () => {
  const { operations, listInjections, takeovers } = await runItem(listWatchedIsolations);
  const [cut] = listInjections("partition");
  const used = new Set(operations.filter(({ by }) => by === "client").map(({ op }) => op));
  for (const op of ["write", "delete", "cas", "scan", "increment", "add", "deposit", "transfer", "txn"])
    expect(used).toContain(op);
  expect(operations.some(({ invoked, completed }) => invoked < cut.to && completed > cut.to)).toBe(true);
  const successor = takeovers.find(({ time }) => time > cut.from);
  const eager = operations.filter(({ invoked }) => Math.abs(invoked - (successor?.time ?? 0)) < 1_000_000);
  expect(new Set(eager.map(({ readOnly }) => readOnly))).toEqual(new Set([true, false]));
});

test("while the nodes fail in turn, a leader that was cut off and killed leads again", async () => {
  const { listInjections, takeovers } = await runItem(listRejoinItems);
  const { hosts, primary, to } = listInjections("kill")[2] as InjectionReport;
  expect(primary).toBe(true);
  expect(takeovers.filter(({ time }) => time > to).map(({ host }) => host)).toContain(hosts[0]);
  expect(new Set(takeovers.map(({ host }) => host)).size).toBe(3);
});

test("a replica that has caught up must lead, and answers for what it has missed", async () => {
  const { listInjections, operations } = await runItem(listCatchUpItems);
  const [absence, , second] = listInjections("kill");
  const isDuring = ({ from, to }: typeof absence, time: number) => time > from && time < to;
  const answered = operations.filter(({ outcome }) => outcome === "ok");
  const deleted = answered.find(({ op, invoked }) => op === "delete" && isDuring(absence, invoked));
  const reads = answered.filter(
    ({ input, key, invoked }) =>
      isDuring(second, invoked) && (key === deleted?.key || JSON.stringify(input ?? "").includes(`"${deleted?.key}"`)),
  );
  expect(reads.map(({ node }) => node)).toEqual(absence.hosts);
});

test("a voter restarts at the moment at which the winner of its vote is cut off", async () => {
  const { listInjections, takeovers } = await runItem(listElectionItems);
  const cuts = listInjections("partition").filter(({ hosts }) => hosts.length === 1);
  expect(cuts).toHaveLength(3);
  for (const { from, hosts } of cuts) {
    expect(takeovers.find(({ time }) => time === from)?.host).toBe(hosts[0]);
    expect(listInjections("kill").filter((kill) => kill.from === from)).toHaveLength(1);
  }
});

test("messages that all have one name get items for each phase and role, and named ones first for each name", async () => {
  const subject = await profileRaft();
  const listEarlyAims = (messagePoints: MessagePoint[]) =>
    listMessageItems({ ...subject, messagePoints })
      .filter(({ needs }) => needs === "power-loss")
      .flatMap((item) => planItem(subject, item).faults)
      .flatMap(({ trigger }) =>
        trigger !== undefined && "message" in trigger.step ? `${trigger.step.message} ${trigger.by?.role}` : [],
      );
  const listPoints = (message: string): MessagePoint[] => [
    { message, edge: "sent", phase: "work", role: "primary", count: 9 },
    { message, edge: "sent", phase: "takeover", role: "replica", count: 2 },
    { message, edge: "sent", phase: "return", count: 2 },
  ];
  expect(listEarlyAims(listPoints("TCP :1"))).toEqual(["TCP :1 primary", "TCP :1 replica", "TCP :1 node"]);
  expect(listEarlyAims([...listPoints("a"), ...listPoints("b")])).toEqual(["a primary", "b primary"]);
});

test("a replica and the successor that it has helped to elect are killed together, before the former leader returns", async () => {
  const isWithSuccessor = (subject: Subject, item: Item) =>
    planItem(subject, item).faults.some(({ trigger }) => trigger !== undefined && "event" in trigger.step);
  const { listInjections, takeovers } = await runItem((subject) =>
    listCatchUpItems(subject).filter((item) => isWithSuccessor(subject, item)),
  );
  const [absence, leaving, , replica, successor] = listInjections("kill");
  expect(replica.hosts).toEqual(absence.hosts);
  expect(successor.from).toBe(replica.from);
  expect(takeovers.findLast(({ time }) => time < replica.from)?.host).toBe(successor.hosts[0]);
  expect(leaving.to).toBeGreaterThan(replica.from);
  expect(leaving.to).toBeLessThan(successor.to);
});

test("a replica's catch-up is interrupted whichever message reaches it first", async () => {
  const { faults, listInjections } = await runItem(listCatchUpItems);
  const aimed = faults.filter(({ planned }) => planned.trigger !== undefined);
  expect(aimed.map(({ fate }) => fate)).toEqual(["fired", "fired", "fired"]);
  expect(aimed[0].injection?.from).toBeGreaterThan(listInjections("kill")[0].to);
});

test("without reports of leaders, a voter restarts while two nodes wait with changes of one key", async () => {
  const { listInjections, operations } = await runItem((subject) =>
    listElectionItems({ ...subject, rare: [], usual: [] }),
  );
  const [restart] = listInjections("kill");
  const waiting = operations.filter(({ invoked, completed }) => invoked < restart.from && completed > restart.from);
  expect(waiting.map(({ readOnly }) => readOnly)).toEqual([false, false]);
  expect(
    listInjections("disk-stall")
      .slice(0, 2)
      .map(({ to }) => to > restart.to),
  ).toEqual([true, true]);
});
