/** Generates docs/commands.md from the declarations of the commands, with the same texts as `faultline help`. */
import { posix } from "node:path";
import { commands } from "../../cli/commands/all.ts";
import { descriptionOf, summaryOf } from "../../cli/print-help.ts";
import type { Command } from "../../cli/shell/command.ts";
import {
  allOptions,
  GENERAL_OPTIONS,
  type Described,
  type Form,
  type Note,
  type Option,
} from "../../terminal/syntax.ts";
import { textTerminal } from "../../terminal/terminal.ts";

/** What most people need, in the order in which they need it. */
const MAIN_COMMANDS = ["start", "list", "run", "replay", "init", "hunt", "check"];

const MAX_EXAMPLES = 2;
/** An option that has the same description in this many commands is described only once. */
const MIN_SHARING_COMMANDS = 3;

type NamedOption = readonly [name: string, option: Option];

const english = textTerminal("en");

/** @param manual the text of each page of docs/ by its path; the examples are taken from these pages */
export async function commandReference(manual: ReadonlyMap<string, string>): Promise<string> {
  const all = await Promise.all([...commands.values()].map((load) => load()));
  const main = MAIN_COMMANDS.map((name) => {
    const command = all.find((each) => each.name === name);
    if (command === undefined) throw new Error(`MAIN_COMMANDS: there is no command ${name}`);
    return command;
  });
  const others = all.filter((command) => !main.includes(command));
  const common = findCommonOptions(all);
  const linkTo = ({ name }: Command): string => `[\`${name}\`](#${name})`;
  const blocks = [
    "# Commands",
    "<!-- Written by tooling/renew/command-reference.ts from cli/commands/. Run `npm run renew` to renew it. -->",
    "Run a command as `npx faultline COMMAND`. Most users need only these:",
    // The formatter would pad each row of a table to the width of the longest description.
    "<!-- prettier-ignore-start -->",
    ...table(
      "command",
      main.map((command) => [linkTo(command), summaryOf(english, command)]),
    ),
    `The other commands are ${others.map(linkTo).join(", ")}.`,
    "Words in capitals stand for your own values, square brackets mark what is optional, and `...` marks what can be\n" +
      "repeated. Commands use [these exit codes](ci.md#exit-codes), unless their section names others. `faultline --version` prints the version and the build.",
    "## Common options",
    ...table("option of every command", [
      ...Object.entries(GENERAL_OPTIONS).map(optionRow),
      ["`--help`", "print the forms and options of the command"],
    ]),
    ...table("option of several commands", common.map(optionRow)),
    ...[...main, ...others].flatMap((command) => [...sectionOf(command, common), ...examplesOf(command, manual)]),
    "<!-- prettier-ignore-end -->",
  ];
  return `${blocks.join("\n\n")}\n`;
}

function describedOptionsOf(command: Command): NamedOption[] {
  return [...allOptions(command)].filter(([, { help }]) => help !== undefined);
}

function isSameOption(a: NamedOption, b: NamedOption): boolean {
  return spell(...a) === spell(...b) && describe(a[1]) === describe(b[1]);
}

function findCommonOptions(all: readonly Command[]): NamedOption[] {
  const options = all.flatMap(describedOptionsOf);
  return options.filter((option) => {
    const uses = options.filter((other) => isSameOption(option, other));
    return uses.length >= MIN_SHARING_COMMANDS && uses[0] === option;
  });
}

