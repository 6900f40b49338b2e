// @module-tag slow
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { OtherRunError } from "../../../cli/run/other-run.ts";
import { RunFile } from "../../../cli/run/saved-run.ts";
import { seedsToRun, type SuiteRequest } from "../../../cli/run/suite-request.ts";
import { SuiteRun } from "../../../cli/run/suite-runner.ts";
import { wordsOf } from "../../../terminal/usage-error.ts";
import type { SeedResult } from "../../../cli/workers/worker-messages.ts";
import { say } from "../../../messages/render.ts";
import type { SuiteReport } from "../../../report/suite-report.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { suiteCases } from "../../../scenarios/suites/kept-cases.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { drawSeeds } from "../../../runs/suite.ts";
import { saying } from "../../support/saying.ts";
import { bundled } from "../support/faultline.ts";
import { workerProgram } from "../support/worker-program.ts";

const race = scenarios.get("compaction-race") as Scenario;

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "faultline-suite-run-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const OPTIONS: SuiteReport["options"] = {
  scenario: null,
  scenarioHash: null,
  topology: null,
  seeds: null,
  firstSeed: 1,
  time: null,
  bail: false,
};

function request(changes: Partial<SuiteRequest> = {}): SuiteRequest {
  const mode = {
    scenario: race,
    topology: "single",
    seeds: 6,
    expectation: { kind: "holds" },
    reference: race.name,
  } as const;
  return {
    suite: "test",
    modes: [mode],
    cases: [],
    claims: [],
    tables: [],
    options: OPTIONS,
    shard: undefined,
    workers: 1,
    ...changes,
  };
}

async function run(
  asked: SuiteRequest,
  program: URL,
): Promise<{ readonly report: SuiteReport; readonly results: SeedResult[] }> {
  const results: SeedResult[] = [];
  const interrupted = new AbortController().signal;
  const report = await new SuiteRun(asked, { program, interrupted, onResult: (result) => results.push(result) }).run();
  return { report, results };
}

/** A worker that invents results. `attempt` counts the runs of the seed from 1, and `job` is the request. */
function program(name: string, changes: string): URL {
  const path = join(folder, `${name}.mjs`);
  writeFileSync(
    path,
    `import { appendFileSync, existsSync, readFileSync } from "node:fs";
     import { parentPort } from "node:worker_threads";
     parentPort.postMessage({ type: "ready" });
     parentPort.on("message", ({ job }) => {
       const log = ${JSON.stringify(join(folder, name))} + "-" + job.seed;
       appendFileSync(log, "x");
       const attempt = readFileSync(log, "utf8").length;
       const result = { seed: job.seed, verdict: "holds", findings: [], faults: [], metrics: [], failure: undefined,
         fingerprint: "f" + job.seed, nodeDigest: "", events: 1, time: 1, seconds: 0.001 };
       ${changes}
       parentPort.postMessage({ type: "result", result });
     });`,
  );
  return pathToFileURL(path);
}

test(
  "saved cases run before all seeds, each with its own expectation and in one shard only",
  { tags: ["long"] },
  async () => {
    await bundled();
    // A saved case shows its finding whatever else changes, which a seed does not.
    const cases = suiteCases().slice(0, 1);
    const [kept] = cases;
    const { report, results } = await run(request({ cases }), workerProgram);
    expect(results.map(({ seed }) => seed)).toEqual([kept?.plan.seed, 1, 2, 3, 4, 5, 6]);
    expect(report.verdict).toBe("as-expected");
    expect(report.entries[0]).toMatchObject({
      scenario: "compaction-race",
      topology: "shared-disk:as-written",
      case: kept?.source,
      planned: 1,
      agreement: "met",
    });
    const shards = await Promise.all(
      [1, 2].map((index) => run(request({ cases, shard: { index, of: 2 } }), workerProgram)),
    );
    expect(shards.map(({ report: part }) => part.entries.map(({ counts }) => counts.seeds))).toEqual([
      [1, 3],
      [0, 3],
    ]);
  },
);

