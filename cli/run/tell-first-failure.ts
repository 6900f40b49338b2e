import { join } from "node:path";
import { fileReplay } from "../../explain/replay-command.ts";
import { OutputError } from "../../files/output-file.ts";
import { saveCase } from "../../hunt/case-file.ts";
import type { Case } from "../../runs/plans/case.ts";
import { REPORT_FOLDER } from "../inputs/saved-report.ts";
import type { Story } from "../../explain/story/story.ts";
import { entryName } from "../../report/describe-entry.ts";
import { caseReplay } from "../../report/describe-retest.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { printStory } from "../../terminal/print-story.ts";
import { printWrapped, textTerminal } from "../../terminal/terminal.ts";
import { readSubject } from "../inputs/read-case.ts";
import { subjectOfEntry } from "../replay/entry-subject.ts";
import { replayPlan } from "../replay/replay-plan.ts";
import type { ExplainedSeed } from "../reporters/reporter.ts";
import type { CommandContext } from "../shell/command.ts";
import { listViolations } from "./report-extras.ts";
import type { SavedFailure } from "./save-failures.ts";

/** The story shares the screen with the list of failures above it. */
const MAX_LINES = 25;

/**
 * Prints the story of the first violation of a run that this command has made.
 *
 * @param explained the stories that this command has told already; a shrunk one comes with its case
 * @param saved the cases that this command has saved
 */
export async function tellFirstFailure(
  report: SuiteReport,
  explained: readonly (Pick<ExplainedSeed, "entry" | "story"> & { readonly case?: Case })[],
  saved: readonly SavedFailure[],
  context: CommandContext,
): Promise<void> {
  const { out, interrupted } = context;
  const [first] = listViolations(report);
  if (first === undefined || interrupted.aborted) return;
  const { entry, seed } = first;
  out.write("\n");
  // If another run has failed in place of a case, the case's own file does not replay the story.
  const passedCase = entry.retest?.run === undefined ? null : entry.case;
  const newCase = passedCase === null ? undefined : saved.find((each) => each.entry === entry)?.path;
  if (passedCase === null) printWrapped(out, out.say("run-first-failure", { name: entryName(entry) }));
  else {
    printWrapped(out, out.say("run-first-failure-of-other-run", { file: passedCase }));
    out.write(`  ${out.cyan(newCase === undefined ? caseReplay(passedCase, [entry]) : fileReplay(newCase))}\n`);
  }
  const known = newCase === undefined ? explained.find((each) => each.entry === entry) : undefined;
  let story: Story | undefined = known?.story;
  if (story === undefined) {
    const subject = await (newCase === undefined ? subjectOfEntry(report, entry, seed) : readSubject(newCase));
    const silent = { ...context, out: textTerminal(out.language) };
    await replayPlan(subject, { hasEndedBefore: true }, silent, (told) => void (story = told));
  }
  if (story !== undefined) printStory(out, story, { maxLines: MAX_LINES });
  const path = known?.case && saveShrunk(known.case);
  if (path !== undefined) out.write(`  ${out.say("console-replay")} ${out.cyan(fileReplay(path))}\n`);
}

/**
 * The seed would replay the long run, so the shrunk one needs a file. Nobody has asked for that file, so a folder that
 * cannot be written only costs the command.
 */
function saveShrunk(shrunk: Case): string | undefined {
  try {
    return saveCase(shrunk, { folder: join(REPORT_FOLDER, "shrunk") });
  } catch (error) {
    if (error instanceof OutputError) return undefined;
    throw error;
  }
}
