import type { Choice } from "../../evaluation/choice/choose.ts";
import { missedBy, type Candidate, type NeedJudgement } from "../../evaluation/choice/judgements.ts";
import { untestedRemedies, type Remedy } from "../../evaluation/choice/remedies.ts";
import { namesWithin, valueOfField, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { latencyPriceText } from "../../report/choice/latency-price.ts";
import { factsOf, flawText, reasonText } from "../../report/choice/reason.ts";
import {
  caveatsOf,
  nextStepText,
  recommendationText,
  remedyText,
  seedsBehind,
  warningsOf,
} from "../../report/choice/recommendation.ts";
import { alternativeTexts } from "../../report/choice/verdicts.ts";
import { familyOf, isOwnDesign } from "../../topologies/family.ts";
import { budgetNotes } from "../../report/designs/budget-notes.ts";
import { methodOf, systemText } from "../../report/designs/notes.ts";
import { hasRow } from "../../report/hazard-table.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { printWrapped, type Terminal } from "../../terminal/terminal.ts";

/** What a page about a choice needs to know. */
export interface Answer {
  readonly choice: Choice;
  readonly measurements: Measurements;
  readonly defaults: readonly Field[];
  /** Changes that are known to help. */
  readonly remedies: readonly Remedy[];
  /** Whether the measurement was interrupted, so that the rest may change the choice. */
  readonly partial: boolean;
  /** Whether the measurement stopped at the first answer. */
  readonly quick: boolean;
  /** The command that prints all figures. */
  readonly figures: string;
  /** Saves the run that shows a judgement, and returns the command that replays it. */
  readonly replay: (candidate: Candidate, judgement: NeedJudgement) => string | undefined;
}

/** Prints which design to choose and why, on one page. */
export function printChoice(out: Terminal, answer: Answer): void {
  const { choice, measurements, partial } = answer;
  const { system } = measurements;
  const { language } = out;
  const designs = [...choice.fitting, ...choice.others].map(({ topology }) => topology);
  printItem(out, "", systemText(system, language, designs));
  out.write("\n");
  printHeadline(out, choice, partial, answer.remedies);
  if (!partial && choice.fitting.length === 0 && answer.remedies.length === 0)
    printItem(
      out,
      "",
      out.say(answer.quick && choice.unmeasured.length > 0 ? "remedy-measure-more" : "remedy-not-found"),
    );
  for (const caveat of caveatsOf(choice, language)) printItem(out, "  ", caveat);
  const design = choice.fitting[0]?.topology.id;
  if (design !== undefined && !hasRow(design)) {
    printItem(out, "  ", out.say("choice-no-row", { design }));
    const scenarios = HAZARDS.map(({ column }) => column.name).join(" ");
    out.write(`    ${out.cyan(`npx faultline run ${scenarios} --design ${design} --seeds 5`)}\n`);
  }
  printFitting(out, choice);
  if (choice.others.length > 0) out.write(`\n${out.say("choice-others")}\n`);
  for (const candidate of choice.others) printMiss(out, candidate, answer);
  if (choice.unmeasured.length > 0) {
    out.write("\n");
    printItem(out, "", out.say("choice-unmeasured", { designs: out.list(choice.unmeasured.map(({ id }) => id)) }));
  }
  if (choice.tooLarge.length > 0) {
    out.write("\n");
    printItem(out, "", out.say("choice-too-large", { designs: out.list(choice.tooLarge.map(({ id }) => id)) }));
  }
  if (designs.length > 0) printConfidence(out, answer);
  printDefaults(out, answer);
  if (designs.length > 0) out.write(`\n${out.say("choice-figures")} ${out.cyan(answer.figures)}\n`);
}

function printItem(out: Terminal, indent: string, text: string): void {
  printWrapped(out, `${indent}${text}`, `${indent}  `);
}

function printHeadline(out: Terminal, choice: Choice, partial: boolean, remedies: readonly Remedy[]): void {
  const headline = recommendationText(choice, out.language);
  const sentences = [
    partial && choice.fitting.length > 0 ? out.say("choice-so-far", { headline }) : headline,
    ...warningsOf(choice, out.language),
    latencyPriceText(choice, out.language),
    ...alternativeTexts(choice, out.language),
    nextStepText(choice, out.language),
    ...remedies.map((remedy) => remedyText(remedy, out.language)),
  ];
  for (const sentence of sentences.filter((each) => each !== "")) {
    printWrapped(out, sentence, "", out.bold);
  }
}

/** Prints the choice as soon as no design that is yet to be measured can change it. */
export function printFirstAnswer(out: Terminal, choice: Choice): void {
  const [chosen] = choice.fitting;
  if (chosen !== undefined) out.write(`${out.say("choice-first")}\n`);
  printHeadline(out, choice, false, untestedRemedies(choice));
  if (chosen !== undefined) printFacts(out, chosen);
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
    if (candidate !== undefined || flaw === undefined || isOwnDesign(id)) continue;
    const reason = flawText(flaw, out.language);
    designs.set(reason, [...(designs.get(reason) ?? []), id]);
  }
  if (designs.size === 0) return;
  printItem(out, "", out.say("choice-by-promises"));
  for (const [reason, ids] of designs) printItem(out, "  ", `${out.list(ids)}${out.colon}${reason}`);
  out.write("\n");
}

