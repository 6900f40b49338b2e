import type { MessageId } from "../messages/english.ts";
import { oneOf } from "../terminal/arguments.ts";
import type { Command, CommandTable } from "./shell/command.ts";
import { printRows, printRow, nameWidth } from "./shell/rows.ts";
import {
  allOptions,
  GENERAL_OPTIONS,
  type Described,
  type Form,
  type Note,
  type Option,
  type Syntax,
} from "../terminal/syntax.ts";
import { wrap, printWrapped, type Terminal } from "../terminal/terminal.ts";

/** The maximum width of the left column. Longer commands and options get a line of their own. */
const WIDEST_WORDS = 30;

/** What most people need, in the order in which they need it. The help and the manual put these first. */
export const MAIN_COMMANDS = ["start", "init", "hunt", "list", "run", "replay", "check"] as const;

/** All other commands, which the help only names. */
const GROUPS: readonly (readonly [MessageId, readonly string[]])[] = [
  ["help-group-comparing", ["compare", "tune", "why", "claims"]],
  ["help-group-debugging", ["shrink", "cause"]],
  ["help-group-reports", ["report", "ui", "merge", "diff"]],
  ["help-group-servers", ["build"]],
  ["help-group-crashes", ["crash"]],
  ["help-group-salvage", ["salvage"]],
  ["help-group-engine", ["bugs"]],
  ["help-group-shell", ["completion"]],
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
  out.write("\n");
  printRows(
    out,
    MAIN_COMMANDS.map((each) => [each, summaryOf(out, { name: each })]),
  );
  out.write(`\n${out.bold(out.say("help-more-commands"))}\n`);
  printRows(
    out,
    GROUPS.map(([title, names]) => [out.say(title), out.list(names)]),
  );
  out.write(`\n${wrap(out.say("help-how-to"), out.width, "  ").join("\n")}\n`);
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
