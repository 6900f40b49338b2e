// @module-tag slow
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { setEnvironmentData } from "node:worker_threads";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import type { SeedResult } from "../../../cli/workers/worker-messages.ts";
import { Heartbeat } from "../../../cli/workers/worker-messages.ts";
import { SeedThread, WorkerPool, WorkerStartError } from "../../../cli/workers/worker-pool.ts";
import { bundleForNode } from "../../../tooling/programs/bundle-for-node.js";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "faultline-pool-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

const jobs = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ scenario: "any", topology: "any", seed: index + 1 }));

/** Until the test ends, the watchdog looks only when the test lets time pass. */
function holdWatchdog(): void {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
}

/** A worker that runs no simulation. `onMessage` is the source text that handles a seed. */
function program(name: string, onMessage: string): URL {
  const path = join(folder, `${name}.mjs`);
  writeFileSync(
    path,
    `import { appendFileSync, readFileSync, readlinkSync } from "node:fs";
     import { parentPort, workerData } from "node:worker_threads";
     if (process.platform === "linux") parentPort.postMessage({ type: "ready", thread: readlinkSync("/proc/thread-self") });
     parentPort.on("message", ({ job }) => { ${onMessage} });`,
  );
  return pathToFileURL(path);
}

test("a node's code that loops or waits for ever is stopped, and the error names the place and our limit", async () => {
  const worker = pathToFileURL(await bundleForNode(join(import.meta.dirname, "../looping-worker.ts"), folder));
  const failures = new Map<number, SeedResult["failure"]>();
  vi.stubEnv("FAULTLINE_TIMEOUT_FACTOR", "0.02");
  onTestFinished(() => void vi.unstubAllEnvs());
  const pool = new WorkerPool({ workers: 2, program: worker });
  await pool.run(
    jobs(3).filter(({ seed }) => seed !== 2),
    ({ seed, failure }) => failures.set(seed, failure),
  );
  const remedy = "this limit is Faultline's, and FAULTLINE_TIMEOUT_FACTOR multiplies it";
  const messageOf = (seed: number) => failures.get(seed)?.message.replace(/event \d+/, "event N");
  expect(messageOf(1)).toBe(
    `endless loop in the code of n2 (spinner), in event N: no progress in 0.4 s of CPU time; ${remedy}`,
  );
  expect(failures.get(1)?.place.lastEvents.length).toBeGreaterThan(0);
  // Other systems do not tell which thread has used the processor.
  const wait = "endless wait in the code of n2 (spinner), in event N: no progress in 1.2 s of waiting, in real time";
  expect(messageOf(3)).toContain(process.platform === "linux" ? `${wait}; ${remedy}` : remedy);
});

describe("a run that hangs is repeated", () => {
  /** A worker that hangs after some events. `attempt` counts the threads that ran the seed, from 1. */
  function hanging(name: string, hangAfter: string): URL {
    return program(
      name,
      `const log = ${JSON.stringify(join(folder, `${name}.log`))};
       appendFileSync(log, "x");
       const attempt = readFileSync(log, "utf8").length;
       const heartbeat = new Int32Array(workerData);
       heartbeat[${Heartbeat.EVENTS}] = ${hangAfter};
       // Only a thread that hangs is watched, so that a busy machine cannot make another look like one.
       if ((${hangAfter}) !== undefined) for (heartbeat[${Heartbeat.RUNNING}] = 1; ; );
       parentPort.postMessage({ type: "result", result: { seed: job.seed, verdict: "holds", attempt } });`,
    );
  }

  async function resultOf(worker: URL): Promise<SeedResult | undefined> {
    const results: SeedResult[] = [];
    await new WorkerPool({ workers: 1, program: worker, timeout: 200 }).run(jobs(1), (result) => results.push(result));
    expect(results).toHaveLength(1);
    return results[0];
  }

  test("and if it ends the second time, for example after the machine slept, that result counts", async () => {
    const result = await resultOf(hanging("stalled", "attempt === 1 ? 7 : undefined"));
    expect(result).toEqual({ seed: 1, verdict: "holds", attempt: 2 });
  });

  test("and is nondeterministic if it hangs in another event the second time", async () => {
    const result = await resultOf(hanging("straying", "attempt === 1 ? 7 : 9"));
    expect(result?.verdict).toBe("failed");
    expect(result?.failure?.message).toContain(
      "hung after 7 events, and after 9 the second time, so it is nondeterministic",
    );
  });

  test("and if it hangs before its first event, drawing the plan is to blame", async () => {
    const result = await resultOf(hanging("drawing", "0"));
    expect(result?.failure?.message).toContain(
      "endless loop while the plan is generated or its database is prepared: no progress",
    );
  });

  test("unless it prepares a database, which counts as progress", async () => {
    const worker = program(
      "preparing",
      `const heartbeat = new Int32Array(workerData);
       heartbeat[${Heartbeat.RUNNING}] = 1;
       for (;;) Atomics.add(heartbeat, ${Heartbeat.PREPARING}, 1);`,
    );
    holdWatchdog();
    const thread = new SeedThread(worker, 200);
    const outcome = thread.run(jobs(1)[0]);
    for (let waited = 0; waited < 1_000; waited += 50) {
      for (const { steps } = thread; thread.steps === steps;) await nextTurn();
      vi.advanceTimersByTime(50);
    }
    await thread.end();
    expect(await outcome).toEqual({ kind: "stopped" });
  });

  test("and no node is blamed if it does not reach that event the third time", async () => {
    const result = await resultOf(hanging("fleeting", "attempt <= 2 ? 7 : undefined"));
    expect(result?.failure?.message).toMatch(/hung twice after 7 events, and never came so far the third time/);
  });
});

