import type { Choice } from "../../evaluation/choice/choose.ts";
import { judgementOf, missedBy, type Candidate, type Judgement } from "../../evaluation/choice/judge-needs.ts";
import type { NearestChange } from "../../evaluation/choice/nearest-changes.ts";
import type { Remedy } from "../../evaluation/choice/remedies.ts";
import { namesWithin, valueOf, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import { MIN_SEEDS } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { factsOf, reasonText } from "../../report/choice/reason.ts";
import {
  caveatsOf,
  dependenceText,
  recommendationText,
  remedyText,
  sacrificeText,
  seedsBehind,
} from "../../report/choice/recommendation.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { methodOf, systemText } from "../../report/designs/notes.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";

/** What a page about a choice needs to know. */
export interface Answer {
  readonly choice: Choice;
  readonly measurements: Measurements;
  readonly defaults: readonly Field[];
  /** Changes that are known to help. */
  readonly remedies: readonly Remedy[];
  readonly changes: readonly NearestChange[];
  /** Whether the measurement was interrupted, so that the rest may change the choice. */
  readonly partial: boolean;
  /** The command that prints all figures. */
  readonly figures: string;
  /** Saves the run that shows a judgement, and returns the command that replays it. */
  readonly replay: (candidate: Candidate, judgement: Judgement) => string | undefined;
}

/** Prints which design to choose and why, on one page. */
export function printChoice(out: Terminal, answer: Answer): void {
  const { choice, measurements, partial } = answer;
  const { system } = measurements;
  const { language } = out;
  const designs = [...choice.fitting, ...choice.others].map(({ topology }) => topology);
  line(out, "", systemText(system, language, designs));
  out.write("\n");
  const headline = recommendationText(choice, language);
  const sentences = [
    partial ? out.say("choice-so-far", { headline }) : headline,
    sacrificeText(choice, language),
    dependenceText(choice, language) ?? "",
    ...answer.remedies.map((remedy) => remedyText(remedy, language)),
  ];
  for (const sentence of sentences.filter((each) => each !== "")) {
    out.write(`${wrap(sentence, out.width, "").map(out.bold).join("\n")}\n`);
  }
  for (const caveat of caveatsOf(choice, system, language)) line(out, "  ", caveat);
  if (choice.fitting.length > 0) out.write(`\n${out.say("choice-fitting")}\n`);
  for (const candidate of choice.fitting) printFit(out, candidate, candidate === choice.fitting[0]);
  if (choice.others.length > 0) out.write(`\n${out.say("choice-others")}\n`);
  for (const candidate of choice.others) printMiss(out, candidate, answer);
  if (choice.unmeasured.length > 0) {
    out.write("\n");
    line(out, "", out.say("choice-unmeasured", { designs: out.list(choice.unmeasured.map(({ id }) => id)) }));
  }
  printChanges(out, answer.changes);
  printSureness(out, answer);
  printDefaults(out, answer);
  out.write(`\n${out.say("choice-figures")} ${out.cyan(answer.figures)}\n`);
}

function line(out: Terminal, indent: string, text: string): void {
  out.write(`${wrap(`${indent}${text}`, out.width, `${indent}  `).join("\n")}\n`);
}

/** Prints what a design achieves, and its weightiest flaw. Those of the chosen one stand above. */
function printFit(out: Terminal, candidate: Candidate, isChosen: boolean): void {
  const facts = factsOf(candidate, out.language).join(out.say("list-semicolon"));
  line(out, "  ", `${out.bold(candidate.topology.id)}${out.colon}${facts}`);
  const flaw = candidate.judgements.find(({ is }) => is !== "met");
  if (flaw === undefined || isChosen) return;
  line(
    out,
    "    ",
    out.say(flaw.is === "unsure" ? "choice-unsure" : "choice-but", { reason: reasonText(flaw, out.language) }),
  );
}

/** Prints the weightiest need that a design misses, and the run that shows it. */
function printMiss(out: Terminal, candidate: Candidate, { replay }: Answer): void {
  const [main, ...also] = missedBy(candidate);
  if (main === undefined) return;
  const reads = candidate.readsFrom === "replica" ? ` (${out.say("choice-fact-replicas")})` : "";
  line(out, "  ", `${out.bold(candidate.topology.id)}${reads}${out.colon}${reasonText(main, out.language)}`);
  if (also.length > 0) {
    line(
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

function printChanges(out: Terminal, changes: readonly NearestChange[]): void {
  if (changes.length === 0) return;
  out.write("\n");
  line(out, "", out.say("choice-changes"));
  for (const { field, value, above, design = out.say("sweep-none"), unsure } of changes) {
    const then = unsure ? out.say("choice-perhaps", { design }) : design;
    const params = { name: field.path, value: valueText(field, value), design: then };
    line(out, "  ", out.say(above ? "choice-change-above" : "choice-change-below", params));
  }
}

function printSureness(out: Terminal, { choice, measurements }: Answer): void {
  out.write(`\n${out.say("choice-how-sure")}\n`);
  const [chosen] = choice.fitting;
  if (chosen !== undefined && judgementOf(chosen, "lost")?.figure.value === 0) {
    const runs = chosen.failureRuns;
    const params = { design: chosen.topology.id, runs, share: zeroFailureUpperBound(runs) };
    line(out, "  ", out.say("choice-sure-losses", params));
  }
  const seeds = seedsBehind(choice);
  const all = [...choice.fitting, ...choice.others];
  if (chosen !== undefined)
    line(out, "  ", out.say(seeds < MIN_SEEDS ? "choice-sure-few" : "choice-sure-estimates", { seeds }));
  if (all.some(({ cost }) => cost.seeds.length === 1)) line(out, "  ", out.say("choice-sure-one"));
  for (const note of methodOf(measurements, out.language)) line(out, "  ", note);
}

function printDefaults(out: Terminal, { measurements: { system }, defaults }: Answer): void {
  if (defaults.length === 0) return;
  out.write(`\n${out.say("choice-defaults")}\n`);
  for (const group of namesWithin("")) {
    const own = defaults.filter(({ path }) => path.startsWith(`${group}.`));
    if (own.length === 0) continue;
    const values = own.map(
      (field) => `${field.path.slice(group.length + 1)} ${valueText(field, valueOf(system, field))}`,
    );
    line(out, "  ", out.dim(`${group}${out.colon}${out.list(values)}`));
  }
}
