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

const MAX_EXAMPLES = 4;

const english = textTerminal("en");

/** @param manual the text of each page of docs/ by its path; the examples are taken from these pages */
export async function commandReference(manual: ReadonlyMap<string, string>): Promise<string> {
  const all = await Promise.all([...commands.values()].map((load) => load()));
  const blocks = [
    "# Commands",
    "<!-- Written by tooling/renew/command-reference.ts from cli/commands/. Run `npm run renew` to renew it. -->",
    "Run a command as `npx faultline COMMAND`. Words in capitals stand for your own values, square brackets mark what is\n" +
      "optional, and `...` marks what can be repeated. All commands use the same [exit codes](ci.md#exit-codes).\n" +
      "`faultline --version` prints the version and the build.",
    // The formatter would pad each row of a table to the width of the longest description.
    "<!-- prettier-ignore-start -->",
    ...table(
      "command",
      all.map((command) => [`[\`${command.name}\`](#${command.name})`, summaryOf(english, command)]),
    ),
    ...table("option of every command", [
      ...Object.entries(GENERAL_OPTIONS).map(optionRow),
      ["`--help`", "print the forms and options of the command"],
    ]),
    ...all.flatMap((command) => [...sectionOf(command), ...examplesOf(command, manual)]),
    "<!-- prettier-ignore-end -->",
  ];
  return `${blocks.join("\n\n")}\n`;
}

function sectionOf(command: Command): string[] {
  const { name, forms, notes = [] } = command;
  const options = allOptions(command);
  const described = [...options].filter(([, { help }]) => help !== undefined);
  const usages = forms.map((form) => {
    const usage = form.usage.replaceAll(/--([\w-]+)/g, (_, option: string) => spell(option, options.get(option)));
    return `- \`${`faultline ${name} ${usage}`.trimEnd()}\`: ${describe(form).replace(/:$/, "")}`;
  });
  // In the help, a description that ends in a colon introduces options that only this form takes.
  const apart = forms.filter((form) => describe(form).endsWith(":"));
  const tableOf = (title: string, some: readonly Form[]): string[] =>
    table(title, described.filter(([option]) => allOptions({ forms: some }).has(option)).map(optionRow));
  const hidden = [...options]
    .filter(([, option]) => option.hidden === true)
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
    ...(hidden.length > 0 ? [`Also accepted, without a line in the help: ${hidden.join(", ")}.`] : []),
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
  const call = new RegExp(`^npx faultline ${name}\\b[^#\\\\\\n]*(?=#|$)`, "gm");
  const [best] = [...manual]
    .filter(([path]) => !/zh-CN|claim-list|findings/.test(path))
    .map(([path, text]) => ({ path, text, lines: [...new Set(text.match(call)?.map((line) => line.trimEnd()))] }))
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

function optionRow([name, option]: readonly [string, Option]): string[] {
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
    .replaceAll(/\bdocs\/([\w/-]+\.md)/g, "[$1]($1)");
}

function sentence(text: string): string {
  return text.replace(/^./, (first) => first.toUpperCase()).replace(/(?<![.:])$/, ".");
}

function table(title: string, rows: readonly (readonly string[])[]): string[] {
  const lineOf = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return rows.length === 0 ? [] : [[[title, "meaning"], ["---", "---"], ...rows].map(lineOf).join("\n")];
}
