import { shellWord } from "../../explain/replay-command.ts";
import type { Choice } from "../../evaluation/choice/choose.ts";
import { missedBy, type Candidate, type NeedJudgement } from "../../evaluation/choice/judgements.ts";
import type { FittingSystem } from "../../evaluation/choice/larger-standard-system.ts";
import { untestedRemedies, type Remedy } from "../../evaluation/choice/remedies.ts";
import { findRunsOf } from "../../evaluation/choice/other-copies.ts";
import type { SiteAdvice } from "../../evaluation/choice/sites/advise.ts";
import { namesWithin, type Field } from "../../evaluation/choice/system-fields.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { nameDeployed } from "../../evaluation/variants/deployed.ts";
import { ANSWER_PARTS, answerText, type AnswerText } from "../../report/choice/answer.ts";
import { verdictText } from "../../report/choice/evidence.ts";
import { defaultsText } from "../../report/choice/fields-text.ts";
import { factsOf, flawText, nameWithCopies, reasonText } from "../../report/choice/reason.ts";
import { remedyText, seedsBehind, standardSystemText } from "../../report/choice/recommendation.ts";
import { sitesText, type SiteNote, type SitesText } from "../../report/choice/sites.ts";
import { isOwnOrVariant } from "../../topologies/definition/family.ts";
import { familyOf } from "../../topologies/families.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { budgetNotes } from "../../report/designs/budget-notes.ts";
import { methodOf, systemText } from "../../report/designs/notes.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";
import { printSiteTables } from "./print-sites.ts";

/** What a page about a choice needs to know. */
export interface Answer {
  readonly choice: Choice;
  readonly measurements: Measurements;
  readonly defaults: readonly Field[];
  /** Changes that are known to help. */
  readonly remedies: readonly Remedy[];
  readonly standard: FittingSystem | undefined;
  /** Only a system with sites has it. */
  readonly sites: SiteAdvice | undefined;
  /** Whether the measurement was interrupted, so that the rest may change the choice. */
  readonly partial: boolean;
  /** Whether the measurement stopped at the first answer. */
  readonly quick: boolean;
  /** Whether to print more than the choice, one reason and one risk. */
  readonly verbose: boolean;
  /** The command that prints all figures. */
  readonly figures: string;
  /** Saves the run that shows a judgement, and returns the command that replays it. */
  readonly replay: (candidate: Candidate, judgement: NeedJudgement) => string | undefined;
}

/** Prints which design to choose, one reason and one risk, or what to change if no design fits. */
export function printChoice(out: Terminal, answer: Answer): void {
  const { choice, measurements, partial, verbose } = answer;
  const designs = [...choice.fitting, ...choice.others].map(({ topology }) => topology);
  printItem(out, "", systemText(measurements.system, out.language, designs));
  out.write("\n");
  const text = answerText(choice, out.language);
  printAnswer(out, text, partial && choice.fitting.length > 0);
  const sites = answer.sites && sitesText(answer.sites, out.language);
  for (const note of sites?.notes ?? []) printLabelled(out, note.part, note.text);
  printRemedies(out, answer, sites);
  if (sites !== undefined) printSiteTables(out, sites);
  if (verbose) printDetails(out, text.details, answer);
  else printOwnDesigns(out, answer);
  // The user must learn why a design took no part, if that design is their own or the answer is incomplete.
  const unmeasured = choice.unmeasured.filter(({ id }) => verbose || partial || isOwnOrVariant(id));
  const tooLarge = choice.tooLarge.filter(({ id }) => verbose || isOwnOrVariant(id));
  const ids = choice.standings.map(({ topology }) => topology.id);
  const absences = [
    ...(unmeasured.length === 0 ? [] : [out.say("choice-unmeasured", { designs: listIds(out, unmeasured) })]),
    ...(tooLarge.length === 0 ? [] : [out.say("choice-too-large", { designs: listIds(out, tooLarge) })]),
    ...budgetNotes(measurements, ids, out.language),
  ];
  if (absences.length > 0) out.write("\n");
  for (const sentence of absences) printItem(out, "", sentence);
  if (verbose && designs.length > 0) printConfidence(out, answer);
  if (verbose) printDefaults(out, answer);
  if (designs.length === 0) return;
  out.write("\n");
  if (!verbose) printWrapped(out, out.say("answer-verbose"), "", out.dim);
  out.write(`${out.say("choice-figures")} ${out.cyan(answer.figures)}\n`);
}

