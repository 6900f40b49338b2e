// @module-tag posix
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { CrashJob } from "../../../cli/crash/crash-messages.ts";
import { CrashPool, CrashWorkerError } from "../../../cli/crash/crash-pool.ts";

let folder = "";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "faultline-crash-pool-"));
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

/** A worker that explores nothing. `onJob` is the source text that handles a job. */
function program(name: string, onJob: string): URL {
  const path = join(folder, `${name}.mjs`);
  writeFileSync(
    path,
    `import { parentPort } from "node:worker_threads";
     const say = (message) => parentPort.postMessage(message);
     parentPort.on("message", ({ job }) => { ${onJob} });`,
  );
  return pathToFileURL(path);
}

const jobs = (count: number): CrashJob[] =>
  Array.from({ length: count }, (_, index) => ({ kind: "rot", workload: "any", seed: index + 1, moments: 1, bits: 1 }));

async function explored(worker: URL): Promise<{ seeds: number[]; tried: number[] }> {
  const seeds: number[] = [];
  const tried: number[] = [];
  const pool = new CrashPool({ workers: 2, program: worker });
  await pool.run(jobs(6)[Symbol.iterator](), {
    result: ({ job }) => seeds.push(job.seed),
    progress: (count) => tried.push(count),
  });
  return { seeds: seeds.sort((a, b) => a - b), tried };
}

test("each job is done once, and its progress is reported", async () => {
  const { seeds, tried } = await explored(
    program("sound", `say({ type: "progress", tried: 5 }); say({ type: "result", result: { job } });`),
  );
  expect(seeds).toEqual([1, 2, 3, 4, 5, 6]);
  expect(tried).toHaveLength(6);
  // Progress is the sum over the running threads. Finished jobs no longer count.
  for (const count of tried) expect([5, 10]).toContain(count);
});

describe("a job that fails ends the exploration, and the error names it", () => {
  test.each([
    ["dies", `process.exit(4);`, "a worker thread ended with code 4"],
    ["refuses", `say({ type: "error", message: "no such workload" });`, "no such workload"],
  ])("if the worker %s", { tags: ["slow"] }, async (name, fault, reason) => {
    const worker = program(name, `if (job.seed === 3) { ${fault} } else say({ type: "result", result: { job } });`);
    const exploring = explored(worker);
    await expect(exploring).rejects.toThrow(CrashWorkerError);
    await expect(exploring).rejects.toThrow(new RegExp(`^any, seed 3 \\(rot\\): (${reason})`));
  });

  // No healthy job runs beside it, since a busy machine could make that miss the short timeout too.
  test("if the worker hangs", { tags: ["slow"] }, async () => {
    const pool = new CrashPool({ workers: 1, program: program("hangs", `for (;;);`), timeout: 100 });
    const exploring = pool.run(jobs(3).slice(2).values(), { result: () => undefined, progress: () => undefined });
    await expect(exploring).rejects.toThrow(CrashWorkerError);
    await expect(exploring).rejects.toThrow(/^any, seed 3 \(rot\): no progress in .* FAULTLINE_TIMEOUT_FACTOR/);
  });
});
