import { describe, expect, it } from "vitest";
import { defaultEngineParts, type EngineParts } from "../../../../engine/index.ts";
import { ENGINE_MARKS } from "../../../../engine/marks.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { CALL_FAULTS, type FaultName } from "../../../../runs/crash/engine/call-faults.ts";
import { ErrorExplorer, type ErrorReport } from "../../../../runs/crash/engine/explore-errors.ts";
import { crashWorkloads } from "../../../../runs/crash/engine/workloads.ts";
import { RotExplorer } from "../../../../runs/crash/engine/explore-rot.ts";
import { judgeRot } from "../../../../runs/crash/engine/file-damage.ts";
import { Ledger } from "../../../../runs/crash/engine/ledger.ts";
import { recordWorkload } from "../../../../runs/crash/engine/record-workload.ts";
import { SlabPool } from "../../../../sim/fs/slab.ts";
import type { CrashWorkload } from "../../../../runs/crash/engine/workload.ts";

const { LogReader, Recovery, Table } = defaultEngineParts;

function workloadOf(name: string): CrashWorkload {
  return crashWorkloads.get(name) as CrashWorkload;
}

/** Injects a fault into each matching call, one per run. */
async function injectAll(
  name: string,
  fault: FaultName,
  calls: RegExp,
  parts: EngineParts = defaultEngineParts,
): Promise<ErrorReport> {
  const workload = workloadOf(name);
  const options = { drain: new NodeDrain(), seed: 1, parts };
  const recording = await recordWorkload(workload, {
    ...options,
    model: "strict",
    slabs: new SlabPool(),
    points: false,
  });
  const explorer = new ErrorExplorer(workload, { ...options, every: 1, bound: 8, maxFailures: Infinity });
  const injected = recording.calls.filter(({ text }) => calls.test(text));
  let report: ErrorReport | undefined;
  for (const { index: call, text } of injected) report = await explorer.inject({ call, text, fault });
  if (report === undefined) throw new TypeError(`${name} makes no such call`);
  return report;
}

it("crash workloads reach the situations with snapshots, which no design has", async () => {
  const options = { drain: new NodeDrain(), seed: 1, parts: defaultEngineParts, slabs: new SlabPool(), points: false };
  const { marks, problems, errors } = await recordWorkload(workloadOf("snapshots"), { ...options, model: "strict" });
  expect([problems, errors]).toEqual([[], []]);
  const { twoSnapshots, compactionUnderSnapshot } = ENGINE_MARKS;
  expect([...marks]).toEqual(expect.arrayContaining([twoSnapshots.name, compactionUnderSnapshot.name]));
});

it.each([
  ["a compaction that has to wait for room", "deletions", /^pwrite .*sst/, { code: "ENOSPC", when: "before" }],
  ["a new manifest that cannot be written", "first-write", /^pwrite .*MANIFEST/, { code: "EIO", when: "after" }],
  ["a log that cannot be closed while the next begins", "one-flush", /^close .*log/, { code: "EIO", when: "after" }],
  ["a flush that fails while its table gets its name", "one-flush", /^pwrite .*sst/, { code: "EIO", when: "before" }],
] as const)("%s leaves no file open, and nothing goes on after closing", async (_what, name, calls, error) => {
  const common = { drain: new NodeDrain(), seed: 1, parts: defaultEngineParts, slabs: new SlabPool(), points: false };
  const options = { ...common, model: "strict" } as const;
  const healthy = await recordWorkload(workloadOf(name), options);
  const injected = healthy.calls.filter(({ text }) => calls.test(text));
  expect(injected).not.toEqual([]);
  for (const { index: call } of injected) {
    const injection = { call, fault: { kind: "error", ...error } } as const;
    const { problems, errors, reported } = await recordWorkload(workloadOf(name), { ...options, injection });
    expect(problems).toEqual([]);
    expect(errors.length + reported.length).toBeGreaterThan(0);
  }
});

