/** Keeps what runs of a real program have shown for later commands, as long as all their inputs stay the same. */
import { readdirSync, statSync } from "node:fs";
import { furtherInputs } from "../files/further-inputs.ts";
import { findCacheEntry, isCacheOn, type CacheEntry, type CacheFolder } from "../files/result-cache.ts";
import { warnings, type Warning } from "../host/warnings.ts";
import { hashFile } from "../programs/files/hash-once.ts";
import { RealFile } from "../programs/files/real-file.ts";
import { hashProgram } from "../runs/program-hashes.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { findAdapterInputs } from "./adapter-inputs.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/** The times of files may lag behind the clock by some milliseconds. */
const CLOCK_LAG = 50;
/** This module is loaded before any file of the user, so the thread may have read another content of a newer file. */
const LOADED_AT = Date.now() - CLOCK_LAG;

type FileHashes = readonly (readonly [path: string, hash: string])[];

interface SavedRuns<Result> {
  readonly result: Result;
  /** The files that the program has asked for only during its runs, so that they cannot be a part of the key. */
  readonly furtherFiles: FileHashes;
  readonly warnings: readonly Warning[];
}

/** The place of one result in the cache. */
export class CachedRuns<Result> {
  private readonly entry: CacheEntry<SavedRuns<Result>>;

  /**
   * Returns undefined if the result may depend on something unknown. This hashes the program's host folders, which may
   * take seconds the first time.
   *
   * @param design one that this thread has loaded from its path
   * @param variant tells apart the results of one kind that a design has
   */
  static find<Result>(
    design: Topology,
    kind: string,
    variant: string,
    folder?: CacheFolder,
  ): CachedRuns<Result> | undefined {
    if (!isCacheOn() || !isOwnDesign(design.id)) return undefined;
    const inputs = unlessUnreadable(() => describeInputs(design));
    return inputs && new CachedRuns(findCacheEntry(kind, [variant, inputs], folder));
  }

  private constructor(entry: CacheEntry<SavedRuns<Result>>) {
    this.entry = entry;
  }

  /** Returns the saved result if it is still valid. It then has the effects that its runs would have had. */
  recall(isUsable: (result: Result) => boolean = () => true): Result | undefined {
    const saved = this.entry.read();
    if (saved === undefined || !isUsable(saved.result)) return undefined;
    if (saved.furtherFiles.some(([path, hash]) => unlessUnreadable(() => hashPath(path)) !== hash)) return undefined;
    for (const warning of saved.warnings) warnings.add(warning);
    // Other results may come to depend on this one.
    furtherInputs.add(...saved.furtherFiles.map(([path]) => path));
    return saved.result;
  }

  /** Makes the runs, and saves their result unless one has failed, perhaps for a reason of this moment, such as a lack of memory. */
  async record(makeRuns: () => Promise<Result>, hasFailed: (result: Result) => boolean): Promise<Result> {
    const { result, added } = await warnings.collect(makeRuns);
    const paths = furtherInputs.list();
    if (hasFailed(result) || paths === undefined) return result;
    const furtherFiles = unlessUnreadable(() => hashIfUnchanged(paths));
    if (furtherFiles !== undefined) this.entry.write({ result, furtherFiles, warnings: added });
    return result;
  }
}

function describeInputs(design: Topology): object | undefined {
  const program = realProgramOf(design);
  const file = withoutChanges(design.id);
  const adapter = file.endsWith(".wasm") ? { files: [], variables: [] } : findAdapterInputs(file);
  const files = adapter && hashIfUnchanged(adapter.files);
  // No run confirms a cached result, so its key also has the variables that the adapter might read.
  const hashes = files && [files, program, program && hashProgram(program)];
  // The variable decides where a running program finds further libraries.
  return hashes && [design.id, process.cwd(), process.env["LD_LIBRARY_PATH"], adapter.variables, hashes];
}

/** Returns undefined if a file may have changed since this thread has read it. */
function hashIfUnchanged(paths: readonly string[]): FileHashes | undefined {
  const hashes = paths.map((path) => [path, hashPath(path)] as const);
  const isNew = (path: string): boolean => (statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0) >= LOADED_AT;
  return paths.some(isNew) ? undefined : hashes;
}

/** A program sees only the names in a folder. */
function hashPath(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() === true) return JSON.stringify(readdirSync(path).sort());
  return stats?.isFile() === true ? hashFile(new RealFile(path, stats)) : "missing";
}

/** The profile itself reports a file that it needs and cannot read. */
function unlessUnreadable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
