import { existsSync, readFileSync } from "node:fs";
import { writeOutput } from "../../files/output-file.ts";
import type { JudgedMutant } from "./messages.ts";

/** The parameters that must match for a run to resume from saved results. */
export interface Circumstances {
  /** Identifies the sources. */
  readonly state: string;
  readonly seed: number;
  readonly budget: number;
}

/** Results by the number of their mutant. */
export type Results = Map<number, JudgedMutant>;

/**
 * Loads saved results; none if there is no file.
 *
 * @throws Error if the file is not one of results, or of other circumstances
 */
export function loadResults(path: string, wanted: Circumstances): Results {
  if (!existsSync(path)) return new Map();
  let saved: (Circumstances & { readonly results?: readonly (readonly [number, JudgedMutant])[] }) | null;
  try {
    saved = JSON.parse(readFileSync(path, "utf8")) as typeof saved;
  } catch {
    saved = null;
  }
  if (saved?.results === undefined) throw new Error(`${path} has no results of mutants: name another file`);
  for (const name of ["state", "seed", "budget"] as const) {
    if (saved[name] === wanted[name]) continue;
    const what = name === "state" ? "sources" : name;
    throw new Error(`${path} belongs to other ${what} (${saved[name]}, not ${wanted[name]}): name another file`);
  }
  return new Map(saved.results);
}

/** Saves results atomically. */
export function saveResults(path: string, circumstances: Circumstances, results: Results): void {
  writeOutput(path, JSON.stringify({ ...circumstances, results: [...results] }));
}
