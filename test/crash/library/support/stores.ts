import { open, readFile, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { codeOf } from "../../../../crash/library/disk/system-error.ts";
import type { CrashTestOptions } from "../../../../crash/library/index.ts";
import { crashTest, type CrashTestError } from "../../../../crash/library/index.ts";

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
  try {
    const report = await crashTest(options);
    throw new Error(`the test passed: ${JSON.stringify(report)}`);
  } catch (error) {
    return error as CrashTestError;
  }
}
