import { runPlan, topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { describe, expect, test } from "vitest";
import type { HistoryEntry } from "../../../checkers/history.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Evidence } from "../../../runs/judge/evidence.ts";
import type { Fault } from "../../../runs/faults/fault.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import { judge } from "../../../runs/judge/judge.ts";
import { calmSteps } from "../../../scenarios/operator-actions/calm-steps.ts";
import { completionsOf, undisturbedSteps } from "../../../runs/judge/availability/refused-steps.ts";
import { paddedValue, valueLabel, type Plan } from "../../../runs/plans/plan.ts";
import { buildWorld } from "../../../runs/world.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { NamedStream } from "../../../sim/random.ts";
import { ObservedTrace, type TraceRecord } from "../../../sim/trace.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import { sharedDiskAsWritten } from "../../../topologies/shared-disk/as-written.ts";
import { single } from "../../../topologies/single/single.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { positionOf } from "../../../topologies/operations/position.ts";
import { walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { recorded } from "../support/recorded.ts";
import { planned } from "../support/faulty-cluster.ts";

const scenario = scenarios.get("compaction-race") as Scenario;

const entry = (time: number, type: HistoryEntry["type"], rest: Partial<HistoryEntry>): HistoryEntry => ({
  time,
  type,
  process: 0,
  f: "read",
  key: "k",
  value: undefined,
  ...rest,
});

const record = (index: number, time: number, host: string, data: TraceRecord["data"]): TraceRecord => ({
  index,
  time,
  host,
  incarnation: 1,
  event: index,
  data,
});

function judged(history: HistoryEntry[], observed: TraceRecord[], topology: Topology, rest: Partial<Evidence> = {}) {
  return judge({
    topology,
    excuse: "nothing",
    operations: recorded(history),
    observed,
    crashes: [],
    broken: [],
    faultFreeUntil: 0,
    damageFrom: Infinity,
    clientsPaused: false,
    healing: undefined,
    clientsFinished: true,
    finished: true,
    time: 100,
    limit: 1000,
    ...rest,
  }).findings;
}

const refusal = [entry(10, "invoke", {}), entry(20, "fail", { error: "table-missing", node: "replica-1" })];
const failed = record(5, 19, "replica-1", {
  kind: "get-failed",
  key: "k",
  file: "000005.sst",
  code: "ENOENT",
  version: 9,
});
const removed = record(3, 12, "primary", {
  kind: "version-installed",
  version: 10,
  removed: "4,5",
  added: "8",
  flushed: 1,
});

describe("a missing table", () => {
  test("is the document's race if a version edit had removed it", () => {
    expect(judged(refusal, [removed, failed], sharedDiskAsWritten)).toMatchObject([
      { kind: "table-vanished", claim: "SD-2", host: "replica-1" },
    ]);
  });

  test("is something else if no edit had removed it, or only a later one", () => {
    const later = { ...removed, time: 25 };
    const other = { ...removed, data: { ...removed.data, removed: "4,50" } };
    for (const observed of [[failed], [failed, later], [other, failed]]) {
      expect(judged(refusal, observed, sharedDiskAsWritten)).toMatchObject([
        { kind: "table-missing", claim: undefined },
      ]);
    }
  });
});

describe("a scan", () => {
  const scanned = (found: readonly (readonly [string, string])[]): HistoryEntry[] => [
    entry(10, "invoke", { f: "scan", key: undefined, value: { from: "k", limit: 9 } }),
    entry(20, "ok", { f: "scan", key: undefined, value: found, node: "primary" }),
  ];
  const wrote = [entry(1, "invoke", { f: "write", value: "a" }), entry(2, "ok", { f: "write", value: "a" })];

  test("that is refused is a finding like a refused read, and linked to the node's own record", () => {
    const history = [
      entry(10, "invoke", { f: "scan", key: undefined, value: { from: "k", limit: 9 } }),
      entry(20, "fail", { f: "scan", key: undefined, error: "table-missing", node: "replica-1" }),
    ];
    expect(judged(history, [removed, failed], sharedDiskAsWritten)).toMatchObject([
      { kind: "table-vanished", operation: 0, message: { params: { f: "scan", key: "k" } } },
    ]);
  });

  test("that returns a value which nobody wrote is reported once, even if nothing else is promised", () => {
    const wrong = [
      ...wrote,
      ...scanned([
        ["k", "b"],
        ["l", "c"],
      ]),
    ];
    for (const excuse of ["nothing", "progress", "harm"] as const) {
      expect(judged(wrong, [], sharedDiskAsWritten, { excuse })).toMatchObject([
        { kind: "foreign-value", operation: 1, message: { params: { f: "scan", key: "k", value: "b" } } },
      ]);
    }
    expect(judged([...wrote, ...scanned([["k", "a"]])], [], single)).toEqual([]);
  });

  test("does not hide the register whose key is empty", () => {
    const history = [...wrote, ...scanned([["k", "a"]])].map((each) =>
      each.f === "write" ? { ...each, key: "" } : each,
    );
    const read = [entry(30, "invoke", { key: "" }), entry(40, "ok", { key: "", value: "b", node: "primary" })];
    expect(judged([...history, ...read], [], sharedDiskAsWritten).map(({ operation }) => operation)).toContain(2);
  });
});

test("reads-answered allows only a design with failover to be unavailable, unless it excepts faults", () => {
  const count = (error: string, setting: { unless?: "faults" } = {}, failover = false): number => {
    const history = [entry(10, "invoke", {}), entry(20, "fail", { error, node: "primary" })];
    const injections = [{ kind: "partition", hosts: ["primary"], from: 5, to: 30 }] as const;
    return judged(
      history,
      [],
      { ...single, failover, promises: [{ property: "reads-answered", ...setting }] },
      { injections },
    ).length;
  };
  expect([count("unavailable"), count("oops"), count("oops", { unless: "faults" })]).toEqual([1, 1, 0]);
  expect([count("unavailable", {}, true), count("oops", {}, true)]).toEqual([0, 1]);
});

test("a refused transaction is a finding only if it just reads", () => {
  const refusedTransaction = (steps: HistoryEntry["value"]): HistoryEntry[] => [
    entry(10, "invoke", { f: "txn", key: undefined, value: steps }),
    entry(20, "fail", { f: "txn", key: undefined, error: "corruption", node: "primary" }),
  ];
  const kinds = (readOnly: boolean, steps: HistoryEntry["value"]): string[] => {
    const operations = recorded(refusedTransaction(steps), () => ({ workload: "list-append", readOnly }));
    return judged([], [], single, { operations }).map(({ kind }) => kind);
  };
  expect(kinds(true, [["r", "x", null]])).toEqual(["read-refused"]);
  expect(
    kinds(false, [
      ["r", "x", null],
      ["append", "x", 1],
    ]),
  ).toEqual([]);
});

// Seed 100195 of long-outages on object-store:writer: three puts in a row outlasted a client's 300 ms.
test("a client that gives up before the promised time proves nothing against a fault-free cluster", () => {
  const kinds = (waited: number, patience: number): string[] => {
    const history = [entry(0, "invoke", { process: 0 }), entry(waited, "fail", { process: 0, error: "timeout" })];
    const evidence = { faultFreeUntil: Infinity, time: 4 * SECOND, patience: [patience] };
    return judged(history, [], raftReadIndex, evidence).map(({ kind }) => kind);
  };
  expect(kinds(SECOND, SECOND)).toEqual([]);
  expect(kinds(SECOND, 3 * SECOND)).toEqual(["unserved-when-calm"]);
  expect(kinds(2 * SECOND, 2 * SECOND)).toEqual(["unserved-when-calm"]);
});

test("while nothing happens to a cluster, every operation succeeds in time, unless its data does not allow it", () => {
  const refused = [entry(10, "invoke", {}), entry(20, "fail", { error: "not-primary", node: "node-1" })];
  const kinds = (history: HistoryEntry[], faultFreeUntil: number, time = 100): string[] =>
    judged(history, [], raftReadIndex, { faultFreeUntil, time }).map(({ kind }) => kind);
  expect(kinds(refused, Infinity)).toEqual(["unserved-when-calm"]);
  expect(kinds(refused, 15)).toEqual([]);
  const cas = { f: "cas", value: ["a", "b"] };
  const impossible = [entry(10, "invoke", cas), entry(20, "fail", { ...cas, error: "mismatch" })];
  expect(kinds(impossible, Infinity)).toEqual([]);
  const slow = [entry(0, "invoke", {}), entry(3 * SECOND, "ok", { value: null })];
  expect(kinds(slow, Infinity, 4 * SECOND)).toEqual(["unserved-when-calm"]);
  expect(kinds(slow, SECOND, 4 * SECOND)).toEqual([]);
  // Seed 20261225118 of ranked-failover on sharded:lease: a node took 10 ms for every step.
  const slowed = { faultFreeUntil: Infinity, time: 4 * SECOND, isSlowed: true };
  expect(judged(slow, [], raftReadIndex, slowed)).toEqual([]);
  expect(judged(refused, [], raftReadIndex, slowed)).toHaveLength(1);
  // Seed 20261226914 of ranked-failover on wal-stream:full: such a replica lagged by more than a read waits.
  const lagging = [entry(0, "invoke", {}), entry(SECOND / 2, "fail", { error: "behind" })];
  expect(judged(lagging, [], raftReadIndex, slowed)).toEqual([]);
  expect(kinds(lagging, Infinity, 4 * SECOND)).toEqual(["unserved-when-calm"]);
  // A measuring load may ask too much, and gives up early.
  const request = { due: 10, measured: true };
  const operations = recorded(refused).map((operation) => ({ ...operation, request }));
  expect(judged([], [], raftReadIndex, { faultFreeUntil: Infinity, operations })).toEqual([]);
});

// Seed 20261225112 of ranked-failover on sharded:wal-stream.
test("a replica that was too slow for the limit of the log may refuse reads that need recent data", () => {
  const kinds = (error: string, ...observed: TraceRecord[]): string[] => {
    const refused = recorded([entry(10, "invoke", {}), entry(90, "fail", { error })]);
    const operations = refused.map((operation) => ({ ...operation, node: "node-3" }));
    return judged([], observed, raftReadIndex, { faultFreeUntil: Infinity, operations }).map(({ kind }) => kind);
  };
  const dropped = (time: number, replica: string) => record(1, time, "node-1", { kind: "slot-dropped", replica });
  expect(kinds("too-stale", dropped(5, "node-3"))).toEqual([]);
  expect(kinds("too-stale")).toEqual(["unserved-when-calm"]);
  expect(kinds("too-stale", dropped(5, "node-2"))).toEqual(["unserved-when-calm"]);
  expect(kinds("too-stale", dropped(95, "node-3"))).toEqual(["unserved-when-calm"]);
  expect(kinds("timeout", dropped(5, "node-3"))).toEqual(["unserved-when-calm"]);
});

test("a sound cluster carries out an operator's step, or refuses it for a foreseen reason", () => {
  const kinds = (code: string, rest: Partial<Evidence>, ...others: TraceRecord[]): string[] => {
    const refusal = record(2, 40, "operator-1", { kind: "operator-refused", subject: "node-2", code, reason: "" });
    return judged([], [...others, refusal], raftReadIndex, rest).map(({ kind }) => kind);
  };
  const step = { action: "add-node", subject: "node-2", from: 30, until: 50, next: Infinity };
  expect(kinds("no-leader", { steps: [step] })).toEqual(["step-refused-when-calm"]);
  expect(kinds("already-member", { steps: [step] })).toEqual([]);
  expect(kinds("no-leader", { steps: [{ ...step, until: 35 }] })).toEqual([]);
  expect(kinds("no-leader", {})).toEqual([]);
  // The operator on call may have been quicker.
  expect(kinds("no-leader", { steps: [step] }, record(1, 20, "operator", { kind: "operator-step" }))).toEqual([]);
  // Seed 20261225090 of long-outages: on a shared disk, that person's step was still under way.
  expect(kinds("no-leader", { steps: [step] }, record(1, 35, "operator", { kind: "operator-begins" }))).toEqual([]);
});

test("a step is undisturbed if nothing else hits meanwhile, or shortly before", () => {
  const report = (fault: Fault, from: number, to: number, hosts = ["node-1"]): FaultReport => ({
    planned: planned(fault),
    fate: "fired",
    injection: { hosts, primary: false, from: from * SECOND, to: to * SECOND },
    beyond: false,
  });
  const step: Fault = { kind: "operator", action: "add-node" };
  const begun = (...faults: FaultReport[]): number[] => undisturbedSteps(faults).map(({ from }) => from / SECOND);
  expect(begun(report({ kind: "kill" }, 9, 10), report(step, 1, 2), report(step, 4, 5), report(step, 6, 7))).toEqual([
    1, 4,
  ]);
  expect(begun(report({ kind: "kill" }, 1, 2), report(step, 9, 10))).toEqual([]);
  expect(begun(report(step, 1, 3), report(step, 2, 4), report(step, 9, 10, ["node-1", "node-2"]))).toEqual([]);
});

test("a sound cluster completes a hand-over that it has begun", () => {
  const step = { action: "transfer-leader", from: 30, until: 50, subject: "node-2", next: Infinity };
  const plan = drawPlan(calmSteps, raftReadIndex.id, 1);
  const completions = completionsOf(raftReadIndex, plan);
  const begun = record(1, 50, "operator-1", { kind: "operator-done", subject: "node-2" });
  const leads = (host: string, time: number) => record(2, time, host, { kind: "became-leader", term: 2 });
  const found = (observed: TraceRecord[], rest: Partial<Evidence> = {}): string[] =>
    judged([], observed, raftReadIndex, { completions, steps: [step], time: 5 * SECOND, ...rest }).map(
      ({ message }) => message.id,
    );
  expect(found([begun, leads("node-2", 90)])).toEqual([]);
  expect(found([begun, leads("node-3", 90)])).toEqual(["finding-step-incomplete"]);
  expect(found([begun, leads("node-2", 2 * SECOND)])).toEqual(["finding-step-incomplete"]);
  // It was refused, a fault hit soon afterwards, or the run ended.
  expect(found([])).toEqual([]);
  expect(found([begun], { steps: [{ ...step, next: SECOND / 2 }] })).toEqual([]);
  expect(found([begun], { time: SECOND / 2 })).toEqual([]);
  // The user's own timeouts or disks, or priorities, may make a sound election slower than that.
  const slowTicks = { cluster: { ...plan.cluster, settings: { tick: SECOND } } };
  const slowDisks = { disks: { ...plan.disks, local: { sync: SECOND } } };
  for (const slow of [slowTicks, slowDisks, { priorities: true }]) {
    expect(completionsOf(raftReadIndex, { ...plan, ...slow }).size).toBe(0);
  }
});

test("nodes can read every message, unless a stranger may have sent it", () => {
  const kinds = (data: TraceRecord["data"], rest: Partial<Evidence> = {}): string[] =>
    judged([], [record(1, 50, "node-1", data)], raftReadIndex, rest).map(({ kind }) => kind);
  const malformed = { kind: "message-dropped", from: "node-2", reason: "malformed", detail: "it is no list" };
  expect(kinds(malformed)).toEqual(["message-not-understood"]);
  expect(kinds({ kind: "control-refused", reason: "malformed" })).toEqual(["message-not-understood"]);
  expect(kinds(malformed, { nonsenseFrom: () => 60 })).toEqual(["message-not-understood"]);
  expect(kinds(malformed, { nonsenseFrom: () => 40 })).toEqual([]);
  // These were read, or never arrived.
  expect(kinds({ ...malformed, reason: "unexpected" })).toEqual([]);
  expect(kinds({ kind: "frame-refused", fault: "out-of-place", reason: "no data to rewind" })).toEqual([]);
  expect(kinds({ kind: "frame-refused", fault: "foreign", reason: "a frame of kind 99" })).toHaveLength(1);
  expect(kinds({ kind: "message-dropped", from: "node-2", to: "node-1", cause: "loss" })).toEqual([]);
});

test("a client that is not stopped gives up in time", () => {
  const kinds = (clientsPaused: boolean, end: number): string[] => {
    const history = [entry(0, "invoke", {}), entry(end, "info", { error: "timeout" })];
    return judged(history, [], raftReadIndex, { clientsPaused, time: end }).map(({ kind }) => kind);
  };
  expect(kinds(false, 5 * SECOND)).toEqual([]);
  expect(kinds(false, 12 * SECOND)).toEqual(["answer-overdue"]);
  expect(kinds(true, 12 * SECOND)).toEqual([]);
});

test("a client that the plan tells to try for ten seconds is not overdue after them", () => {
  const kinds = (end: number): string[] => {
    const history = [entry(0, "invoke", {}), entry(end, "info", { error: "timeout" })];
    return judged(history, [], raftReadIndex, { patience: [10 * SECOND], time: end }).map(({ kind }) => kind);
  };
  expect(kinds(11 * SECOND)).toEqual([]);
  expect(kinds(21 * SECOND)).toEqual(["answer-overdue"]);
});

test("a node gives its data up only after a fault that damages or erases data", () => {
  const damaged = [record(1, 50, "node-1", { kind: "data-damaged", reason: "a checksum is wrong" })];
  expect(judged([], damaged, raftReadIndex, { damageFrom: 40 })).toEqual([]);
  const [finding] = judged([], damaged, raftReadIndex, { damageFrom: 60 });
  expect(finding).toMatchObject({ kind: "sound-data-given-up", host: "node-1", time: 50 });
});

test("only a node that is the primary meanwhile answers as the primary", () => {
  const roles = [
    record(1, 0, "node-1", { kind: "became-primary", epoch: 1, after: 0, follows: 0 }),
    record(2, 50, "node-1", { kind: "became-replica", epoch: 1 }),
    record(3, 60, "node-2", { kind: "became-primary", epoch: 5, after: 0, follows: 1 }),
  ];
  const kinds = (node: string, epoch: number, [from, to]: readonly [number, number], role = "primary"): string[] => {
    const position = positionOf(epoch, 0);
    const history = [entry(from, "invoke", {}), entry(to, "ok", { value: null, node, position })];
    const operations = recorded(history, () => ({ role: role as "primary" | "replica" }));
    return judged([], roles, walStreamSemi, { operations, faultFreeUntil: 0 }).map(({ kind }) => kind);
  };
  const wrong = ["answered-by-former-primary"];
  expect(kinds("node-1", 1, [40, 70])).toEqual([]);
  expect(kinds("node-1", 1, [55, 70])).toEqual(wrong);
  expect(kinds("node-1", 1, [55, 70], "replica")).toEqual([]);
  expect(kinds("node-2", 5, [55, 70])).toEqual([]);
  expect(kinds("node-2", 5, [40, 59])).toEqual(wrong);
  // Another protocol has no primaries.
  expect(kinds("node-1", 8, [55, 70])).toEqual([]);
});

describe("judging", () => {
  test("a read that reached no node does not count as refused", () => {
    const history = [entry(10, "invoke", {}), entry(20, "fail", { error: "unreachable" })];
    expect(judged(history, [], single)).toEqual([]);
  });

  test("operations still open at the time limit are counted, except those that timed out", () => {
    const history = [
      entry(1, "invoke", {}),
      entry(2, "info", { error: "timeout" }),
      entry(3, "invoke", {}),
      entry(3, "invoke", { process: 1 }),
    ];
    const [finding] = judged(history, [], single, { clientsFinished: false, finished: false });
    expect(finding?.message).toEqual({ id: "finding-no-progress", params: { open: 2, limit: 1000 } });
  });

  test("a damaged value belongs to no writer, an intact one to its writer", () => {
    const value = paddedValue({ value: "writer-12", bytes: 40 });
    expect(value).toHaveLength(40);
    expect(valueLabel(value)).toBe("writer-12");
    expect(valueLabel(paddedValue({ value: "writer-12", bytes: 1 }))).toBe("writer-12");
    for (const damaged of [value.slice(0, 39), `${value}.`, value.slice(0, 8), value.replace("12", "13x"), ""]) {
      expect(valueLabel(damaged)).toBe(damaged);
    }
  });
});

test("a value belongs to its writer even if its label contains bars", () => {
  for (const label of ["a|b", "a|5", "a|5|", "|", "", "a|5|...."]) {
    for (const bytes of [0, 5, 40]) expect(valueLabel(paddedValue({ value: label, bytes }))).toBe(label);
  }
});

describe("a run", () => {
  test("whose client crashes is not judged, and says so", async () => {
    const plan = drawPlan(scenario, "single", 1);
    const [first, ...others] = plan.clients;
    const broken = {
      ...first,
      workload: "register",
      steps: first?.steps.map((step) => ({ ...step, wait: 1.5 })) ?? [],
    };
    const report = await runPlan({ ...plan, clients: [broken, ...others] } as Plan, { drain: new NodeDrain() });
    expect(report.verdict).toBe("failed");
    expect(report.failure?.message).toMatch(/^client writer crashed \(main\): RangeError: a timer takes whole/);
  });

  test(
    "of the baseline keeps its promises although its node is killed and loses power again and again",
    { tags: ["slow"] },
    async () => {
      let injected = 0;
      for (let seed = 1; seed <= 25; seed++) {
        const plan = drawPlan(scenario, "single", seed);
        const observed = new ObservedTrace(["version-installed", "get-failed"]);
        const {
          simulation,
          cluster,
          operations,
          finished: done,
        } = buildWorld(topologyOf(plan), plan, { trace: observed });
        const random = new NamedStream(`${seed}/strikes`);
        const [machine] = cluster.machines.values();
        for (let injection = 0; injection < 6; injection++) {
          simulation.at(random.between(50, 1500) * MILLISECOND, () => {
            injected++;
            if (random.chance(1, 2)) machine?.kill();
            else machine?.powerLoss();
            machine?.restart();
          });
        }
        const result = await simulation.run({ drain: new NodeDrain(), until: done, deadline: 300 * SECOND });
        expect(result.failure).toBeUndefined();
        const { crashes, time } = result;
        const { topology } = cluster;
        const finished = result.end === "done";
        const evidence = { operations, crashes, time, limit: plan.limit, clientsFinished: finished, finished };
        expect({ seed, findings: judged([], observed.records, topology, evidence) }).toEqual({
          seed,
          findings: [],
        });
      }
      expect(injected).toBeGreaterThan(50);
    },
  );
});

test("a read that is older than its position misleads sessions, whoever reads", () => {
  const readAt = (position: number, value: string): string[] => {
    const history = [
      entry(1, "invoke", { f: "write", value: "a" }),
      entry(2, "ok", { f: "write", value: "a", position: 5 }),
      entry(3, "invoke", { f: "write", value: "b" }),
      entry(4, "ok", { f: "write", value: "b", position: 6 }),
      entry(5, "invoke", { process: 1 }),
      entry(6, "ok", { process: 1, value, position }),
    ];
    return judged(history, [], { ...single, promises: [{ property: "session-reads", positions: "exact" }] }).map(
      ({ kind }) => kind,
    );
  };
  expect(readAt(5, "a")).toEqual([]);
  expect(readAt(6, "b")).toEqual([]);
  expect(readAt(6, "a")).toEqual(["session-broken"]);
});

test("an answer must not claim to come from an epoch that begins after its data", () => {
  const began = record(0, 5, "node-2", { kind: "epoch-began", epoch: 5, after: 7, follows: 1 });
  const answer = (place: number): HistoryEntry[] => [
    entry(10, "invoke", {}),
    entry(20, "ok", { value: null, node: "node-3", position: positionOf(5, place) }),
  ];
  expect(judged(answer(7), [began], walStreamSemi)).toEqual([]);
  expect(judged(answer(6), [began], walStreamSemi)).toMatchObject([
    { kind: "session-broken", host: "node-3", message: { params: { epoch: 5, place: 6, start: 7 } } },
  ]);
});
