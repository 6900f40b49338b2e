import type { MessageId } from "../messages/english.ts";
import { oneOf } from "../terminal/arguments.ts";
import type { Command, CommandTable } from "./shell/command.ts";
import { printRow, nameWidth } from "./shell/rows.ts";
import {
  allOptions,
  GENERAL_OPTIONS,
  type Described,
  type Form,
  type Note,
  type Option,
  type Syntax,
} from "../terminal/syntax.ts";
import { printWrapped, type Terminal } from "../terminal/terminal.ts";

/** The maximum width of the left column. Longer commands and options get a line of their own. */
const WIDEST_WORDS = 30;

/** Every command, in the order in which people need them. */
const GROUPS: readonly (readonly [MessageId, readonly Command["name"][]])[] = [
  ["help-group-comparing", ["start", "compare", "tune", "why", "claims"]],
  ["help-group-scenarios", ["list", "run", "report", "ui", "merge", "diff"]],
  ["help-group-debugging", ["replay", "shrink", "cause"]],
  ["help-group-own", ["init", "hunt", "build", "check", "crash"]],
  ["help-group-other", ["salvage", "bugs", "completion"]],
];

const EXAMPLES = [
  "start",
  "run primary-crash --design raft --seeds 20",
  "replay primary-crash --design wal-stream:async --seed 1",
  "help run",
];

/** Prints the help of a command, or the list of commands if no name is given. @throws UsageError for an unknown command */
export async function printHelp(out: Terminal, name: string | undefined, commands: CommandTable): Promise<void> {
  if (name !== undefined) {
    const command = await oneOf("command", name, commands)();
    out.write(`${summaryOf(out, command)}\n\n`);
    printLines(out, helpLines(command));
    return;
  }
  printWrapped(out, out.say("about-faultline"));
  out.write(`\n${out.say("help-usage")}\n\n${out.bold(out.say("help-examples"))}\n`);
  for (const example of EXAMPLES) out.write(`  npx faultline ${example}\n`);
  const width = nameWidth(GROUPS.flatMap(([, names]) => names));
  for (const [title, names] of GROUPS) {
    out.write(`\n${out.bold(out.say(title))}\n`);
    for (const each of names) printRow(out, each, width, summaryOf(out, { name: each }));
  }
  out.write("\n");
  printWrapped(out, out.say("help-how-to"));
}

export function summaryOf(out: Terminal, { name }: Pick<Command, "name">): string {
  return out.say(`command-${name}`);
}

/** Returns what the help says about a form, an option or a note. */
export function descriptionOf(out: Terminal, { help, params = {} }: Described): string {
  if (help === undefined) return "";
  return typeof help === "string" ? out.say(help, params) : help(out.language);
}

function helpLines(syntax: Syntax): Note[] {
  const { name, forms, notes = [] } = syntax;
  const options = allOptions(syntax);
  const withValues = (usage: string): string =>
    usage.replaceAll(/--([\w-]+)/g, (_, option: string) => spell(option, options.get(option)));
  const lines = forms.flatMap((form, index) => {
    const listed = optionLines(form.options);
    const gap = listed.length > 0 || index === forms.length - 1 ? [{}] : [];
    return [{ ...form, term: `faultline ${name} ${withValues(form.usage)}`.trimEnd() }, ...listed, ...gap];
  });
  return [...lines, ...optionLines(GENERAL_OPTIONS), ...(notes.length > 0 ? [{}, ...notes] : [])];
}

function optionLines(options: Form["options"] = {}): Note[] {
  return Object.entries(options)
    .filter(([, { help }]) => help !== undefined)
    .map(([name, option]) => ({ ...option, term: `  ${spell(name, option)}` }));
}

function spell(name: string, { value }: Option = {}): string {
  return value === undefined ? `--${name}` : `--${name} ${value}`;
}

function printLines(out: Terminal, lines: readonly Note[]): void {
  const terms = lines.flatMap(({ term = "", help }) => (help === undefined ? [] : term));
  for (const { term = "", ...line } of lines) {
    const description = descriptionOf(out, line);
    if (term === "" || description === "") printWrapped(out, `  ${term}${description}`, "  ");
    else printRow(out, term, nameWidth(terms, WIDEST_WORDS), description);
  }
}
