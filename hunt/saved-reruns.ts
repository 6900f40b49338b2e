/**
 * Keeps the results of a story's further runs beside the case of a real server. They have a file of their own, because
 * earlier releases refuse a case with a field that they do not know.
 */
import { readFileSync } from "node:fs";
import * as v from "valibot";
import { EXPERIMENT_OUTCOMES } from "../explain/experiments/experiment.ts";
import type { KnownReruns } from "../explain/experiments/rerun-results.ts";
import { OutputError, writeOutput } from "../files/output-file.ts";
import { natural } from "../runs/plans/basic-schemas.ts";

const SCHEMA = 1;

/** What follows the name of a case in the name of the file with its results. */
export const RERUNS_SUFFIX = ".experiments";

const ext4Schema = v.strictObject({
  runs: natural,
  recurs: v.boolean(),
  posixOnlyLoss: v.boolean(),
  failsOtherwise: v.exactOptional(v.literal(true)),
});

const outcomeSchema = v.nullable(v.picklist([...EXPERIMENT_OUTCOMES, "same", "alike", "no"]));
const resultsSchema = v.objectWithRest(
  { ext4: v.exactOptional(v.nullable(ext4Schema)), remedy: v.exactOptional(v.null()) },
  outcomeSchema,
);
const fileSchema = v.strictObject({ schema: v.literal(SCHEMA), stories: v.record(v.string(), resultsSchema) });

function pathBeside(caseFile: string): string {
  return caseFile + RERUNS_SUFFIX;
}

/** Returns none if the file is missing or damaged, because the story can repeat its runs. */
export function readReruns(caseFile: string): KnownReruns {
  try {
    const { stories } = v.parse(fileSchema, JSON.parse(readFileSync(pathBeside(caseFile), "utf8")));
    return new Map(Object.entries(stories));
  } catch {
    return new Map();
  }
}

/** Writes nothing if no run was repeated. The case works without the file, so a failure to write it is no error. */
export function saveReruns(caseFile: string, known: KnownReruns = new Map()): void {
  if ([...known.values()].flatMap((results) => Object.values(results)).every((result) => result === null)) return;
  const content = { schema: SCHEMA, stories: Object.fromEntries(known) };
  try {
    writeOutput(pathBeside(caseFile), `${JSON.stringify(content, undefined, 2)}\n`);
  } catch (error) {
    if (!(error instanceof OutputError)) throw error;
  }
}