test("a program that cannot start is reported once, not for every seed", async () => {
  const pool = new WorkerPool({ workers: 2, program: pathToFileURL(join(folder, "missing.mjs")) });
  const results: SeedResult[] = [];
  await expect(pool.run(jobs(1000), (result) => results.push(result))).rejects.toThrow(WorkerStartError);
  expect(results).toEqual([]);
});

test("several workers run each seed once", async () => {
  const echo = program("echo", `parentPort.postMessage({ type: "result", result: { seed: job.seed } });`);
  const seeds: number[] = [];
  await new WorkerPool({ workers: 3, program: echo }).run(jobs(50), ({ seed }) => seeds.push(seed));
  expect(seeds.sort((a, b) => a - b)).toEqual(jobs(50).map(({ seed }) => seed));
});

test("a worker that started early is the first to work, and gets the trace that was read after its start", async () => {
  const answer = "{ seed: job.seed, fingerprint: threadId + ' ' + job.trace }";
  const early = program(
    "early",
    `import("node:worker_threads").then(({ threadId }) => parentPort.postMessage({ type: "result", result: ${answer} }));`,
  );
  const started = SeedThread.early(early);
  setEnvironmentData("any", "the trace");
  const threads: string[][] = [];
  const pool = new WorkerPool({ workers: 1, program: early, started });
  await pool.run(jobs(2), ({ fingerprint }) => threads.push(fingerprint.split(/ (.*)/)));
  setEnvironmentData("any");
  const [[thread], [other]] = threads as [string[], string[]];
  expect(threads.map(([, trace]) => trace)).toEqual(["the trace", "undefined"]);
  expect(other).toBe(thread);
});

test("if a worker dies or reports an error, only its current seed fails", async () => {
  const done = `parentPort.postMessage({ type: "result", result: { seed: job.seed } });`;
  const dying = program("dying", `if (job.seed === 2) process.exit(3); ${done}`);
  const failing = program(
    "failing",
    `if (job.seed === 2) parentPort.postMessage({ type: "error", seed: 2, message: "broken" }); else ${done}`,
  );
  for (const [worker, reason] of [
    [dying, "a worker thread ended with code 3"],
    [failing, "broken"],
  ] as const) {
    const results: SeedResult[] = [];
    await new WorkerPool({ workers: 1, program: worker }).run(jobs(4), (result) => results.push(result));
    expect(results.map(({ seed, failure }) => [seed, failure?.message])).toEqual([
      [1, undefined],
      [2, reason],
      [3, undefined],
      [4, undefined],
    ]);
  }
});

test("judging may take longer than the watchdog waits", async () => {
  const slow = program(
    "slow",
    `const end = Date.now() + 600; while (Date.now() < end);
    parentPort.postMessage({ type: "result", result: { seed: job.seed } });`,
  );
  const results: SeedResult[] = [];
  const pool = new WorkerPool({ workers: 1, program: slow, timeout: 200 });
  await pool.run(jobs(1), (result) => results.push(result));
  expect(results).toEqual([{ seed: 1 }]);
});

test("a job that makes progress is ended at its own limit of CPU time, and the next job runs", async () => {
  const costly = program(
    "costly",
    `while (job.seed === 1) Atomics.add(new Int32Array(workerData), ${Heartbeat.EVENTS}, 1);
    parentPort.postMessage({ type: "result", result: { seed: job.seed } });`,
  );
  const results: SeedResult[] = [];
  const limited = jobs(2).map((job) => ({ ...job, maxCpuSeconds: 0.5 }));
  await new WorkerPool({ workers: 1, program: costly, timeout: 200 }).run(limited, (result) => results.push(result));
  expect(results.map(({ isOutOfCpuTime }) => isOutOfCpuTime)).toEqual([true, undefined]);
});

test("a run can be stopped early, even during an endless seed", async () => {
  const hanging = program("hanging", `for (;;);`);
  const pool = new WorkerPool({ workers: 2, program: hanging });
  const run = pool.run(jobs(10), () => undefined);
  setTimeout(() => void pool.stop(), 300);
  await run;
});

test("an interruption ends a run, and keeps the next one from starting", async () => {
  const user = new AbortController();
  const options = { workers: 1, program: program("interrupted", `for (;;);`), interrupted: user.signal };
  const seeds: number[] = [];
  const run = new WorkerPool(options).run(jobs(2), ({ seed }) => seeds.push(seed));
  setTimeout(() => user.abort(), 100);
  await run;
  await new WorkerPool(options).run(jobs(2), ({ seed }) => seeds.push(seed));
  expect(seeds).toEqual([]);
});
