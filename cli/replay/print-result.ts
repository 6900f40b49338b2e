import type { Story } from "../../explain/story/story.ts";
import type { RunReport } from "../../runs/run.ts";
import { printStory, type StoryRows } from "../../terminal/print-story.ts";
import { countLines, type Terminal } from "../../terminal/terminal.ts";
import { printVerdict, type VerdictView } from "./print-verdict.ts";

/** A replay without options fits one screen. */
const MAX_LINES = 40;

interface ResultView extends VerdictView {
  /** The number of lines that the replay has already printed. */
  readonly linesAbove: number;
  readonly rows?: StoryRows | undefined;
}

/** Prints the story and the verdict of a run. The story gets the lines that the rest of the replay leaves. */
export function printResult(out: Terminal, story: Story | undefined, report: RunReport, view: ResultView): void {
  const linesBelow = countLines(out.language, (draft) => printVerdict(draft, report, view));
  const maxLines = view.verbose ? Infinity : MAX_LINES - view.linesAbove - linesBelow;
  if (story !== undefined) printStory(out, story, { maxLines, rows: view.rows });
  printVerdict(out, report, view);
}
