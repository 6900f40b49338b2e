import { chooseDesign } from "../../evaluation/choice/choose.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../evaluation/standard-systems.ts";
import { overviewText } from "../../report/choice/reason.ts";
import { comparisonsOf, type ComparedMode } from "../../report/comparison/compare.ts";
import { designOf } from "../../report/comparison/grades.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { designRows } from "../../report/designs/design-rows.ts";
import { isMessageId, type MessageId } from "../../report/messages/english.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { worstFinding } from "../../runs/tally.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { counted, entryName, problemText, replayOf, worstSeed } from "../reporters/wording.ts";
import { openCommand } from "../terminal/open-command.ts";
import { displayWidth, fit, wrap, type Terminal } from "../terminal/terminal.ts";
import { printSummary } from "./print-designs.ts";

const COLUMNS = ["highest-rate", "write-p99-under-load", "read-p99-under-load", "writes-back", "lost-time"] as const;

/**
 * Prints what a newcomer wants to know, on one screen: which design to choose, what held and what broke, the main figures,
 * and the next commands.
 *
 * @param html the path of the report page
 */
export function printOverview(out: Terminal, report: SuiteReport, measurements: Measurements, html: string): void {
  const choice = chooseDesign(MAIN_DESIGNS, measurements);
  const sentence = overviewText(choice, measurements.system, out.language);
  out.write(`\n${wrap(sentence, out.width, "").map(out.bold).join("\n")}\n\n`);
  const design = choice.fitting[0]?.topology.id ?? "";
  if (report.entries.some(({ topology, counts }) => topology === design && counts.verdicts.violated > 0)) {
    paragraph(out, out.say("decide-warning", { design }), out.red);
  }
  printVerdicts(out, report);
  out.write("\n");
  const rows = designRows(measurements).filter(({ design }) => MAIN_DESIGNS.some(({ id }) => id === design));
  printSummary(out, rows, COLUMNS);
  paragraph(out, out.say("start-table", { rate: measurements.system.load.rate }), out.dim);
  out.write("\n");
  printNext(out, report, html);
}

function paragraph(out: Terminal, text: string, paint: Terminal["dim"]): void {
  out.write(`${wrap(text, out.width, "  ").map(paint).join("\n")}\n`);
}

/** Gives each mode one verdict over all scenarios. */
function printVerdicts(out: Terminal, report: SuiteReport): void {
  const entries = comparisonsOf(report).flatMap(({ modes }) => modes);
  const topologies = [...new Set(entries.map(({ topology }) => topology))];
  const of = (topology: string): ComparedMode[] => entries.filter((entry) => entry.topology === topology);
  const held = topologies.filter((topology) => of(topology).every(({ consistency }) => consistency.held));
  const broken = topologies.flatMap((topology) => of(topology).find(({ consistency }) => consistency.broken) ?? []);
  const open = topologies.filter((id) => !held.includes(id) && !broken.some(({ topology }) => topology === id));
  if (held.length > 0) {
    const runs = Math.min(...held.map((id) => of(id).reduce((sum, { entry }) => sum + entry.counts.seeds, 0)));
    const params = { count: held.length, runs: counted("run", runs, out), share: zeroFailureUpperBound(runs) };
    paragraph(out, `✔ ${out.say("start-held", params)}`, out.green);
    paragraph(out, `  ${byDesign(out, held)}`, (line) => line);
  }
  if (broken.length > 0) {
    const isForeseen = broken.every(({ entry }) => entry.expectation.kind === "violates");
    paragraph(
      out,
      `✘ ${out.say(isForeseen ? "start-broke" : "start-broke-others", { count: broken.length })}`,
      out.red,
    );
    const width = Math.max(...broken.map(({ topology }) => displayWidth(topology)));
    for (const mode of broken) out.write(`  ${fit(mode.topology, width)}  ${whatHappened(out, mode)}\n`);
  }
  if (open.length > 0) paragraph(out, `? ${out.say("start-undecided", { names: byDesign(out, open) })}`, out.yellow);
  for (const entry of report.entries.filter(({ agreement }) => agreement === "missed")) {
    for (const problem of entry.problems) {
      const params = { entry: entryName(entry), problem: problemText(problem, out.language) };
      paragraph(out, out.say("start-unexpected", params), out.red);
    }
  }
}

/** Lists modes under the names of their designs: "single; raft: read-index, lease". */
function byDesign(out: Terminal, topologies: readonly string[]): string {
  const designs = [...new Set(topologies.map(designOf))].map((design) => {
    const modes = topologies.filter((id) => id.startsWith(`${design}:`)).map((id) => id.slice(design.length + 1));
    return modes.length === 0 ? design : `${design}${out.colon}${out.list(modes)}`;
  });
  return designs.join(out.language === "zh-CN" ? "；" : "; ");
}

/** Says what clients saw, in the words of the finding's story. */
function whatHappened(out: Terminal, { entry: { counts, expectation }, consistency }: ComparedMode): string {
  const kind = worstFinding(counts, expectation)?.kind;
  // The title of an invariant's story names it, which a report does not know.
  const id = kind === "invariant-broken" ? `title-${kind}` : `story-title-${kind ?? ""}`;
  return out.render(
    isMessageId(id) || consistency.broken === undefined ? { id, params: {} } : consistency.broken.title,
  );
}

function printNext(out: Terminal, report: SuiteReport, html: string): void {
  const failing = report.entries.filter(({ counts }) => counts.findings.length > 0);
  const surprise = failing.find(({ agreement }) => agreement === "missed");
  const seed = surprise && worstSeed(surprise);
  // A surprise comes first. Otherwise a saved case does, because it contains little besides the cause.
  const [kept] =
    [...keptCases()].find(([, { plan }]) => failing.some(({ topology }) => topology === plan.topology)) ?? [];
  const replay =
    surprise !== undefined && seed !== undefined
      ? replayOf(report, surprise, seed)
      : kept && `npx faultline replay ${kept}`;
  const steps: [label: MessageId, command: string][] = [
    ["start-next-figures", "npx faultline compare"],
    ["start-next-system", "npx faultline compare --system three-zones"],
    ["start-next-report", openCommand(html)],
  ];
  if (replay !== undefined) steps.unshift(["start-next-violation", replay]);
  const width = Math.max(...steps.map(([label]) => displayWidth(out.say(label))));
  for (const [label, command] of steps) out.write(`${fit(out.say(label), width)}  ${out.cyan(command)}\n`);
}
