/** Prints the answer of `faultline tune`, as text or as data. */

import type { NeedJudgement } from "../../evaluation/choice/judgements.ts";
import { figureOf } from "../../evaluation/figures/figures.ts";
import type { OutageParts } from "../../evaluation/figures/worst-runs.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { listDeployed, type DeployedSetting } from "../../evaluation/variants/deployed.ts";
import { judgeLongestOutage, type Miss, type Tuning, type TuningRequest } from "../../evaluation/variants/tune.ts";
import { describeMeaning } from "../../explain/describe-setting.ts";
import { formatCommand, shellWord } from "../../explain/replay-command.ts";
import { roundFigure, roundValue } from "../../messages/format-figure.ts";
import { describeJudgement, stringifyChoice } from "../../report/choice/choice-json.ts";
import {
  chanceText,
  findingText,
  needlessText,
  outagePartsText,
  valueText,
  verdictText,
  yearlyLossText,
} from "../../report/choice/evidence.ts";
import { achievedText, reasonText } from "../../report/choice/reason.ts";
import { systemText } from "../../report/designs/notes.ts";
import { writeChange } from "../../scenarios/definition/parameters.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { printRows } from "../shell/rows.ts";
import { printTable } from "../shell/table.ts";
import type { Evaluator } from "./evaluator.ts";

export interface TuningAnswer extends Tuning, Pick<Evaluator, "findReplay"> {
  readonly request: TuningRequest;
  /** Those of the best variant. */
  readonly measurements: Measurements;
  /** The system file, as typed. */
  readonly file: string;
  /** The parts of the longest outage. */
  readonly parts: OutageParts | undefined;
  readonly isInterrupted: boolean;
}

export function printTuning(out: Terminal, answer: TuningAnswer): void {
  const { variant, is, miss, rejected, request, isInterrupted } = answer;
  printWrapped(out, systemText(request.system, out.language, [variant]));
  out.write("\n");
  printWrapped(out, out.say(isInterrupted && is !== "meets" ? "tune-so-far" : `tune-${is}`), "", out.bold);
  // Never break a name, so that readers can copy it.
  out.write(`  ${out.cyan(shellWord(variant.id))}\n\n`);
  const meaningOf = (each: DeployedSetting): string => describeMeaning(variant.id, each, out.language) ?? "";
  printRows(
    out,
    listShown(answer).map((each) => [`${each.name}=${valueText(each)}`, meaningOf(each)]),
  );
  if (miss !== undefined) {
    out.write("\n");
    printMiss(out, out.say("tune-why-not"), variant, miss, answer);
  }
  printNeeds(out, answer);
  printEvidence(out, answer);
  if (rejected.length > 0) out.write(`\n${out.bold(out.say("tune-rejected"))}\n`);
  for (const { variant: other, setting, miss: reason } of rejected)
    printMiss(out, `  ${writeChange(setting, setting.value)}`, other, reason, answer);
  out.write("\n");
  if (isInterrupted) printWrapped(out, out.say("tune-continues"));
  else if (is === "meets") {
    out.write(`${out.say("tune-next-hunt")}\n  ${out.cyan(formatCommand("hunt", variant.id))}\n`);
    const review = formatCommand("compare", "--system", answer.file, variant.id, "--markdown", "review.md");
    out.write(`${out.say("tune-next-review")}\n  ${out.cyan(review)}\n`);
  }
}

/** Lists the settings that were varied, the operator's, and those that differ from their defaults. */
function listShown({ variant, request }: TuningAnswer): DeployedSetting[] {
  return listDeployed(variant, request.system).filter(
    ({ name, level, value, usual }) => request.varied.has(name) || level === "operator" || value !== usual,
  );
}

/** Lists the judgements of the best variant. The outage is that of its longest run. */
function listJudgements({ variant, candidate, measurements, request }: TuningAnswer): NeedJudgement[] {
  const outage = judgeLongestOutage(variant, measurements, request.system.needs.writesBackWithin);
  const all = candidate?.judgements ?? (outage === undefined ? [] : [outage]);
  return all.map((each) => (each.need === "writesBackWithin" && !("sites" in each) ? (outage ?? each) : each));
}

