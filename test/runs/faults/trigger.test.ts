import { expect, test } from "vitest";
import { isOfKind, messageKind } from "../../../host/message-name.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { ALL_NODES, type Fault, type PlannedFault } from "../../../runs/faults/fault.ts";
import { isAwaited, type Trigger } from "../../../runs/faults/trigger.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { fineSimplifications } from "../../../runs/shrink/simplifications.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { tolerates } from "../../../topologies/definition/fault-model.ts";
import { clientDoing, planOf, registers, scripted, write } from "../support/scripted.ts";
import { planned } from "../support/faulty-cluster.ts";

const writer = clientDoing(
  "writer",
  Array.from({ length: 6 }, (_, index) => write(`k${index}`, "v")),
);

function planWith(topology: string, fault: PlannedFault): Plan {
  return parsePlan(planOf([writer], { topology, cluster: { replicas: 2, engine: {} }, faults: [fault] }));
}

function waiting(fault: Fault, trigger: Trigger): PlannedFault {
  return { ...planned(fault, { at: 0, lasts: 20, on: ALL_NODES }), trigger };
}

async function traced(plan: Plan) {
  const trace = new RetainedTrace();
  const report = await runPlan(plan, { drain: new NodeDrain(), trace });
  const records = trace.records.filter(({ time }) => time >= (report.faultsFrom ?? 0));
  return { report, records, injection: report.faults[0]?.injection };
}

test("the kind of a message leaves out numbers and keys, and keeps the outcome of a reply", () => {
  expect(messageKind({ name: "AppendEntries 12-14 g2 (+1)" })).toBe("AppendEntries");
  expect(messageKind({ name: "write k03", outcome: "refused", detail: "not-leader" })).toBe("write: refused");
  expect(messageKind({ name: "phase2a 7" })).toBe("phase2a");
  expect(messageKind({ name: "request :7000" })).toBe("request :7000");
  const kinds = ["snapshot", "snapshot chunk", "snapshots", "snapshot: ok", "snapshot chunk: ok"];
  expect(kinds.filter((kind) => isOfKind(kind, "snapshot"))).toEqual(["snapshot", "snapshot chunk"]);
  expect(kinds.filter((kind) => isOfKind(kind, "snapshot: ok"))).toEqual(["snapshot: ok", "snapshot chunk: ok"]);
});

test(
  "a fault hits the host at which the n-th message of a kind arrives, with or without a trace",
  { tags: ["slow"] },
  async () => {
    const plan = planWith(
      "wal-stream:semi",
      waiting({ kind: "kill" }, { step: { message: "WAL", edge: "delivered" }, nth: 3, there: true }),
    );
    const { report, records, injection } = await traced(plan);
    const third = records.filter(
      ({ data }) => data.kind === "message-delivered" && String(data["name"]).startsWith("WAL"),
    )[2];
    expect(injection).toMatchObject({ hosts: [third?.host], from: third?.time });
    expect((await runPlan(plan, { drain: new NodeDrain() })).fingerprint).toBe(report.fingerprint);
  },
);

test("a fault hits other hosts some time after a call on a certain file", async () => {
  const step = { call: "fsync", edge: "ends", file: ".log" } as const;
  const by = { role: "primary", choice: 0 } as const;
  const fault = {
    ...waiting({ kind: "pause" }, { step, nth: 2, by, delay: MILLISECOND }),
    on: { role: "client", choice: 0 } as const,
  };
  const { records, injection } = await traced(planWith("single", fault));
  const second = records.filter(({ data }) => data.kind === "file-synced" && String(data["path"]).endsWith(".log"))[1];
  expect(injection).toMatchObject({ hosts: ["writer"], from: (second?.time ?? 0) + MILLISECOND });
});

test("a fault counts calls from a message on, although no fault of the plan waits for a message itself", async () => {
  const step = { call: "fsync", edge: "ends", file: ".log" } as const;
  const after = { message: "write: ok", edge: "sent" } as const;
  const { records, injection } = await traced(planWith("single", waiting({ kind: "pause" }, { step, nth: 1, after })));
  const second = records.filter(({ data }) => data.kind === "file-synced" && String(data["path"]).endsWith(".log"))[1];
  expect(injection).toMatchObject({ from: second?.time ?? NaN });
});

test("a fault waits for an event with certain fields that a user's design traces", async () => {
  const seen = new Map<string, number>();
  const design = scripted((operation, node) => {
    if (operation.op === "write") node.host.trace({ kind: "noted", key: operation.key });
    return registers(operation, node);
  });
  const plan = planWith(
    "scripted",
    waiting({ kind: "pause" }, { step: { event: "noted", with: { key: "k4" } }, nth: 1 }),
  );
  const { faults, faultsFrom = 0 } = await runPlanOn(design, plan, {
    drain: new NodeDrain(),
    onStepTaken: (step, _host, at) =>
      "event" in step && step.event === "noted" && seen.set(String(step.with?.["key"]), at),
  });
  expect(faults[0]?.injection?.from).toBe(faultsFrom + (seen.get("k4") ?? NaN));
});