function listIds(out: Terminal, designs: readonly Topology[]): string {
  return out.list(designs.map(({ id }) => id));
}

function printItem(out: Terminal, indent: string, text: string): void {
  printWrapped(out, `${indent}${text}`, `${indent}  `);
}

function printLabelled(
  out: Terminal,
  part: (typeof ANSWER_PARTS)[number] | SiteNote["part"] | "remedy",
  sentence: string | undefined,
): void {
  if (sentence !== undefined) printItem(out, "", `${out.bold(out.say(`answer-${part}`))}${out.colon}${sentence}`);
}

function printAnswer(out: Terminal, text: AnswerText, isPartial: boolean): void {
  const { headline } = text;
  printWrapped(out, isPartial ? out.say("choice-so-far", { headline }) : headline, "", out.bold);
  for (const part of ANSWER_PARTS) printLabelled(out, part, text[part]);
}

function printRemedies(out: Terminal, answer: Answer, sites: SitesText | undefined): void {
  const { choice, standard, partial, quick } = answer;
  const remedies = sites?.remedies ?? answer.remedies.map((remedy) => remedyText(remedy, out.language));
  if (standard !== undefined) {
    printLabelled(out, "remedy", standardSystemText(standard, out.language));
    out.write(`  ${out.cyan(`npx faultline compare --system ${standard.name}`)}\n`);
  }
  for (const remedy of remedies) printLabelled(out, "remedy", remedy);
  if (!partial && choice.fitting.length === 0 && remedies.length === 0 && standard === undefined)
    printItem(out, "", out.say(quick && choice.unmeasured.length > 0 ? "remedy-measure-more" : "remedy-not-found"));
}

/** Prints how the user's designs fare, because the user has named them. */
function printOwnDesigns(out: Terminal, answer: Answer): void {
  const { choice } = answer;
  const [fitting = [], others = []] = [choice.fitting, choice.others].map((candidates) =>
    candidates.filter(({ topology }) => isOwnOrVariant(topology.id)),
  );
  printFitting(out, fitting, choice);
  printMisses(out, others, answer);
}

function printDetails(out: Terminal, details: readonly string[], answer: Answer): void {
  const { choice } = answer;
  if (details.length > 0) out.write(`\n${out.say("answer-more")}\n`);
  for (const sentence of details) printItem(out, "  ", sentence);
  const [chosen] = choice.fitting;
  if (chosen !== undefined) {
    printItem(out, "  ", out.say("choice-variant"));
    out.write(`    ${out.cyan(shellWord(nameDeployed(chosen.topology, chosen.system)))}\n`);
  }
  printFitting(out, choice.fitting, choice);
  printMisses(out, choice.others, answer);
}

/** Prints what the formula expects of a system with sites, before anything is simulated. */
export function printEstimate(out: Terminal, advice: SiteAdvice): void {
  const { headline } = answerText(advice.choice, out.language);
  printItem(out, "", `${out.say("sites-first")} ${headline} ${out.say("sites-goes-on")}`);
  printSiteTables(out, sitesText(advice, out.language));
  out.write("\n");
}

/** Prints the choice as soon as no design that is yet to be measured can change it. */
export function printFirstAnswer(out: Terminal, choice: Choice): void {
  if (choice.fitting.length > 0) out.write(`${out.say("choice-first")}\n`);
  printAnswer(out, answerText(choice, out.language), false);
  for (const remedy of untestedRemedies(choice)) printLabelled(out, "remedy", remedyText(remedy, out.language));
  printItem(out, "", out.say("choice-goes-on"));
  out.write("\n");
}

/** Prints what speaks against the built-in designs that have not been measured, each reason once. */
export function printObstacles(out: Terminal, { standings }: Choice): void {
  const designs = new Map<string, string[]>();
  for (const {
    topology: { id },
    candidate,
    flaws: [flaw],
  } of standings) {
    if (candidate !== undefined || flaw === undefined || isOwnOrVariant(id)) continue;
    const reason = flawText(flaw, out.language);
    designs.set(reason, [...(designs.get(reason) ?? []), id]);
  }
  if (designs.size === 0) return;
  printItem(out, "", out.say("choice-by-promises"));
  for (const [reason, ids] of designs) printItem(out, "  ", `${out.list(ids)}${out.colon}${reason}`);
  out.write("\n");
}

