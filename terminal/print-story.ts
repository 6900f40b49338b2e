import { word } from "../explain/story/words/word.ts";
import { legendOf } from "../explain/story/words/legend.ts";
import { notesOf } from "../explain/story/words/notes.ts";
import { plainHost } from "../explain/story/words/plain-names.ts";
import { SEVERITY_MARKS } from "../report/hazard-text.ts";
import type { MessageId } from "../messages/english.ts";
import { severityOfStory } from "../report/severity.ts";
import { lifelinesAt } from "../explain/story/copies/record-write.ts";
import { explainMarks, markLifeline, nameLifelines } from "../explain/story/words/lifelines.ts";
import { decisiveStep, lacksCause, type StepCause, type Story, type StoryStep } from "../explain/story/story.ts";
import { isSameFact, listParts } from "../explain/story/fact.ts";
import { fitStory, selectAll, type Excerpt } from "./fit-story.ts";
import { paintOfSeverity } from "./print-data.ts";
import { printStatements, statementLines } from "./print-statements.ts";
import { countLines, fit, wrap, printWrapped, type Terminal } from "./terminal.ts";
import { printable } from "../messages/printable.ts";
import { formatTime } from "../messages/format.ts";

/** The numbers of the rows of a sequence that was printed above the story. */
export interface StoryRows {
  ofStep(step: StoryStep): number;
  ofCause(cause: StepCause): number | undefined;
}

interface StoryOptions {
  /** The most lines to print, including the empty line above the title. */
  readonly maxLines?: number;
  /** With these, the whole story is printed, with all its messages. */
  readonly rows?: StoryRows | undefined;
}

/** This leaves ten lines of a screen for what a command prints around the story. */
const DEFAULT_LINES = 30;

/** Prints a story: its title, its steps beside a line for each machine, the cause and the remedy. */
export function printStory(out: Terminal, story: Story, { maxLines = DEFAULT_LINES, rows }: StoryOptions = {}): void {
  const fits = (excerpt: Excerpt): boolean =>
    countLines(out.language, (draft) => printExcerpt(draft, story, excerpt)) <= maxLines;
  printExcerpt(out, story, rows === undefined ? fitStory(story, fits, maxLines < Infinity) : selectAll(story), rows);
}

function printExcerpt(out: Terminal, story: Story, excerpt: Excerpt, rows?: StoryRows): void {
  const { title, steps } = story;
  const why = story.harm?.beyondModel ? "story-beyond-model" : "story-allowed";
  const notes = isAllowed(story) ? [out.say(why)] : [];
  out.write(`\n  ${[out.bold(out.render(title)), ...notes].join(" · ")}\n`);
  if (excerpt.steps.length > 0 || steps.length === 0) {
    out.write("\n");
    printSteps(out, story, excerpt, rows);
  }
  const origin = decisiveStep(story);
  if (origin !== undefined && excerpt.steps.length > 0)
    out.write(`  ${out.dim(out.say("story-times-from", { step: steps.indexOf(origin) + 1, time: origin.time }))}\n`);
  for (const note of [...footnotesOf(story, excerpt, out), ...describeOmissions(story, excerpt, out)])
    printWrapped(out, `  ${note}`, "    ", out.dim);
  printStatements(out, story, excerpt.statements);
  const conclusion = conclusionOf({ ...story, steps: excerpt.steps, facts: excerpt.facts }, out);
  if (conclusion.length > 0) out.write("\n");
  // The cause in a cluster is several sentences, of which the last may be the one that matters.
  const limits = story.isOfCluster === true ? selectAll(story) : excerpt;
  for (const sentence of conclusion)
    out.write(`${wrapSentence(`  ${sentence}`, out.width, "    ", limits).join("\n")}\n`);
}

