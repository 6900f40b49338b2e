import { describe, expect, test } from "vitest";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import { judgeCounts } from "../../../runs/results/agreement.ts";
import { activationsOf } from "../../../runs/faults/fault-report.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { DataTally } from "../../../runs/results/data-tally.ts";
import { conclusionOf } from "../../../runs/results/gaps.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import type { RunReport } from "../../../runs/run.ts";
import { Tally } from "../../../runs/results/tally.ts";
import { failed } from "../../../topologies/operations/refusal.ts";
import { onLocalDisks } from "../../../topologies/replication/local-disks.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import {
  answered,
  clientDoing,
  planOf,
  read,
  registers,
  runOn,
  scripted,
  write,
  type Script,
} from "../support/scripted.ts";

const CLIENTS = [clientDoing("client", [write("a", "1"), read("a"), write("b", "2"), read("b")])];
const HEALING = { after: SECOND, core: 0 };

function injecting(fault: PlannedFault["fault"], rest: Partial<PlannedFault> = {}): PlannedFault {
  const on = { role: "primary", choice: 0 } as const;
  return { at: 5 * MILLISECOND, lasts: 20 * MILLISECOND, duringWrite: false, on, fault, ...rest };
}

const refusing =
  (op: string): Script =>
  (operation, node) =>
    operation.op === op ? failed("busy", "try later") : registers(operation, node);

function tallied(reports: readonly RunReport[]): Tally {
  const tally = new Tally();
  for (const [seed, report] of reports.entries()) tally.add({ ...report, seed, faults: activationsOf(report.faults) });
  return tally;
}

function judged(reports: readonly RunReport[], whole = true): ReturnType<typeof judgeCounts> {
  const data = new DataTally();
  for (const [seed, report] of reports.entries()) data.add(seed, report.fingerprint, report.data);
  return judgeCounts(tallied(reports).counts, {
    expectation: { kind: "holds" },
    firstSeed: 0,
    whole,
    data: data.summary,
  });
}