/** Returns the share of its limit that a figure leaves unused; undefined if the user has stated no limit above 0. */
function marginOf(judgement: NeedJudgement, { unstated }: TuningRequest): number | undefined {
  if (!("limit" in judgement) || unstated.includes(judgement.need)) return undefined;
  const { limit } = judgement;
  if (limit === 0 || limit === Infinity) return undefined;
  if (!("figure" in judgement)) return 1 - ("chance" in judgement ? judgement.chance : judgement.bytes) / limit;
  const { value, better } = judgement.figure;
  return better === "lower" ? 1 - value / limit : value / limit - 1;
}

function printNeeds(out: Terminal, answer: TuningAnswer): void {
  const { language } = out;
  const limitText = (judgement: NeedJudgement): string => {
    if (answer.request.unstated.includes(judgement.need)) return out.say("need-not-stated");
    if (judgement.need === "consistency") return out.say(`wanted-${judgement.wanted}`);
    if (judgement.need === "lossAYear") return chanceText(judgement.limit, language);
    const isLimited = "figure" in judgement && judgement.limit < Infinity;
    return isLimited ? roundValue(judgement.limit, judgement.figure.unit, language) : "–";
  };
  const rows = listJudgements(answer).map((each) => {
    const margin = marginOf(each, answer.request);
    const marginText = margin === undefined || margin < 0 ? "–" : roundFigure(margin, "share");
    return [out.say(`tune-need-${each.need}`), achievedText(each, language), limitText(each), marginText];
  });
  if (rows.length === 0) return;
  out.write("\n");
  const head = (["need", "figure", "limit", "margin"] as const).map((id) => out.say(`tune-head-${id}`));
  printTable(out, { head, rows });
}

function printEvidence(out: Terminal, { variant, candidate, measurements, parts, request }: TuningAnswer): void {
  const { language } = out;
  const failure = judgeLongestOutage(variant, measurements, Infinity)?.failure;
  const verdict = measurements.verdicts?.[0];
  const lines = {
    outage: parts && failure && outagePartsText(failure, parts, language),
    needless: needlessText(variant, measurements, language),
    yearly: candidate && yearlyLossText(candidate, language),
    tested: verdictText({ topology: variant, system: request.system, verdict }, language),
  };
  out.write("\n");
  for (const part of ["outage", "needless", "yearly", "tested"] as const) {
    const line = lines[part];
    if (line !== undefined) printWrapped(out, `${out.bold(out.say(`answer-${part}`))}${out.colon}${line}`, "  ");
  }
}

function missText(out: Terminal, miss: Miss): string {
  if (!("need" in miss)) return findingText(miss.finding, out.language);
  const reason = reasonText(miss, out.language);
  return miss.is === "unsure" ? out.say("tune-too-close", { reason }) : reason;
}

function printMiss(out: Terminal, label: string, variant: Topology, miss: Miss, answer: TuningAnswer): void {
  printWrapped(out, `${label}${out.colon}${missText(out, miss)}`, "    ");
  const command = answer.findReplay(variant, miss, answer.measurements);
  if (command !== undefined) out.write(`    ${out.cyan(command)}\n`);
}

/** Returns the answer as data. Durations are in nanoseconds. */
export function tuningJson(answer: TuningAnswer): string {
  const { variant, is, miss, candidate, rejected, measurements, parts, request } = answer;
  const describeMiss = (of: Topology, reason: Miss): object => ({
    ...("need" in reason ? describeJudgement(reason) : { finding: reason.finding.kind }),
    replay: answer.findReplay(of, reason, measurements),
  });
  return stringifyChoice({
    format: "faultline-tuning",
    schema: 1,
    is,
    variant: variant.id,
    settings: Object.fromEntries(listShown(answer).map(({ name, value }) => [name, value])),
    miss: miss && describeMiss(variant, miss),
    needs: listJudgements(answer).map((each) => ({ ...describeJudgement(each), margin: marginOf(each, request) })),
    outageParts: parts,
    needlessFailovers: figureOf("needless-failovers", variant, measurements)?.value,
    lossAYear: candidate?.yearlyLoss,
    verdict: measurements.verdicts?.[0],
    rejected: rejected.map(({ variant: other, setting, miss: reason }) => ({
      variant: other.id,
      change: writeChange(setting, setting.value),
      ...describeMiss(other, reason),
    })),
  });
}