function printSteps(out: Terminal, story: Story, excerpt: Excerpt, rows: StoryRows | undefined): void {
  const { steps } = story;
  const paint = paintOfSeverity(out, severityOfStory(story) ?? "severe");
  const moments = steps.map(({ time }) => timeInStory(steps, time));
  const width = Math.max(0, ...moments.map(({ length }) => length));
  const digits = String(steps.length).length;
  const margin = " ".repeat(digits + width + 6);
  const lanes =
    story.copies === undefined ? drawMachines(story, excerpt, out) : drawLifelines(story, story.copies.nodes, out);
  const causesOf = ({ causes = [] }: StoryStep) => causes.filter((cause) => excerpt.causes.includes(cause));
  for (const heading of lanes.headings) out.write(`${`${lanes.stem} `.padStart(margin.length)}${heading}\n`);
  for (const [at, step] of steps.entries()) {
    // The other steps keep their numbers, which the page and the timeline use too.
    if (!excerpt.steps.includes(step)) continue;
    const room = Math.max(20, out.width - margin.length - lanes.at(step).length - 2);
    const lines = wrapSentence(textOf(step, story, out) + nameRow(rows?.ofStep(step)), room, "  ", excerpt);
    for (const [row, line] of lines.entries()) {
      const left =
        row === 0
          ? `  ${String(at + 1).padStart(digits)}  ${out.dim((moments[at] ?? "").padStart(width))}  ${lanes.at(step)}`
          : margin + out.dim(lanes.below(step));
      out.write(`${left}  ${step.wrong ? paint(line) : step.protects ? out.green(line) : line}\n`);
    }
    for (const line of listLogLines(step, excerpt, out))
      out.write(`${margin}${out.dim(`${lanes.below(step)}    ${fit(line, room - 2).trimEnd()}`)}\n`);
    for (const cause of causesOf(step)) {
      const text = `← ${out.render(word(cause.fact, story))}${nameRow(rows?.ofCause(cause))}`;
      for (const line of wrap(text, room - 2, "  "))
        out.write(`${margin}${out.dim(`${lanes.below(step)}    ${line}`)}\n`);
    }
  }
}

function listLogLines({ log = [] }: StoryStep, { sentenceLines }: Excerpt, out: Terminal): readonly string[] {
  if (sentenceLines === Infinity || log.length <= 1) return log.map((line) => printable(line));
  return [out.say("story-note-log-lines", { count: log.length })];
}

function wrapSentence(text: string, width: number, indent: string, { sentenceLines }: Excerpt): string[] {
  const lines = wrap(text, width, indent);
  if (lines.length <= sentenceLines) return lines;
  return [...lines.slice(0, sentenceLines - 1), fit(`${lines[sentenceLines - 1]} …`, width).trimEnd()];
}

function describeOmissions(story: Story, excerpt: Excerpt, out: Terminal): string[] {
  const all = selectAll(story);
  const count = all.steps.length - excerpt.steps.length;
  if (count > 0) return [out.say("story-note-omitted-steps", { count, all: all.steps.length })];
  const lacksMessages = story.finding !== undefined && excerpt.causes.length < all.causes.length;
  return lacksMessages ? [out.say("story-note-shortened")] : [];
}

function nameRow(row: number | undefined): string {
  return row === undefined ? "" : ` (#${row})`;
}

/** The columns between the times and the texts of the steps. */
interface Lanes {
  /** What stands to the left of the headings. */
  readonly stem: string;
  readonly headings: readonly string[];
  at(step: StoryStep): string;
  /** Continues the columns beside the further lines of a long step. */
  below(step: StoryStep): string;
}

function drawMachines(story: Story, excerpt: Excerpt, out: Terminal): Lanes {
  const named = new Set(story.steps.flatMap(({ hosts }) => hosts));
  const shown = new Set(excerpt.steps.flatMap(({ hosts }) => hosts));
  const machines = story.machines.filter((machine) => shown.has(machine) || !named.has(machine));
  // Put each name on its own line, because the columns are too narrow for names side by side.
  const headings = machines.map((machine, at) => `${out.dim(`${"│ ".repeat(at)}┌`)} ${plainHost(story, machine)}`);
  return { stem: "", headings, at: (step) => lanesOf(step, machines), below: () => machines.map(() => "│").join(" ") };
}

