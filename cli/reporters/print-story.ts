import { formatMoment } from "../../report/format.ts";
import type { MessageId } from "../../report/messages/english.ts";
import type { Story, StoryStep } from "../../report/story/story.ts";
import { wrap, type Terminal } from "../terminal/terminal.ts";

/** Prints a story: its title, its steps beside a line for each machine, the cause and the remedy. */
export function printStory(out: Terminal, story: Story): void {
  const { title, claim, steps, machines, why, explained, remedy } = story;
  out.write(`\n  ${out.bold(out.render(title))}${claim === undefined ? "" : ` · ${claim}`}\n\n`);
  const moments = steps.map(({ time }) => formatMoment(time));
  const width = Math.max(0, ...moments.map(({ length }) => length));
  const margin = " ".repeat(width + 7);
  // Names are too wide to stand side by side above lines that leave room for the text.
  for (const [at, machine] of machines.entries()) out.write(`${margin}${out.dim(`${"│ ".repeat(at)}┌`)} ${machine}\n`);
  for (const [at, step] of steps.entries()) {
    const text = `${step.label === undefined ? "" : `${step.label} `}${out.render(step.message)}${step.wrong ? " ✘" : ""}`;
    const lines = wrap(text, Math.max(20, out.width - margin.length - 2 * machines.length - 1), "  ");
    for (const [row, line] of lines.entries()) {
      const left =
        row === 0
          ? `  ${at + 1}  ${out.dim((moments[at] ?? "").padStart(width))}  ${lanesOf(step, machines)}`
          : margin + out.dim(machines.map(() => "│").join(" "));
      out.write(`${left}  ${step.wrong ? out.red(line) : line}\n`);
    }
  }
  if (steps.length > 0) out.write("\n");
  const paragraph = (label: MessageId, text: string): void => {
    for (const line of wrap(`  ${out.say(label)}${out.colon}${text}`, out.width, "    ")) out.write(`${line}\n`);
  };
  const sentence = out.render(why);
  if (explained) paragraph("story-why", sentence);
  else if (!steps.some(({ message }) => out.render(message).includes(sentence))) paragraph("story-seen", sentence);
  if (remedy === undefined) return;
  const outcome = out.say(remedy.holds === true ? "story-remedy-holds" : "story-remedy-fails", {
    topology: remedy.topology,
  });
  paragraph("story-remedy", `${out.render(remedy.message)}${out.language === "en" ? " " : ""}${outcome}`);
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