function sectionOf(command: Command, common: readonly NamedOption[]): string[] {
  const { name, forms, notes = [] } = command;
  const options = allOptions(command);
  const described = describedOptionsOf(command);
  const own = described.filter((option) => !common.some((other) => isSameOption(option, other)));
  const shared = described.filter((option) => !own.includes(option)).map((option) => `\`${spell(...option)}\``);
  const usages = forms.map((form) => {
    const usage = form.usage.replaceAll(/--([\w-]+)/g, (_, option: string) => spell(option, options.get(option)));
    return `- \`${`faultline ${name} ${usage}`.trimEnd()}\`: ${describe(form).replace(/:$/, "")}`;
  });
  // In the help, a description that ends in a colon introduces options that only this form takes.
  const apart = forms.filter((form) => describe(form).endsWith(":"));
  const tableOf = (title: string, some: readonly Form[]): string[] =>
    table(title, own.filter(([option]) => allOptions({ forms: some }).has(option)).map(optionRow));
  const descriptions = [...forms, ...own.map(([, option]) => option)].map(describe).join("\n");
  const hidden = [...options]
    .filter(([option, details]) => details.hidden === true && !descriptions.includes(`\`--${option}\``))
    .map(([option, { aliasOf }]) => {
      const shown = aliasOf?.[0] ?? described.find(([, other]) => other.aliasOf?.[0] === option)?.[0];
      return `\`--${option}\`${shown === undefined ? "" : ` (the same as \`--${shown}\`)`}`;
    });
  return [
    `## ${name}`,
    sentence(summaryOf(english, command)),
    usages.join("\n"),
    ...tableOf(
      "option",
      forms.filter((form) => !apart.includes(form)),
    ),
    ...apart.flatMap((form) => tableOf(`option for ${form.usage}`, [form])),
    ...(shared.length > 0 ? [`[Common options](#common-options): ${shared.join(", ")}.`] : []),
    ...(hidden.length > 0 ? [`Also accepted: ${hidden.join(", ")}.`] : []),
    ...(notes.length > 0
      ? [
          notes
            .map(noteOf)
            .join("")
            .replaceAll(/\n{3,}/g, "\n\n")
            .trim(),
        ]
      : []),
  ];
}

function noteOf(note: Note): string {
  if (note.help === undefined) return "";
  return note.term === undefined
    ? `\n${sentence(describe(note))}\n\n`
    : `- \`${note.term.trim()}\`: ${describe(note)}\n`;
}

/** Quotes the English page that uses the command most often. The examples may need files that this page creates. */
function examplesOf({ name }: Command, manual: ReadonlyMap<string, string>): string[] {
  const call = new RegExp(`^npx (?:--no-install )?faultline ${name}\\b[^#\\\\\\n]*(?=#|$)`, "gm");
  const [best] = [...manual]
    .filter(([path]) => !/zh-CN|claim-list|contributing/.test(path))
    // The commands in generated parts reproduce one finding each, and do not teach how to use the command.
    .map(([path, text]) => ({ path, text: text.replaceAll(/<!-- generated: .*?<!-- end -->/gs, "") }))
    .map(({ path, text }) => ({ path, text, lines: [...new Set(text.match(call)?.map((line) => line.trimEnd()))] }))
    .sort((a, b) => b.lines.length - a.lines.length || a.path.localeCompare(b.path, "en"));
  if (best === undefined || best.lines.length === 0) return [];
  const [title = best.path] = /(?<=^# ).*/m.exec(best.text) ?? [];
  return [
    `For example, from [${title}](${posix.relative("docs", best.path)}):`,
    best.lines
      .slice(0, MAX_EXAMPLES)
      .map((line) => `- \`${line}\``)
      .join("\n"),
  ];
}

function optionRow([name, option]: NamedOption): string[] {
  return [`\`${spell(name, option)}\``, describe(option)];
}

function spell(name: string, { value }: Option = {}): string {
  return value === undefined ? `--${name}` : `--${name} ${value}`;
}

/** Turns a text of the help into Markdown: options become code, and the paths of pages become links. */
function describe(described: Described): string {
  return descriptionOf(english, described)
    .replaceAll(/`[^`]*`|[<*$~\\]/g, (found) => (found.length === 1 ? `\\${found}` : found))
    .replaceAll(/`[^`]*`|--[a-z][\w-]*/g, (found) => (found.startsWith("`") ? found : `\`${found}\``))
    .replaceAll(/\bdocs\/([\w-]+\.md)(#[\w-]+)?/g, "[$1]($1$2)");
}

function sentence(text: string): string {
  return text.replace(/^./, (first) => first.toUpperCase()).replace(/(?<![.:])$/, ".");
}

function table(title: string, rows: readonly (readonly string[])[]): string[] {
  const lineOf = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return rows.length === 0 ? [] : [[[title, "meaning"], ["---", "---"], ...rows].map(lineOf).join("\n")];
}