it("a flipped bit that verify() overlooks is a problem, even if all reads are right", () => {
  const ledger = new Ledger();
  const recovered = {
    content: new Map(),
    problem: undefined,
    error: undefined,
    opened: true,
    verified: ["000004.sst"],
    later: undefined,
    checkpoints: new Map(),
  };
  expect(judgeRot(recovered, ledger.promised, ledger, { path: "/db/000002.sst" })).toEqual({ kind: "right" });
  expect(judgeRot(recovered, ledger.promised, ledger, { path: "/db/000004.sst" })).toMatchObject({ kind: "wrong" });
});

describe("damage after a clean close", { tags: ["slow"] }, () => {
  async function problemsWith(careless: Partial<EngineParts>): Promise<Set<string>> {
    const parts = { ...defaultEngineParts, ...careless };
    const options = { drain: new NodeDrain(), parts, seed: 1, moments: 1, bits: 1, maxFailures: Infinity };
    const { failures } = await new RotExplorer(workloadOf("library"), options).explore();
    return new Set(failures.map(({ problem }) => problem[0]?.id ?? ""));
  }

  it("leaves all data, or is reported", async () => {
    expect(await problemsWith({})).toEqual(new Set());
  });

  it("finds a recovery that deletes a file before it fails", async () => {
    const tidy = class extends Recovery {
      override async run(...given: Parameters<InstanceType<typeof Recovery>["run"]>): Promise<void> {
        try {
          await super.run(...given);
        } catch (error) {
          await this.context.fs.unlink(this.context.path("CURRENT")).catch(() => undefined);
          throw error;
        }
      }
    };
    expect(await problemsWith({ Recovery: tidy })).toEqual(new Set(["crash-problem-evidence-lost"]));
  });
});

it("a failed sync that only a reader is told of may show as damage", { tags: ["slow"] }, async () => {
  const { failures, byFault } = await injectAll("library", "sync-failure:reported-once", /^fdatasync .*log/);
  expect(failures).toEqual([]);
  expect(byFault.get("sync-failure:reported-once")?.noticed).toBeGreaterThan(0);
});

describe("disk faults", () => {
  it("the engine meets the requirements of every kind of fault", { tags: ["slow"] }, async () => {
    const explorer = new ErrorExplorer(workloadOf("syncs-beside"), {
      drain: new NodeDrain(),
      seed: 1,
      every: 5,
      bound: 3,
    });
    const { failures, byFault } = await explorer.explore();
    expect(failures).toEqual([]);
    expect(new Set(byFault.keys())).toEqual(new Set(CALL_FAULTS.keys()));
    expect(byFault.get("EIO:before")).toMatchObject({ noticed: 0, excused: 0 });
    expect(byFault.get("misdirected-write")?.noticed).toBeGreaterThan(0);
  });

  const parts = { ...defaultEngineParts };
  const believesChecksums = {
    ...parts,
    LogReader: class extends LogReader {
      protected override acceptsChecksum = () => true;
    },
    Table: class extends Table {
      protected override acceptsChecksum = () => true;
    },
  };
  const takesHolesForEnds = {
    ...parts,
    Recovery: class extends Recovery {
      protected override tailOf = () => "torn" as const;
      protected override checkContinuity = () => undefined;
    },
  };

  it.each([
    ["a lost write shows as wrong data", "sectors", "lost-write", /^pwrite .*log/, believesChecksums],
    ["a misdirected write shows as wrong data", "sectors", "misdirected-write", /^pwrite .*log/, believesChecksums],
    ["a lying sync of a log leaves a hole", "rotation", "lying-sync", /^fdatasync .*log/, takesHolesForEnds],
  ] as const)(
    "finds the bug of an engine that ignores damage: %s",
    { tags: ["slow"] },
    async (_what, name, fault, calls, careless) => {
      expect((await injectAll(name, fault, calls, careless)).failures).not.toEqual([]);
      expect((await injectAll(name, fault, calls)).failures).toEqual([]);
    },
  );
});
