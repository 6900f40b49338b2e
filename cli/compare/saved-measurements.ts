import { existsSync } from "node:fs";
import * as v from "valibot";
import { parseMeasurements, type Measurements } from "../../evaluation/saved/measurements.ts";
import { fileError, readTextFile } from "../files/read-text-file.ts";
import { text } from "../terminal/usage-error.ts";

/** The file in the report folder in which `faultline compare --measure` saves its results. */
export const MEASUREMENTS_JSON = "measurements.json";

/** Reads the measurements at a path, or returns undefined if there is nothing. @throws UsageError like {@link readMeasurements} */
export function findMeasurements(path: string): Measurements | undefined {
  return existsSync(path) ? readMeasurements(path) : undefined;
}

/** Reads saved measurements. @throws UsageError that names the file and what is wrong with it */
export function readMeasurements(path: string): Measurements {
  const content = readTextFile("measurements", path);
  try {
    return parseMeasurements(JSON.parse(content));
  } catch (error) {
    if (error instanceof SyntaxError) {
      throw fileError("measurements", path, text("file-not-json", { reason: error.message }));
    }
    if (!(error instanceof v.ValiError)) throw error;
    const [issue] = error.issues as [v.BaseIssue<unknown>];
    const { expected, received } = issue;
    const params = { place: v.getDotPath(issue) ?? "–", expected: expected ?? "–", received };
    throw fileError("measurements", path, text("report-field", params));
  }
}
