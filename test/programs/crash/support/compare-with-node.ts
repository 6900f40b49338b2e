import { deepStrictEqual } from "node:assert";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
// Replaces Node's functions.
import "../../../../programs/crash/index.ts";
import { FOLDER } from "../../../../programs/crash/disk/root.ts";
import { createDiskContext } from "../../../../programs/crash/disk/disk-context.ts";
import { releaseIfIdle } from "../../../../programs/crash/leftovers.ts";
import { beginProcess, endProcesses, live } from "../../../../programs/crash/node-fs/scope.ts";
import { emptyDisk } from "../../../../programs/crash/stage.ts";
import { contentOf, perform, steps } from "./steps.ts";

/** Runs a program in a real folder and in a simulated one. @returns what it returned and left in each */
export async function onBothDisks(
  program: (folder: string) => unknown,
): Promise<{ real: unknown; simulated: unknown }> {
  const run = async (folder: string): Promise<unknown> => [await program(folder), contentOf(folder)];
  const folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "faultline-same-")));
  try {
    const real = await run(folder);
    return { real, simulated: await live(beginProcess(emptyDisk(createDiskContext(0), "ext4")), () => run(FOLDER)) };
  } finally {
    endProcesses();
    await releaseIfIdle();
    fs.rmSync(folder, { recursive: true });
  }
}

/** Holds if random calls give the same results, errors and files on both disks. */
export const sameAsNode = fc.asyncProperty(steps, async (drawn) => {
  const { real, simulated } = await onBothDisks(async (folder) => {
    const results: unknown[] = [];
    for (const step of drawn) results.push(await perform(folder, step));
    return results;
  });
  deepStrictEqual(simulated, real);
});
