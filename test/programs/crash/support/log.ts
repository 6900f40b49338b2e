import { createHash } from "node:crypto";
import { open, type FileHandle } from "node:fs/promises";
import { join } from "node:path";
import type { CrashTestOptions } from "../../../../programs/crash/index.ts";
import { syncFolder, textOf } from "./stores.ts";

const sumOf = (text: string): string => createHash("sha1").update(text).digest("hex");

/** Returns a line of a log: a checksum, a value and padding. */
export function lineOf(value: string, padding = 0): string {
  const body = `${value} ${".".repeat(padding)}`;
  return `${sumOf(body)} ${body}\n`;
}

/** Returns the lines of the log up to the first that is incomplete or damaged. */
export async function validLines(folder: string): Promise<string[]> {
  const lines = ((await textOf(join(folder, "log"))) ?? "").split(/(?<=\n)/);
  const bad = lines.findIndex((line) => !line.endsWith("\n") || line.slice(0, 40) !== sumOf(line.slice(41, -1)));
  return bad === -1 ? lines : lines.slice(0, bad);
}

export async function lastValue({ folder }: { readonly folder: string }): Promise<string> {
  return (await validLines(folder)).at(-1)?.split(" ")[1] ?? "";
}

export async function openLog(folder: string): Promise<FileHandle> {
  const log = await open(join(folder, "log"), "a");
  await syncFolder(folder);
  return log;
}

/** Tests a log that appends and syncs two records of this size. @param repairs whether it first cuts off a torn record */
export function logOf(padding: number, repairs = true): CrashTestOptions<string> {
  return {
    workload: async ({ folder, saved }) => {
      const log = await openLog(folder);
      if (repairs) await log.truncate((await validLines(folder)).join("").length);
      for (const value of ["one", "two"]) {
        await log.appendFile(lineOf(value, padding));
        await log.sync();
        saved(value);
      }
      await log.close();
    },
    check: lastValue,
  };
}
