/** Says how a hunt that went on past known findings has met them. */
import { DATA_MARKS } from "../explain/describe-data.ts";
import { counted } from "../explain/describe-problem.ts";
import { shellWord } from "../explain/replay-command.ts";
import { describeFinding, describeKnown } from "../report/describe-known.ts";
import type { HuntDetails } from "../report/hunt/hunt-schema.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";
import type { HuntOutcome, HuntRequest } from "./hunt-design.ts";
import { printable } from "../messages/printable.ts";
import { namesPlace } from "../runs/judge/naming/crash-stack.ts";

type RunCounts = Pick<HuntOutcome, "runs" | "knownRuns">;

/** Prints what became of the findings of earlier hunts, and of each case that the user has named. */
export function printKnown(
  out: Terminal,
  { known = [], gone = 0 }: Partial<Pick<HuntOutcome, "known" | "gone">>,
): void {
  if (gone > 0) printWrapped(out, `  ${out.say("hunt-gone", { gone })}`, "    ");
  for (const each of known) printWrapped(out, `  ${describeKnown(each, out.language)}`, "    ", out.yellow);
}

/** Prints the verdict of a hunt that has met known findings and nothing else. */
export function printNothingNew(out: Terminal, { runs, knownRuns }: RunCounts): void {
  const params = { runs: counted("run", runs, out.language), known: counted("run", knownRuns, out.language) };
  printWrapped(out, `${DATA_MARKS.allowed} ${out.say("hunt-nothing-new", params)}`, "  ", out.bold);
}

/** Prints the verdict of a hunt with new findings, and a line for each of them. */
export function printNewFindings(
  out: Terminal,
  { findings, runs, knownRuns }: RunCounts & Pick<HuntDetails, "findings">,
): void {
  const verdict = out.say(knownRuns === 0 ? "hunt-new" : "hunt-new-and-known", {
    findings: counted("new-finding", findings.length, out.language),
    runs: counted("run", runs, out.language),
    known: counted("run", knownRuns, out.language),
  });
  printWrapped(out, `${DATA_MARKS.broken} ${verdict}`, "  ", out.red);
  for (const found of findings) {
    // A crash that is known by its place has no error in its title.
    const { kind, stack, line, message } = found;
    const lacksError = kind === "node-crashed" && stack !== undefined && namesPlace({ stack, line });
    const parts = [
      counted("run", found.runs, out.language),
      describeFinding(found, out.language),
      ...(lacksError && message ? [printable(out.render(message))] : []),
      ...(found.case === null ? [] : [found.case]),
    ];
    // The line is not wrapped, so that a search of a log finds all of it.
    out.write(`  ${parts.join(" · ")}\n`);
  }
}

/**
 * Returns the options that make a command go on as this hunt did, after a space. They name each file, because the hunt
 * may have saved further cases in a known folder.
 */
export function knownOptions({ known }: HuntRequest): string {
  if (known === undefined) return "";
  return known.length === 0 ? " --keep-going" : ` --known ${known.map(({ file }) => shellWord(file)).join(" ")}`;
}
