import { legendOf, notesOf, plainHost, plainMessage } from "../explain/story/describe-story.ts";
import { SEVERITY_MARKS } from "../report/hazard-text.ts";
import type { MessageId } from "../messages/english.ts";
import { severityOfStory } from "../report/severity.ts";
import { explainMarks, lifelinesAt, markLifeline, nameLifelines } from "../explain/story/copies/lifelines.ts";
import { decisiveStep, timeInStory, type StepCause, type Story, type StoryStep } from "../explain/story/story.ts";
import { paintOfSeverity } from "./print-data.ts";
import { wrap, printWrapped, type Terminal } from "./terminal.ts";

/** The numbers of the rows of a sequence that was printed above the story. */
export interface StoryRows {
  ofStep(step: StoryStep): number;
  ofCause(cause: StepCause): number | undefined;
}

interface StoryOptions {
  /** Leaves out the advice on how to investigate, for callers that go on to compare the run with another run. */
  readonly hasTwin?: boolean;
  readonly rows?: StoryRows | undefined;
}

/** Prints a story: its title, its steps beside a line for each machine, the cause and the remedy. */
export function printStory(out: Terminal, story: Story, { hasTwin = false, rows }: StoryOptions = {}): void {
  const { title, claim, steps } = story;
  const why = story.harm?.beyondModel ? "story-beyond-model" : "story-allowed";
  const notes = [...(isAllowed(story) ? [out.say(why)] : []), ...(claim === undefined ? [] : [claim])];
  out.write(`\n  ${[out.bold(out.render(title)), ...notes].join(" · ")}\n\n`);
  const paint = paintOfSeverity(out, severityOfStory(story) ?? "severe");
  const moments = steps.map(({ time }) => timeInStory(steps, time));
  const width = Math.max(0, ...moments.map(({ length }) => length));
  const digits = String(steps.length).length;
  const margin = " ".repeat(digits + width + 6);
  const lanes = story.copies === undefined ? drawMachines(story, out) : drawLifelines(story, story.copies.nodes, out);
  // Who compares designs need not read their messages, but who looks for a bug does.
  const causesOf = ({ causes = [] }: StoryStep) => (story.finding !== undefined || rows !== undefined ? causes : []);
  for (const heading of lanes.headings) out.write(`${`${lanes.stem} `.padStart(margin.length)}${heading}\n`);
  for (const [at, step] of steps.entries()) {
    const room = Math.max(20, out.width - margin.length - lanes.at(step).length - 2);
    const lines = wrap(textOf(step, story, out) + nameRow(rows?.ofStep(step)), room, "  ");
    for (const [row, line] of lines.entries()) {
      const left =
        row === 0
          ? `  ${String(at + 1).padStart(digits)}  ${out.dim((moments[at] ?? "").padStart(width))}  ${lanes.at(step)}`
          : margin + out.dim(lanes.below(step));
      out.write(`${left}  ${step.wrong ? paint(line) : step.protects ? out.green(line) : line}\n`);
    }
    for (const cause of causesOf(step)) {
      const text = `← ${out.render(plainMessage(story, cause.message))}${nameRow(rows?.ofCause(cause))}`;
      for (const line of wrap(text, room - 2, "  "))
        out.write(`${margin}${out.dim(`${lanes.below(step)}    ${line}`)}\n`);
    }
  }
  const origin = decisiveStep(story);
  if (origin !== undefined)
    out.write(`  ${out.dim(out.say("story-times-from", { step: steps.indexOf(origin) + 1, time: origin.time }))}\n`);
  for (const note of footnotesOf(story, out)) printWrapped(out, `  ${note}`, "    ", out.dim);
  out.write("\n");
  for (const sentence of conclusionOf(story, out, hasTwin)) printWrapped(out, `  ${sentence}`, "    ");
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

function drawMachines(story: Story, out: Terminal): Lanes {
  const { machines } = story;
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
  return [out.render(story.title), ...steps, ...footnotesOf(story, out), ...conclusionOf(story, out)];
}

function footnotesOf(story: Story, out: Terminal): string[] {
  return [legendOf(story) ?? [], notesOf(story)].flat().map((note) => out.render(note));
}

function isAllowed({ finding, harm }: Story): boolean {
  return finding === undefined && harm !== undefined;
}

function textOf({ message, wrong, protects }: StoryStep, story: Story, out: Terminal): string {
  const mark = wrong ? SEVERITY_MARKS[severityOfStory(story) ?? "severe"] : protects && SEVERITY_MARKS.none;
  return `${out.render(plainMessage(story, message))}${mark === undefined ? "" : ` ${mark}`}`;
}

/** Returns the cause and the remedy. If the cause is unknown, it returns the observation and advice on how to investigate. */
function conclusionOf(story: Story, out: Terminal, hasTwin = false): string[] {
  const { steps, why, explained, safe, remedy } = story;
  const labelled = (label: MessageId, text: string): string => out.say(label) + out.colon + text;
  const sentence = out.render(plainMessage(story, why));
  const isTold = steps.some(({ message }) => out.render(message).includes(out.render(why)));
  const seen = [
    ...(isTold ? [] : [labelled("story-seen", sentence)]),
    ...(hasTwin || isAllowed(story) ? [] : [out.say(story.isBuilt === true ? "story-dig-built" : "story-dig")]),
  ];
  const facts = (story.facts ?? []).map((fact) => out.render(plainMessage(story, fact)));
  const cause = [...facts, ...(explained ? [labelled(safe ? "story-why-safe" : "story-why", sentence)] : seen)];
  if (remedy === undefined) return cause;
  return [
    ...cause,
    labelled(
      "story-remedy",
      `${out.render(remedy.message)}${out.language === "en" ? " " : ""}${out.render(remedy.result)}`,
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
