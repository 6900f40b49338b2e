import * as v from "valibot";
import { readSuiteReport, ReportFormatError, type SuiteReport } from "../../report/suite-report.ts";
import { build } from "../../files/build.ts";
import { text } from "../../terminal/usage-error.ts";
import { ProgressFile } from "./progress-file.ts";

const FORMAT = "faultline-run-1";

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
export class RunFile extends ProgressFile {
  /** What an earlier run saved. */
  readonly saved: SavedRun | undefined;

  /**
   * @throws UsageError if the file is no saved run, or one of another build, whose results must not be added to this
   *   one's
   */
  constructor(path: string) {
    super(path);
    const content = this.read();
    this.saved = content === undefined ? undefined : this.parse(content);
  }

  save(run: SavedRun): void {
    this.write({ format: FORMAT, build, ...run } satisfies Content);
  }

  private parse(content: unknown): SavedRun {
    const parsed = v.safeParse(savedRun, content);
    if (!parsed.success) throw this.error(text("saved-run-foreign"));
    const { report, positions, repeats, build: saved } = parsed.output;
    if (saved !== build) throw this.error(text("exploration-build", { saved, build }));
    try {
      return { report: readSuiteReport(report), positions, repeats };
    } catch (error) {
      if (!(error instanceof ReportFormatError)) throw error;
      throw this.error(error.said);
    }
  }
}
