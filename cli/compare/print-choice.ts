import type { Candidate, Choice, Judgement } from "../../evaluation/choice/judge-needs.ts";
import { MAX_KEYS } from "../../evaluation/choice/measured-part.ts";
import type { NearestChange } from "../../evaluation/choice/nearest-changes.ts";
import type { OpenChoice } from "../../evaluation/choice/open-needs.ts";
import { namesWithin, valueOf, valueText, type Field } from "../../evaluation/choice/system-fields.ts";
import { compareFigures } from "../../evaluation/figures/figures.ts";
import type { System } from "../../evaluation/system.ts";
import { reasonText } from "../../report/choice/reason.ts";
import { format } from "../../report/designs/format-figure.ts";
import { zeroFailureUpperBound } from "../../report/comparison/unseen.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";

export interface Replay {
  readonly command: string;
  /** Whether a person on call acts in the run, sooner than on the reader's system. */
  readonly person: boolean;
}

/** What a page about a choice needs to know. */
export interface Answer {
  readonly choice: Choice;
  readonly system: System;
  readonly defaults: readonly Field[];
  readonly changes: readonly NearestChange[];
  /** What to choose if only defaults rule out every design. */
  readonly without: OpenChoice | undefined;
  /** Seeds per experiment. */
  readonly seeds: number;
  /** Whether the measurement was interrupted, so that the rest may change the choice. */
  readonly partial: boolean;
  /** Saves the run that shows a judgement. */
  readonly replay: (candidate: Candidate, judgement: Judgement) => Replay | undefined;
}

/** Prints which design to choose and why, on one page. */
export function printChoice(out: Terminal, answer: Answer): void {
  const { choice, system } = answer;
  const { machines, load, roundTrip } = system;
  const apart = valueText({ kind: "duration" }, roundTrip["node-node"]);
  const reads = Math.round(load.reads * 100);
  out.write(`${out.dim(out.say("choice-title", { machines: machines.count, apart, rate: load.rate, reads }))}\n\n`);
  const [[first] = []] = choice.fitting;
  const so = answer.partial ? "-so-far" : "";
  const headline =
    first === undefined ? out.say(`choice-none${so}`) : out.say(`choice-choose${so}`, { design: first.topology.id });
  out.write(`${out.bold(headline)}\n`);
  if (answer.without !== undefined) {
    const { needs, design } = answer.without;
    const named = out.list(needs.map((need) => out.say(`choice-need-${need}`)));
    line(out, "", out.say("choice-without-defaults", { needs: named, design }));
  }
  if (first !== undefined) {
    out.write(`\n${out.say("choice-fitting")}\n`);
    for (const group of choice.fitting) printGroup(out, group);
  }
  const missing = choice.others.map((candidate) => ({ candidate, judgement: mainMiss(candidate) }));
  const isProven = ({ judgement }: Miss): boolean => judgement.proven;
  printMisses(out, "choice-proven", missing.filter(isProven), answer);
  printMisses(
    out,
    "choice-estimated",
    missing.filter((miss) => !isProven(miss)),
    answer,
  );
  if (choice.unmeasured.length > 0) {
    out.write("\n");
    line(out, "", out.say("choice-unmeasured", { designs: out.list(choice.unmeasured.map(({ id }) => id)) }));
  }
  printChanges(out, answer.changes);
  printSureness(out, answer, first);
  printDefaults(out, answer);
}

function line(out: Terminal, indent: string, text: string): void {
  out.write(`${wrap(`${indent}${text}`, out.width, `${indent}  `).join("\n")}\n`);
}

/** Prints designs whose costs cannot be told apart. */
function printGroup(out: Terminal, [first, ...others]: readonly Candidate[]): void {
  if (first === undefined) return;
  printFitting(out, first, out.say("choice-cost", { cost: format(first.cost.value, "money") }));
  for (const other of others) {
    const is = first.writes && other.writes ? compareFigures(other.writes, first.writes).is : "same";
    const writes = out.say(`choice-writes-${is}`);
    printFitting(out, other, out.say("choice-same-cost", { design: first.topology.id, writes }));
  }
}

