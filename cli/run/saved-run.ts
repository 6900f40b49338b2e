import { existsSync } from "node:fs";
import * as v from "valibot";
import { readSuiteReport, ReportFormatError, type SuiteReport } from "../../report/suite-report.ts";
import { build } from "../../files/build.ts";
import { OutputError, writeOutput } from "../../files/output-file.ts";
import { fileError, readTextFile } from "../../files/read-text-file.ts";
import { text, type Text, type UsageError } from "../../terminal/usage-error.ts";

const FORMAT = "faultline-run-1";
/** Milliseconds between two saves. */
const SAVE_EVERY = 30_000;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
/** The digest of a seed's run, with which a second run is compared to detect nondeterminism. */
const seedDigest = v.strictObject({ signature: v.string(), fingerprint: v.string() });

const savedRun = v.strictObject({
  format: v.literal(FORMAT),
  build: v.string(),
  report: v.unknown(),
  /** For each entry of the report, the seeds that it has not finished: from `next` on, and those of `open`. */
  positions: v.array(v.strictObject({ next: count, open: v.array(count) })),
  /** Seeds whose unexpected result is still to be confirmed, with the index of their entry. */
  repeats: v.array(
    v.strictObject({ entry: count, seed: count, before: seedDigest, differently: v.optional(seedDigest) }),
  ),
});

type Content = v.InferOutput<typeof savedRun>;
export type SeedDigest = v.InferOutput<typeof seedDigest>;

/** The state of a run that has not ended. Another run of the same seeds continues from here. */
export interface SavedRun extends Pick<Content, "positions" | "repeats"> {
  /** What the finished seeds came to, in the form of a shard's report, which can be added to others. */
  readonly report: SuiteReport;
}

/** The file of a run that can be interrupted and continued. */
export class RunFile {
  /** What an earlier run saved. */
  readonly saved: SavedRun | undefined;
  /** The error of the last save, if it failed. */
  problem: OutputError | undefined;
  private readonly path: string;
  private savedAt = -Infinity;

  /**
   * @throws UsageError if the file is no saved run, or one of another build, whose results must not be added to this
   *   one's
   */
  constructor(path: string) {
    this.path = path;
    this.saved = load(path);
  }

  /** Saves a state atomically. A run goes on if that fails, since its results are worth more than the file. */
  save(run: SavedRun): void {
    const content: Content = { format: FORMAT, build, ...run };
    this.savedAt = performance.now();
    this.problem = undefined;
    try {
      writeOutput(this.path, `${JSON.stringify(content)}\n`);
    } catch (error) {
      if (!(error instanceof OutputError)) throw error;
      this.problem = error;
    }
  }

  /** Whether it is time to save again. */
  get isDue(): boolean {
    return performance.now() - this.savedAt >= SAVE_EVERY;
  }

  /** Returns an error that names the file. */
  error(reason: Text): UsageError {
    return runError(this.path, reason);
  }
}

/** Returns undefined if the file does not exist. */
function load(path: string): SavedRun | undefined {
  if (!existsSync(path)) return undefined;
  const written = readTextFile("run", path);
  let content: unknown;
  try {
    content = JSON.parse(written);
  } catch {
    // Reported below, like other files that are not saved runs.
  }
  const parsed = v.safeParse(savedRun, content);
  if (!parsed.success) throw runError(path, text("saved-run-foreign"));
  const { report, positions, repeats, build: saved } = parsed.output;
  if (saved !== build) throw runError(path, text("exploration-build", { saved, build }));
  try {
    return { report: readSuiteReport(report), positions, repeats };
  } catch (error) {
    if (!(error instanceof ReportFormatError)) throw error;
    throw runError(path, error.said);
  }
}

function runError(path: string, reason: Text): UsageError {
  return fileError("run", path, reason, text("saved-run-hint"));
}