function drawLifelines(story: Story, nodes: readonly string[], out: Terminal): Lanes {
  const { stem, names } = nameLifelines(nodes);
  const row = (cells: readonly string[]): string =>
    cells.map((cell, at) => cell.padEnd(Math.max(2, names[at]?.length ?? 0))).join(" ");
  const legend = explainMarks(story).map(([mark, meaning]) => `${mark} ${out.render(meaning)}`);
  const at = (step: StoryStep): string => row(lifelinesAt(story, step).map((line) => markLifeline(line).join("")));
  return { stem, headings: [`${row(names)}  ${out.dim(legend.join("  "))}`], at, below: at };
}

/** Returns a story as plain lines without the diagram, for output that is not shown in a monospaced font. */
export function storyLines(story: Story, out: Terminal): string[] {
  const steps = story.steps.map(
    (step, at) => `${at + 1}. ${timeInStory(story.steps, step.time)} ${textOf(step, story, out)}`,
  );
  const notes = footnotesOf(story, { ...selectAll(story), isBrief: true }, out);
  return [out.render(story.title), ...steps, ...notes, ...statementLines(story, out), ...conclusionOf(story, out)];
}

function footnotesOf(story: Story, { steps, isBrief }: Excerpt, out: Terminal): string[] {
  const omitted = story.steps.filter((step) => !steps.includes(step));
  return [legendOf(story, omitted) ?? [], notesOf({ ...story, steps }, isBrief)].flat().map((note) => out.render(note));
}

function isAllowed({ finding, harm }: Story): boolean {
  return finding === undefined && harm !== undefined;
}

function textOf({ fact, wrong, protects }: StoryStep, story: Story, out: Terminal): string {
  const mark = wrong ? SEVERITY_MARKS[severityOfStory(story) ?? "severe"] : protects && SEVERITY_MARKS.none;
  return `${out.render(word(fact, story))}${mark === undefined ? "" : ` ${mark}`}`;
}

/** Returns the cause and the remedy. If the cause is unknown, it returns the observation, and says so. */
function conclusionOf(story: Story, out: Terminal): string[] {
  const { steps, why, explained, safe, remedy } = story;
  const labelled = (label: MessageId, text: string): string => out.say(label) + out.colon + text;
  const sentence = out.render(word(why, story));
  const isTold = steps.some(({ fact }) => listParts(fact).some((part) => isSameFact(part, why)));
  const seen = isTold ? [] : [labelled("story-seen", sentence)];
  const facts = (story.facts ?? []).map((fact) => out.render(word(fact, story)));
  const none = lacksCause(story) ? [labelled("story-why", out.say("story-no-cause"))] : [];
  const cause = [
    ...facts,
    ...(explained ? [labelled(safe ? "story-why-safe" : "story-why", sentence)] : [...seen, ...none]),
  ];
  if (remedy === undefined) return cause;
  return [
    ...cause,
    labelled(
      "story-remedy",
      `${out.render(remedy.message)}${out.language === "en" ? " " : ""}${out.render(word(remedy.result))}`,
    ),
  ];
}

/** Marks the machine on which a step happens, and joins it to the others that the step names. */
function lanesOf({ hosts }: StoryStep, machines: readonly string[]): string {
  const places = hosts.map((host) => machines.indexOf(host)).filter((place) => place >= 0);
  const [first, last] = [Math.min(...places), Math.max(...places)];
  return machines
    .map((_, at) => {
      const mark = at === places[0] ? "●" : places.includes(at) ? "○" : at > first && at < last ? "┼" : "│";
      return at === machines.length - 1 ? mark : mark + (at >= first && at < last ? "─" : " ");
    })
    .join("");
}

/** Formats a time by its distance from the decisive step, where three digits tell the steps apart best: "−38.5 ms". */
export function timeInStory(steps: readonly StoryStep[], time: number): string {
  const since = time - (decisiveStep({ steps })?.time ?? 0);
  return `${since < 0 ? "−" : since > 0 ? "+" : ""}${formatTime(Math.abs(since))}`;
}