function nameOf(out: Terminal, candidate: Candidate, { system }: Choice): string {
  return nameWithCopies(out.bold(candidate.topology.id), candidate, system, out.language);
}

function printFacts(out: Terminal, candidate: Candidate, choice: Choice): void {
  const facts = factsOf(candidate, out.language).join(out.say("list-semicolon"));
  printItem(out, "  ", `${nameOf(out, candidate, choice)}${out.colon}${facts}`);
}

/** Prints what the best mode of each design achieves, and its most important flaw unless it is the chosen one. */
function printFitting(out: Terminal, fitting: readonly Candidate[], choice: Choice): void {
  if (fitting.length > 0) out.write(`\n${out.say("choice-fitting")}\n`);
  const ids = fitting.map(({ topology }) => topology.id);
  const further = ids.filter(
    (id) => !isOwnOrVariant(id) && id !== ids.find((other) => familyOf(other) === familyOf(id)),
  );
  for (const candidate of fitting.filter(({ topology }) => !further.includes(topology.id))) {
    printFacts(out, candidate, choice);
    if (candidate === choice.fitting[0]) continue;
    if (isOwnOrVariant(candidate.topology.id)) printItem(out, "    ", verdictText(candidate, out.language));
    const flaw = choice.standings.find((each) => each.candidate === candidate)?.flaws[0];
    if (flaw === undefined) continue;
    printItem(
      out,
      "    ",
      out.say(flaw.is === "unsure" ? "choice-unsure" : "choice-but", { reason: flawText(flaw, out.language) }),
    );
  }
  if (further.length > 0) printItem(out, "  ", out.say("choice-other-modes", { designs: out.list(further) }));
}

function printMisses(out: Terminal, others: readonly Candidate[], answer: Answer): void {
  if (others.length > 0) out.write(`\n${out.say("choice-others")}\n`);
  for (const candidate of others) printMiss(out, candidate, answer);
}

/** Prints the most important need that a design misses, and the run that shows it. */
function printMiss(out: Terminal, candidate: Candidate, { choice, replay }: Answer): void {
  const [main, ...also] = missedBy(candidate);
  if (main === undefined) return;
  const reads = candidate.readsFrom === "replica" ? ` (${out.say("choice-fact-replicas")})` : "";
  printItem(out, "  ", `${nameOf(out, candidate, choice)}${reads}${out.colon}${reasonText(main, out.language)}`);
  if (also.length > 0) {
    printItem(
      out,
      "    ",
      out.say("choice-also", { needs: out.list(also.map(({ need }) => out.say(`choice-need-${need}`))) }),
    );
  }
  const command = replay(candidate, main);
  // Never break a command, so that readers can copy it.
  if (command !== undefined)
    out.write(`    ${out.say(main.proven ? "choice-proof" : "choice-run")} ${out.cyan(command)}\n`);
}

function printConfidence(out: Terminal, { choice, measurements }: Answer): void {
  out.write(`\n${out.say("choice-how-sure")}\n`);
  const [chosen] = choice.fitting;
  const seeds = seedsBehind(choice);
  const all = [...choice.fitting, ...choice.others];
  // Too few seeds are among the risks.
  if (chosen !== undefined && seeds >= MIN_SEEDS) {
    const failures = findRunsOf(chosen, measurements).batches.filter(
      ({ design, values }) => design === chosen.topology.id && "down" in values,
    );
    const failureSeeds = Math.min(seeds, ...failures.map((batch) => batch.seeds.length));
    printItem(out, "  ", out.say("choice-sure-estimates", { seeds, failureSeeds }));
  }
  if (seeds > 1 && all.some(({ cost }) => cost.seeds.length === 1)) printItem(out, "  ", out.say("choice-sure-one"));
  for (const note of methodOf(measurements, out.language)) printItem(out, "  ", note);
}

function printDefaults(out: Terminal, { measurements: { system }, defaults }: Answer): void {
  if (defaults.length === 0) return;
  out.write(`\n${out.say("choice-defaults")}\n`);
  for (const group of namesWithin("")) {
    const own = defaults.filter(({ path }) => path.startsWith(`${group}.`));
    if (own.length === 0) continue;
    printItem(out, "  ", out.dim(`${group}${out.colon}${defaultsText(group, own, system, out.language)}`));
  }
}
