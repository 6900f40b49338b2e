import { mergeReports, MergeError, type NamedReport } from "../../report/merge-reports.ts";
import { isHunt } from "../../report/hunt/hunt-summary.ts";
import { mergeHunts } from "../../report/hunt/merge-hunts.ts";
import { finishMergedHunt } from "../hunt/merge-parts.ts";
import { readBlob } from "../run/blob.ts";
import { ReporterSet } from "../reporters/reporter-set.ts";
import { counted } from "../../explain/describe-problem.ts";
import { casesAndModes } from "../reporters/wording.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import { defineCommand } from "../shell/command.ts";
import { REPORTER_OPTIONS } from "../../terminal/syntax.ts";
import { finishReport } from "../run/run-and-report.ts";
import { changedSince } from "../../loading/sources.ts";

export const merge = defineCommand({
  name: "merge",
  forms: [
    { usage: "BLOB...", help: "help-merge", options: { ...REPORTER_OPTIONS, verbose: { help: "help-verbose" } } },
  ],
  maxWords: Infinity,
  notes: [{ help: "help-exit-codes-of-run" }],

  async run({ values, lists, words: paths }, context) {
    if (paths.length === 0) throw new UsageError(text("error-which-blobs"), text("error-give-blobs"));
    const { out } = context;
    const reporters = new ReporterSet(lists.reporter, out);
    const blobs = paths.map(readBlob).sort((a, b) => (a.report.shard?.index ?? 1) - (b.report.shard?.index ?? 1));
    if (isHunt(blobs[0]?.report))
      return finishMergedHunt(
        join(blobs, mergeHunts),
        blobs,
        { reporters: lists.reporter, verbose: values.verbose },
        context,
      );
    const report = join(blobs, mergeReports);
    const shards = counted("shard", paths.length, out.language);
    const build = out.say("console-build", { build: report.build });
    const modes = report.entries.filter((entry) => entry.case === null);
    const [only] = modes;
    if (report.suite === null && only !== undefined) {
      const designs = modes.length === 1 ? only.topology : counted("design", modes.length, out.language);
      reporters.begin({ name: only.scenario, details: [designs, shards, build] });
    } else {
      reporters.begin({
        name: out.say("console-suite", { suite: report.suite ?? "" }),
        details: [casesAndModes(report.entries.length - modes.length, modes.length, out), shards, build],
      });
    }
    return finishReport(report, reporters, context);
  },
});

function join<Merged>(parts: readonly NamedReport[], mergeParts: (parts: readonly NamedReport[]) => Merged): Merged {
  try {
    const merged = mergeParts(parts);
    // The merge has checked that all shards ran the same sources, so it is enough to check the first shard.
    const [first] = parts as readonly [NamedReport];
    const path = changedSince(first);
    if (path !== undefined) throw new MergeError("merge-source-changed", { path, first: first.name });
    return merged;
  } catch (error) {
    if (error instanceof MergeError) throw new UsageError(text("error-merge", {}, { reason: error.said }));
    throw error;
  }
}