test("under a time limit, an entry that has tested nothing gets its seeds first, but not for ever", async () => {
  const worker = program(
    "unlucky",
    `const fired = Number(job.topology === "single" || (job.topology === "raft:lease" && job.seed === 3));
     Object.assign(result, { faults: [{ class: "kill", planned: 1, fired }], nodeDigest: job.topology });`,
  );
  const modes = ["single", "raft:lease", "wal-stream:semi"].flatMap((topology) =>
    request().modes.map((mode) => ({ ...mode, topology })),
  );
  const { results } = await run(request({ modes, options: { ...OPTIONS, seeds: 32, time: 3_600 } }), worker);
  const order = results.map(({ nodeDigest, seed }) => `${nodeDigest} ${seed}`);
  const before = (one: string, other: string): boolean => order.indexOf(one) < order.indexOf(other);
  expect(new Set(order).size).toBe(96);
  expect(order).toHaveLength(96);
  expect(before("raft:lease 3", "single 3")).toBe(true);
  expect(before("wal-stream:semi 30", "raft:lease 5")).toBe(true);
  expect(before("single 30", "wal-stream:semi 31")).toBe(true);
});

test("a seed with an unforeseen result runs again, and counts if the result is the same", async () => {
  const worker = program(
    "steady",
    `if (job.seed === 4) Object.assign(result, { verdict: "violated", findings: [{ kind: "read-refused" }], attempt });`,
  );
  const { report, results } = await run(request(), worker);
  expect(results).toHaveLength(6);
  expect(report.verdict).toBe("unexpected");
  expect(report.entries[0]?.unexpected.map(({ seed }) => seed)).toEqual([4]);
  expect(report.entries[0]?.nondeterministic).toEqual([]);
  expect(report.entries[0]?.counts.seeds).toBe(6);
});

test("a seed with a different result the second time is nondeterministic, and one such seed is compared event by event", async () => {
  const worker = program(
    "unsteady",
    `if (job.seed >= 5) Object.assign(result, { verdict: "violated", findings: [{ kind: "read-refused" }],
       fingerprint: "f" + attempt, divergence: job.compare ? "they part at event 7" : undefined });`,
  );
  const { report } = await run(request(), worker);
  expect(report.verdict).toBe("failed");
  expect(report.entries[0]?.nondeterministic).toEqual([
    { seed: 5, fingerprints: ["f1", "f2"], divergence: "they part at event 7" },
    { seed: 6, fingerprints: ["f1", "f2"], divergence: null },
  ]);
});

test("a seed fails if its worker dies, and is nondeterministic if it dies only once", async () => {
  const worker = program("dying", `if (job.seed === 2 || (job.seed === 3 && attempt === 1)) process.exit(7);`);
  const { report, results } = await run(request(), worker);
  expect(results).toHaveLength(6);
  const [entry] = report.entries;
  expect(entry?.counts.verdicts).toMatchObject({ holds: 4, failed: 2 });
  expect(entry?.unexpected[0]).toMatchObject({ seed: 2, message: "a worker thread ended with code 7" });
  expect(entry?.nondeterministic).toEqual([{ seed: 3, fingerprints: ["none", "f3"], divergence: null }]);
});

test("runs whose metrics nobody reads are not measured, unless their expectation needs one", async () => {
  const worker = program("unmeasured", `result.fingerprint = job.unmeasured === true ? "unmeasured" : "measured";`);
  const [mode] = request().modes;
  if (mode === undefined) throw new Error("there is a mode");
  const needs = { withinSeeds: 1, situations: [{ metric: "reads", share: 0 }] };
  const modes = [
    { ...mode, seeds: 1 },
    { ...mode, seeds: 1, expectation: { kind: "holds", meets: needs } },
  ] as const;
  const { results } = await run(request({ modes, unmeasured: true }), worker);
  expect(results.map(({ fingerprint }) => fingerprint)).toEqual(["unmeasured", "measured"]);
});

test("an interrupted run goes on where it was saved, and comes to the same report", async () => {
  // Seed 3 is unexpected. Its second run, which confirms that, is still to come when the run is interrupted.
  const worker = program(
    "resumed",
    `if (job.seed === 3) Object.assign(result, { verdict: "violated", findings: [{ kind: "read-refused" }] });`,
  );
  const asked = request({ listed: true });
  const { report: whole } = await run(asked, worker);

  const user = new AbortController();
  const first: SuiteRun = new SuiteRun(asked, {
    program: worker,
    interrupted: user.signal,
    onResult: ({ seed }) => {
      if (seed === 3) user.abort();
    },
  });
  expect((await first.run()).ended).toBe("interrupted");
  const path = join(folder, "run.json");
  new RunFile(path).save(first.state);
  const { saved } = new RunFile(path);
  expect(saved?.repeats.map(({ seed }) => seed)).toEqual([3]);

  // A case that was saved in the meantime is run as well, before the remaining seeds.
  const cases = suiteCases().slice(0, 1);
  const seeds: number[] = [];
  const interrupted = new AbortController().signal;
  const continued = new SuiteRun(
    { ...asked, cases },
    {
      program: worker,
      interrupted,
      saved,
      onResult: ({ seed }) => seeds.push(seed),
    },
  );
  const report = await continued.run();
  expect(seeds).toEqual([cases[0]?.plan.seed, 4, 5, 6]);
  expect(JSON.stringify(report.entries.slice(1))).toBe(JSON.stringify(whole.entries));
});