describe("a run without a violation", () => {
  const pause = { kind: "pause" } as const;
  const never = (reason: string, lacks = ""): object => ({ kind: "fault-never-fired", planned: 1, reason, lacks });
  const cases: [string, Topology, Plan, object][] = [
    [
      "every operation is refused",
      scripted(() => failed("busy", "try later"), { promises: [{ property: "linearizable" }] }),
      planOf(CLIENTS),
      { kind: "nothing-succeeded", of: "operations", attempted: 4 },
    ],
    ["every write is refused", scripted(refusing("write")), planOf(CLIENTS), { of: "changes", attempted: 2 }],
    [
      "every read is refused",
      scripted(refusing("read"), { promises: [{ property: "linearizable" }] }),
      planOf(CLIENTS),
      { of: "reads", attempted: 2 },
    ],
    ["clients do nothing", scripted(registers), planOf([clientDoing("idle", [])]), { of: "operations", attempted: 0 }],
    [
      "the design promises nothing",
      scripted(registers, { promises: [] }),
      planOf(CLIENTS),
      { kind: "nothing-judged", promises: 0 },
    ],
    [
      "nobody reads what a forgetful design was given",
      scripted(() => answered()),
      planOf([clientDoing("writer", [write("a", "1")])]),
      { kind: "nothing-judged", promises: 4 },
    ],
    [
      "only progress is judged of a design with promises about data",
      scripted(registers, { promises: [{ property: "reads-whole" }, { property: "progress", within: SECOND }] }),
      planOf(CLIENTS, { healing: HEALING }),
      { kind: "nothing-judged", promises: 2 },
    ],
    [
      "clients only read",
      scripted(registers),
      planOf([clientDoing("reader", [read("a")])], { healing: HEALING }),
      { kind: "data-untested", reason: "no-reads" },
    ],
    [
      "clients only delete and read",
      scripted(registers),
      planOf([clientDoing("client", [{ op: "delete", key: "a" }, read("a")])], { healing: HEALING }),
      { kind: "data-untested", reason: "no-reads" },
    ],
    [
      "clients read other keys than they write",
      scripted(registers),
      planOf([clientDoing("client", [write("a", "1"), read("b")])]),
      { kind: "data-untested", reason: "no-reads" },
    ],
    [
      "the fault is beyond the model",
      scripted(registers),
      planOf(CLIENTS, { faults: [injecting({ kind: "kill" })] }),
      never("withheld"),
    ],
    [
      "the design lacks the role",
      scripted(registers),
      planOf(CLIENTS, { faults: [injecting(pause, { on: { role: "coordinator", choice: 0 } })] }),
      never("no-role", "coordinator"),
    ],
    [
      "the design lacks the action",
      scripted(registers),
      planOf(CLIENTS, { faults: [injecting({ kind: "operator", action: "promote" })] }),
      never("no-action", "promote"),
    ],
    [
      "the design lacks the device",
      scripted(registers),
      planOf(CLIENTS, { faults: [injecting({ kind: "lost-locks" })] }),
      never("no-target"),
    ],
    [
      "the fault comes too late",
      scripted(registers),
      planOf(CLIENTS, { faults: [injecting(pause, { at: 100 * SECOND })] }),
      never("not-due"),
    ],
  ];

  test("needs a read of written data as a case only if its finding is about what reads return", async () => {
    const report = await runOn(scripted(registers), planOf([clientDoing("client", [write("a", "1"), read("b")])]));
    const findings = ["lost-write", "stale-read", "table-vanished", "node-crashed"] as const;
    const verdicts = findings.map((finding) => conclusionOf(report, finding).verdict);
    expect(verdicts).toEqual(["unknown", "unknown", "holds", "holds"]);
  });

  test.each(cases)("is undecided, alone and in a sum, if %s", async (_, design, plan, gap) => {
    const report = await runOn(design, plan);
    expect(report.findings).toEqual([]);
    expect(conclusionOf(report)).toMatchObject({ verdict: "unknown", gaps: [gap] });
    const { agreement, problems } = judged([report]);
    expect(agreement).toBe("undecided");
    expect(problems[0]).toMatchObject(gap);
    // Another shard may have tested what this one did not.
    expect(judged([report], false).problems).toEqual([{ kind: "one-shard-only" }]);
  });

  test("holds in a sum if another run has tested the data", async () => {
    const plans = [planOf([clientDoing("reader", [read("a")])]), planOf(CLIENTS)];
    const reports = [];
    for (const plan of plans) reports.push(await runOn(scripted(registers), plan));
    expect(judged(reports).agreement).toBe("met");
  });

  test("is undecided if durability is promised, but nothing can be read at the end", async () => {
    const design = scripted(
      (operation, node) => (node.registers.has("~probe") ? failed("gone", "no data") : registers(operation, node)),
      {
        promises: [{ property: "linearizable" }, { property: "durable" }],
        // A single node would fail, because it cannot be waiting for another.
        place: () => onLocalDisks(["primary", "other"]),
      },
    );
    const report = await runOn(design, planOf(CLIENTS, { healing: HEALING }));
    expect([report.findings, conclusionOf(report).verdict]).toEqual([[], "unknown"]);
    expect(judged([report])).toEqual({
      agreement: "undecided",
      problems: [
        { kind: "unknown-verdicts", runs: 1 },
        { kind: "never-verified", property: "durable" },
      ],
    });
  });

  test("holds if one fault was injected, and says what became of the other", async () => {
    const faults = [injecting(pause), injecting({ kind: "kill" })];
    const report = await runOn(scripted(registers), planOf(CLIENTS, { faults, healing: HEALING }));
    expect(conclusionOf(report)).toEqual({ verdict: "holds", gaps: [] });
    expect(report.tested).toEqual({
      promises: ["linearizable", "progress", "reads-answered", "values-written"].map((property) => {
        return { property, status: "judged", runs: 1 };
      }),
      invariants: 0,
      // The verifier's operations are not counted.
      operations: [
        { op: "read", readOnly: true, attempted: 2, succeeded: 2, skipped: 0 },
        { op: "write", readOnly: false, attempted: 2, succeeded: 2, skipped: 0 },
      ],
      errors: [],
      missedFaults: [{ class: "kill", reason: "withheld", lacks: "", count: 1 }],
    });
  });

  test("is judged only for foreign values once a fault has gone beyond the model", async () => {
    const faults = [injecting({ kind: "kill" }, { at: 25 * MILLISECOND, lasts: MILLISECOND })];
    const { tested } = await runOn(scripted(registers), planOf(CLIENTS, { faults, unbounded: true }));
    expect(tested.promises.map(({ property, status }) => `${property} ${status}`)).toEqual([
      "linearizable beyond-model",
      "progress beyond-model",
      "reads-answered beyond-model",
      "values-written judged",
    ]);
  });
});

describe("many runs", () => {
  test("hold if some of them tested something", async () => {
    const [idle, busy] = [
      await runOn(scripted(refusing("write")), planOf(CLIENTS)),
      await runOn(scripted(registers), planOf(CLIENTS)),
    ];
    expect(judged([idle, busy, idle])).toEqual({ agreement: "met", problems: [] });
  });

  test("are undecided if every one is excused, however few they are", async () => {
    const report = await runOn(scripted(registers), planOf(CLIENTS));
    expect(judged([{ ...report, verdict: "excused" }]).problems).toEqual([
      { kind: "too-many-excused", excused: 1, seeds: 1 },
    ]);
  });

  test("give the same evidence in any order and grouping, even with more error codes than are kept", async () => {
    const reports: RunReport[] = [];
    for (let run = 0; run < 4; run++) {
      let count = 0;
      const design = scripted(() => failed(`code-${(run * 7 + count++) % 45}`, "no"), { promises: [] });
      reports.push(
        await runOn(
          design,
          planOf([
            clientDoing(
              "client",
              Array.from({ length: 25 }, () => read("a")),
            ),
          ]),
        ),
      );
    }
    const merged = tallied(reports.slice(2).reverse());
    merged.merge(tallied(reports.slice(0, 2)).counts);
    expect(merged.counts.tested).toEqual(tallied(reports).counts.tested);
    expect(merged.counts.tested?.errors).toHaveLength(30);
  });
});