test("a run has tested nothing if its step never comes, or no message of the held kind is sent", async () => {
  const never = waiting({ kind: "kill" }, { step: { message: "vote", edge: "sent" }, nth: 1 });
  const idle = planned({ kind: "held-messages", message: "vote" }, { on: ALL_NODES });
  const reports = [(await traced(planWith("single", never))).report, (await traced(planWith("single", idle))).report];
  expect(reports.map(({ faults }) => faults[0]?.fate)).toEqual(["not-due", "vain"]);
  expect(reports.map((report) => conclusionOf(report).verdict)).toEqual(["unknown", "unknown"]);
});

test("a design that does not tolerate a clog is spared held messages", async () => {
  const plan = planWith("scripted", planned({ kind: "held-messages", message: "write" }, { at: 0 }));
  const fateUnder = async (kind: "pause" | "clog") =>
    (await runPlanOn(scripted(registers, { faultModel: tolerates(kind) }), plan, { drain: new NodeDrain() })).faults[0]
      ?.fate;
  expect([await fateUnder("pause"), await fateUnder("clog")]).toEqual(["withheld", "fired"]);
});

test("shrinking tries a fault without its trigger, without the delay, and at earlier steps", () => {
  const step = { event: "flush-finished" };
  const simpler = [...fineSimplifications(planWith("single", waiting({ kind: "kill" }, { step, nth: 6, delay: 5 })))];
  expect(simpler.map(({ faults }) => faults[0]?.trigger)).toEqual(
    expect.arrayContaining([undefined, { step, nth: 6 }, { step, nth: 1, delay: 5 }, { step, nth: 5, delay: 5 }]),
  );
});

test("a mistake in a step is reported at its place", () => {
  const fault = { ...planned({ kind: "kill" }), trigger: { step: { call: "sync", edge: "ends" }, nth: 1 } };
  expect(() => parsePlan({ ...planOf([writer]), faults: [fault] })).toThrow(
    /^faults\[0\]\.trigger\.step\.call: .*"fsync"/,
  );
  const misspelt = { ...fault, trigger: { step: { mesage: "read", edge: "sent" }, nth: 1 } };
  expect(() => parsePlan({ ...planOf([writer]), faults: [misspelt] })).toThrow(/trigger\.step\.mess?age/);
});

test("a fault from the start hits before the node is ready, and its successor hits the recovery", async () => {
  const atSync = (nth: number) => waiting({ kind: "kill" }, { step: { call: "fsync", edge: "ends" }, nth });
  const faults = [
    { ...atSync(2), fromStart: true },
    { ...atSync(1), fromStart: true, afterPrevious: true },
  ];
  const { report } = await traced(parsePlan(planOf([writer], { topology: "single", faults })));
  const [first, second] = report.faults.map(({ injection }) => injection);
  expect(second.from).toBeGreaterThan(first.to);
  expect(second.to).toBeLessThan(report.faultsFrom);
  expect(report.verdict).toBe("holds");
});

test("a disk error with a limit fails only the call at which it is aimed", async () => {
  const error = { kind: "disk-error", code: "EIO", when: "before", perMillion: 1_000_000, times: 1 } as const;
  const plan = planWith("single", waiting(error, { step: { call: "fsync", edge: "begins" }, nth: 2 }));
  const { records } = await traced({ ...plan, unbounded: true });
  expect(records.filter(({ data }) => data["injected"] === true)).toMatchObject([{ data: { kind: "fsync-failed" } }]);
});

test("a whole path selects a directory without the files in it", () => {
  const sync = { call: "fsync", edge: "begins" } as const;
  expect(["/db", "/db/LOG"].filter((file) => isAwaited({ ...sync, file }, { ...sync, path: "/db" }))).toEqual(["/db"]);
});

test("a trigger counts from the step that it names, and a client leaves out its writes once the fault has been injected", async () => {
  const steps = Array.from({ length: 6 }, (_, index) => ({
    wait: 0,
    untilFault: true,
    operation: write(`k${index}`, "v"),
  }));
  const after = { event: "client-answered", with: { key: "k2" } };
  const kill = waiting({ kind: "kill" }, { step: { call: "fsync", edge: "begins" }, nth: 2, after });
  const plan = { ...planWith("single", kill), clients: [{ ...writer, steps }] };
  const { operations } = await runPlan(parsePlan(plan), { drain: new NodeDrain() });
  expect(operations.filter(({ by }) => by === "client").map(({ key }) => key)).toEqual(["k0", "k1", "k2", "k3", "k4"]);
});