function printFitting(out: Terminal, { topology, judgements, writes }: Candidate, cost: string): void {
  const of = (need: Judgement["need"]): number | undefined => judgements.find((each) => each.need === need)?.value;
  const [slow, back, minutes] = [of("writeP99"), of("writesBackWithin"), of("minutesAYear")];
  const facts = [
    cost,
    ...(writes === undefined || slow === undefined
      ? []
      : [out.say("choice-writes", { median: format(writes.value, "ns"), slow: format(slow, "ns") })]),
    ...(back === undefined ? [] : [out.say("choice-back", { back: format(back, "ns") })]),
    ...(minutes === undefined ? [] : [out.say("choice-minutes", { minutes: format(minutes, "minutes") })]),
  ];
  line(out, "  ", `${out.bold(topology.id)}${out.colon}${facts.join(out.language === "zh-CN" ? "；" : "; ")}`);
  for (const judgement of judgements.filter(({ is }) => is === "unsure")) {
    line(out, "    ", out.yellow(out.say("choice-unsure", { reason: reasonText(judgement, out.language) })));
  }
}

/** Returns the weightiest need that a design misses, preferably one that a run proves. */
function mainMiss({ judgements }: Candidate): Judgement {
  const missed = judgements.filter(({ is }) => is === "missed");
  return (missed.find(({ proven }) => proven) ?? missed[0]) as Judgement;
}

interface Miss {
  readonly candidate: Candidate;
  readonly judgement: Judgement;
}

function printMisses(
  out: Terminal,
  title: "choice-proven" | "choice-estimated",
  misses: readonly Miss[],
  { replay }: Answer,
): void {
  if (misses.length === 0) return;
  out.write(`\n${out.say(title)}\n`);
  for (const { candidate, judgement } of misses) {
    const { topology, judgements } = candidate;
    line(out, "  ", `${out.bold(topology.id)}${out.colon}${reasonText(judgement, out.language)}`);
    const also = judgements.filter((each) => each.is === "missed" && each !== judgement);
    if (also.length > 0) {
      const needs = out.list(also.map(({ need }) => out.say(`choice-need-${need}`)));
      line(out, "    ", out.say("choice-also", { needs }));
    }
    const shown = replay(candidate, judgement);
    if (shown === undefined) continue;
    // Never break a command, so that readers can copy it.
    out.write(`    ${out.cyan(shown.command)}\n`);
    if (shown.person) line(out, "    ", out.dim(out.say("choice-person")));
  }
}

function printChanges(out: Terminal, changes: readonly NearestChange[]): void {
  if (changes.length === 0) return;
  out.write(`\n${out.say("choice-changes")}\n`);
  for (const { field, value, above, design = out.say("sweep-none"), unsure } of changes) {
    const then = unsure ? out.say("choice-perhaps", { design }) : design;
    const params = { name: field.path, value: valueText(field, value), design: then };
    line(out, "  ", out.say(above ? "choice-change-above" : "choice-change-below", params));
  }
}

function printSureness(out: Terminal, { system, seeds }: Answer, chosen: Candidate | undefined): void {
  out.write(`\n${out.say("choice-how-sure")}\n`);
  if (chosen !== undefined) {
    const runs = chosen.failureRuns;
    line(
      out,
      "  ",
      out.say("choice-sure-losses", { design: chosen.topology.id, runs, share: zeroFailureUpperBound(runs) }),
    );
  }
  line(out, "  ", out.say("choice-sure-estimates", { seeds }));
  const { keys } = system.load;
  if (keys > MAX_KEYS) line(out, "  ", out.say("choice-sure-keys", { used: MAX_KEYS, keys }));
}

function printDefaults(out: Terminal, { system, defaults }: Answer): void {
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
