import { oneOf } from "./terminal/arguments.ts";
import type { Command, CommandTable, HelpLine } from "./terminal/command.ts";
import { displayWidth, fit, wrap, type Terminal } from "./terminal/terminal.ts";

/** The maximum width of the left column. Longer commands and options get a line of their own. */
const WIDEST_WORDS = 30;
const GAP = 2;

/** The options that every command accepts; see language.ts. */
export const GENERAL_OPTIONS: readonly HelpLine[] = [["  --lang LANG", "help-lang"]];

/** Prints the help of a command, or the list of commands if no name is given. @throws UsageError for an unknown command */
export async function printHelp(out: Terminal, name: string | undefined, commands: CommandTable): Promise<void> {
  if (name !== undefined) {
    const command = await oneOf("command", name, commands)();
    out.write(`${summaryOf(out, command)}\n\n`);
    const { help } = command;
    // Insert --lang after the last option, before any remarks.
    const place = help.findLastIndex(([words]) => words.trimStart().startsWith("--")) + 1 || help.length;
    printLines(out, [...help.slice(0, place), ...GENERAL_OPTIONS, ...help.slice(place)]);
    return;
  }
  for (const line of wrap(out.say("help-lead"), out.width, "  ")) out.write(`${line}\n`);
  out.write("\n");
  const all = await Promise.all([...commands.values()].map((load) => load()));
  const width = Math.max(...all.map((command) => command.name.length));
  const print = (word: string, summary: string): void => {
    const indent = " ".repeat(width + 2 + GAP);
    const [first = "", ...rest] = wrap(indent + summary, out.width, indent);
    out.write(`${[`  ${out.bold(word.padEnd(width))}${" ".repeat(GAP)}${first.trimStart()}`, ...rest].join("\n")}\n`);
  };
  for (const command of all) print(command.name, summaryOf(out, command));
  print("help", out.say("help-of-commands"));
}

export function summaryOf(out: Terminal, { name }: Command): string {
  return out.render({ id: `command-${name}`, params: {} });
}

/** Returns what a line of the help says about its words. */
export function descriptionOf(out: Terminal, [, text, params = {}]: HelpLine): string {
  if (text === undefined) return "";
  return typeof text === "string" ? out.say(text, params) : text(out.language);
}

function printLines(out: Terminal, lines: readonly HelpLine[]): void {
  const widths = lines.flatMap(([words, text]) => (text === undefined ? [] : [displayWidth(words)]));
  const width = Math.max(0, ...widths.filter((each) => each <= WIDEST_WORDS));
  for (const line of lines) {
    const [words] = line;
    const description = descriptionOf(out, line);
    if (words === "" || description === "") {
      for (const line of wrap(`  ${words}${description}`, out.width, "  ")) out.write(`${line}\n`);
      continue;
    }
    const indent = " ".repeat(2 + width + GAP);
    const [first = "", ...rest] = wrap(indent + description, out.width, indent);
    const long = displayWidth(words) > width;
    const head = long ? `  ${words}\n${first}` : `  ${fit(words, width)}${" ".repeat(GAP)}${first.trimStart()}`;
    out.write(`${[head, ...rest].join("\n")}\n`);
  }
}