function printFacts(out: Terminal, candidate: Candidate): void {
  const facts = factsOf(candidate, out.language).join(out.say("list-semicolon"));
  printItem(out, "  ", `${out.bold(candidate.topology.id)}${out.colon}${facts}`);
}

/** Prints what the best mode of each design achieves, and its most important flaw unless it is the chosen one. */
function printFitting(out: Terminal, { fitting, standings }: Choice): void {
  if (fitting.length > 0) out.write(`\n${out.say("choice-fitting")}\n`);
  const ids = fitting.map(({ topology }) => topology.id);
  const further = ids.filter((id) => !isOwnDesign(id) && id !== ids.find((other) => familyOf(other) === familyOf(id)));
  for (const candidate of fitting.filter(({ topology }) => !further.includes(topology.id))) {
    printFacts(out, candidate);
    const flaw = standings.find((each) => each.candidate === candidate)?.flaws[0];
    if (flaw === undefined || candidate === fitting[0]) continue;
    printItem(
      out,
      "    ",
      out.say(flaw.is === "unsure" ? "choice-unsure" : "choice-but", { reason: flawText(flaw, out.language) }),
    );
  }
  if (further.length > 0) printItem(out, "  ", out.say("choice-other-modes", { designs: out.list(further) }));
}

/** Prints the most important need that a design misses, and the run that shows it. */
function printMiss(out: Terminal, candidate: Candidate, { replay }: Answer): void {
  const [main, ...also] = missedBy(candidate);
  if (main === undefined) return;
  const reads = candidate.readsFrom === "replica" ? ` (${out.say("choice-fact-replicas")})` : "";
  printItem(out, "  ", `${out.bold(candidate.topology.id)}${reads}${out.colon}${reasonText(main, out.language)}`);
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
  if (chosen !== undefined) {
    const failures = measurements.batches.filter(
      ({ design, values }) => design === chosen.topology.id && "down" in values,
    );
    const failureSeeds = Math.min(seeds, ...failures.map((batch) => batch.seeds.length));
    printItem(
      out,
      "  ",
      out.say(seeds < MIN_SEEDS ? "choice-sure-few" : "choice-sure-estimates", { seeds, failureSeeds }),
    );
  }
  if (seeds > 1 && all.some(({ cost }) => cost.seeds.length === 1)) printItem(out, "  ", out.say("choice-sure-one"));
  const designs = choice.standings.map(({ topology }) => topology.id);
  for (const note of [...methodOf(measurements, out.language), ...budgetNotes(measurements, designs, out.language)])
    printItem(out, "  ", note);
}

function printDefaults(out: Terminal, { measurements: { system }, defaults }: Answer): void {
  if (defaults.length === 0) return;
  out.write(`\n${out.say("choice-defaults")}\n`);
  for (const group of namesWithin("")) {
    const own = defaults.filter(({ path }) => path.startsWith(`${group}.`));
    if (own.length === 0) continue;
    const values = own.map(
      (field) => `${field.path.slice(group.length + 1)} ${valueText(field, valueOfField(system, field))}`,
    );
    printItem(out, "  ", out.dim(`${group}${out.colon}${out.list(values)}`));
  }
}
