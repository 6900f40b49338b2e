import { open, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { codeOf } from "../../../../programs/crash/disk/system-error.ts";
import type { CrashTestOptions } from "../../../../programs/crash/index.ts";
import { crashTest, type CrashTestError } from "../../../../programs/crash/index.ts";

type Write = (path: string, text: string) => Promise<void>;

/** Tests a store that keeps a number in one JSON file, written in the given way: it saves 1, and then 2. */
export function storeThat(write: Write): CrashTestOptions<number> {
  return {
    workload: async ({ folder, saved }) => {
      for (const n of [1, 2]) {
        await write(join(folder, "db.json"), JSON.stringify({ n }));
        saved(n);
      }
    },
    check: async ({ folder }) => {
      try {
        return (JSON.parse(await readFile(join(folder, "db.json"), "utf8")) as { readonly n: number }).n;
      } catch (error) {
        if (codeOf(error) === "ENOENT") return 0;
        throw error;
      }
    },
  };
}

export async function syncFolder(path: string): Promise<void> {
  const folder = await open(path);
  await folder.sync();
  await folder.close();
}

/** The ways to write a file, from the safest. */
export const ways = {
  /** Keeps every promise. */
  syncsAll: async (path: string, text: string) => {
    await writeFile(`${path}.tmp`, text, { flush: true });
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  },
  syncsTheFile: async (path: string, text: string) => {
    await writeFile(`${path}.tmp`, text, { flush: true });
    await rename(`${path}.tmp`, path);
  },
  syncsNothing: async (path: string, text: string) => {
    await writeFile(`${path}.tmp`, text);
    await rename(`${path}.tmp`, path);
  },
  writesInPlace: (path: string, text: string) => writeFile(path, text, { flush: true }),
  ignoresShortWrites: async (path: string, text: string) => {
    const file = await open(`${path}.tmp`, "w");
    await file.write(text);
    await file.sync();
    await file.close();
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  },
  ignoresFailedSyncs: async (path: string, text: string) => {
    const file = await open(`${path}.tmp`, "w");
    await file.writeFile(text);
    await file.sync().catch(() => undefined);
    await file.close();
    await rename(`${path}.tmp`, path);
    await syncFolder(dirname(path));
  },
} satisfies Record<string, Write>;

/** Returns the failure of a test that must fail. */
export async function failureOf<T>(options: CrashTestOptions<T>): Promise<CrashTestError> {
  const report = await crashTest(options).catch((error: unknown) => ({ error: error as CrashTestError }));
  if ("error" in report) return report.error;
  throw new Error(`the test passed: ${JSON.stringify(report)}`);
}

/** Returns the message of a test that must fail, after making sure that the code in it repeats the failure. */
export async function messageOf<T>(options: CrashTestOptions<T>): Promise<string> {
  const { message, only } = await failureOf(options);
  const again = await failureOf({ ...options, only });
  if (only === undefined || again.only !== only) throw new Error(`${message}\nis not repeated:\n${again.message}`);
  return message;
}

/** Returns the text of a file, or undefined if it does not exist. */
export function textOf(path: string): Promise<string | undefined> {
  return readFile(path, "utf8").catch((error: unknown) => {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  });
}

/** Reads JSON like a store of settings that starts afresh if its file is missing or damaged. */
export async function leniently<T>(path: string, otherwise: T): Promise<T> {
  try {
    return JSON.parse(await readFile(path, "utf8")) as T;
  } catch {
    return otherwise;
  }
}

/** Tests a lenient store that saves the given values in one JSON file. */
export function settingsThat<T>(write: Write, values: readonly T[], otherwise: T): CrashTestOptions<T> {
  return {
    workload: async ({ folder, saved }) => {
      for (const value of values) {
        await write(join(folder, "db.json"), JSON.stringify(value));
        saved(value);
      }
    },
    check: ({ folder }) => leniently(join(folder, "db.json"), otherwise),
  };
}