test("a run that is interrupted before its first result reports the time that it has taken", async () => {
  const user = new AbortController();
  const suite = new SuiteRun(request(), { program: program("silent", "return;"), interrupted: user.signal });
  const begun = performance.now();
  const running = suite.run();
  await expect.poll(() => existsSync(join(folder, "silent-1"))).toBe(true);
  const waited = Math.floor(performance.now() - begun) / 1000;
  user.abort();
  const { ended, entries, timings } = await running;
  expect({ ended, seeds: entries[0]?.counts.seeds }).toEqual({ ended: "interrupted", seeds: 0 });
  expect(timings.seconds).toBeGreaterThanOrEqual(waited);
});

test("a case runs again when a run goes on, so that an edited one does not keep its old result", async () => {
  const options = { program: program("edited", ""), interrupted: new AbortController().signal };
  const asked = request({ cases: suiteCases().slice(0, 1) });
  const first = new SuiteRun(asked, options);
  await first.run();
  const seeds: number[] = [];
  const onResult = ({ seed }: SeedResult): void => void seeds.push(seed);
  const report = await new SuiteRun(asked, { ...options, saved: first.state, onResult }).run();
  expect(seeds).toEqual([asked.cases[0]?.plan.seed]);
  expect(report.entries.map(({ counts }) => counts.seeds)).toEqual([1, 6]);
});

test("a saved run goes on with more seeds, and names the option that differs if it cannot go on", async () => {
  const worker = program("extended", "");
  const interrupted = new AbortController().signal;
  const few = new SuiteRun(request(), { program: worker, interrupted });
  await few.run();
  const saved = few.state;

  const more = request({ options: { ...OPTIONS, seeds: 8 }, listed: true });
  const seeds: number[] = [];
  const onResult = ({ seed }: SeedResult): unknown => seeds.push(seed);
  const report = await new SuiteRun(more, { program: worker, interrupted, saved, onResult }).run();
  expect(seeds).toEqual([7, 8]);
  expect(report.entries[0]).toMatchObject({ planned: 8, counts: { seeds: 8 } });

  const refusal = (changes: Partial<SuiteRequest>): string => {
    try {
      new SuiteRun(request(changes), { program: worker, interrupted, saved });
    } catch (error) {
      if (error instanceof OtherRunError) return wordsOf(error.said, "en");
      throw error;
    }
    return "";
  };
  const fewer = refusal({ options: { ...OPTIONS, seeds: 5 } });
  expect(fewer).toBe(say("en", "saved-run-fewer-seeds", { then: 6, now: 5 }));
  const base = refusal({ options: { ...OPTIONS, firstSeed: 9 } });
  expect(base).toBe(say("en", "saved-run-option", { option: "--seed-base", then: 1, now: 9 }));
  expect(refusal({ suite: "ci" })).toBe(say("en", "saved-run-option", { option: "--suite", then: "test", now: "ci" }));
  expect(refusal({ shard: { index: 1, of: 2 } })).toMatch(
    saying("saved-run-option", { option: "--shard", then: "–", now: "1/2" }),
  );
  expect(refusal({ options: { ...OPTIONS, scenarioHash: "1" } })).toMatch(saying("saved-run-scenario-changed"));
  expect(refusal({ modes: [] })).toMatch(saying("saved-run-options"));
});

test("the predicted number of seeds is the number drawn, in every shard", () => {
  for (const of of [1, 2, 3, 5]) {
    for (let index = 1; index <= of; index++) {
      const [mode] = request().modes;
      if (mode === undefined) throw new Error("there is a mode");
      const modes = [mode, { ...mode, seeds: 1 }, { ...mode, seeds: 9 }];
      const drawn = [...drawSeeds([6, 1, 9], 1, { index, of })].length;
      expect(seedsToRun(request({ modes, shard: { index, of } }))).toBe(drawn);
    }
  }
  expect(seedsToRun(request({ options: { ...OPTIONS, time: 60 } }))).toBe(Infinity);
});
