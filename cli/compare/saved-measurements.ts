import { existsSync, renameSync } from "node:fs";
import * as v from "valibot";
import { noMeasurements, parseMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import type { Size } from "../../evaluation/scale.ts";
import { isMeasuredAlike, type System } from "../../evaluation/system.ts";
import { writeOutput } from "../../files/output-file.ts";
import { parseJsonFile } from "../../files/parse-json-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import type { Terminal } from "../../terminal/terminal.ts";
import { text } from "../../terminal/usage-error.ts";

/** The file in the report folder in which `faultline compare --measure` saves its results. */
export const MEASUREMENTS_JSON = "measurements.json";

/**
 * Reads the measurements at a path, or returns undefined if there is nothing.
 *
 * @throws UsageError like {@link readMeasurements}
 */
export function findMeasurements(path: string): Measurements | undefined {
  return existsSync(path) ? readMeasurements(path) : undefined;
}

/** Reads saved measurements. @throws UsageError that names the file and what is wrong with it */
export function readMeasurements(path: string): Measurements {
  const content = parseJsonFile("measurements", path, readTextFile("measurements", path));
  try {
    return parseMeasurements(content);
  } catch (error) {
    if (!(error instanceof v.ValiError)) throw error;
    const [issue] = error.issues as [v.BaseIssue<unknown>];
    const { expected, received } = issue;
    const params = { place: v.getDotPath(issue) ?? "–", expected: expected ?? "–", received };
    throw fileError("measurements", path, text("report-field", params));
  }
}

/** Measurements to which seeds can be added. */
export type OpenMeasurements = Measurements & { readonly size: Size };

/**
 * Returns the measurements to continue at a path. Those of another system or method must not be mixed with new ones, so
 * they move to a file beside it.
 */
export function openMeasurements(path: string, system: System, size: Size, err: Terminal): OpenMeasurements {
  const saved = findMeasurements(path);
  if (saved?.size === size && isMeasuredAlike(saved.system, system)) return { ...saved, system, size };
  if (saved !== undefined) {
    let number = 1;
    while (existsSync(`${path}.${number}`)) number++;
    renameSync(path, `${path}.${number}`);
    err.write(`${err.say("designs-moved", { path, to: `${path}.${number}` })}\n`);
  }
  return { ...noMeasurements(system, size), size };
}

/** Writes one line for each batch, so that versions of the file can be compared. */
export function saveMeasurements(path: string, { batches, ...rest }: Measurements): void {
  const head = JSON.stringify(rest).slice(0, -1);
  writeOutput(path, `${head},"batches":[\n${batches.map((batch) => JSON.stringify(batch)).join(",\n")}\n]}\n`);
}
