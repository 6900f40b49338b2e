import type { Part } from "../explain/story/words/phrase.ts";
import { word } from "../explain/story/words/word.ts";
import type { Interleaving, StatementRow } from "../explain/story/statements/interleave.ts";
import type { Story } from "../explain/story/story.ts";
import { printable } from "../messages/printable.ts";
import type { StatementDetail } from "./fit-story.ts";
import { displayWidth, fit, printWrapped, wrap, type Terminal } from "./terminal.ts";

/** Prints the statements of a story's transactions in their order, and then why each must come before another. */
export function printStatements(out: Terminal, story: Story, detail: StatementDetail): void {
  const { interleaving } = story;
  if (interleaving === undefined) return;
  const { caption, columns, edges } = interleaving;
  const rows = selectRows(interleaving, detail);
  const count = selectRows(interleaving, "whole").filter((row) => row.text !== undefined && !rows.includes(row)).length;
  if (rows.length === 0 && count > 0)
    printWrapped(out, `  ${out.say("statements-all-omitted", { count })}`, "    ", out.dim);
  if (rows.length > 0 || edges.length > 0) out.write("\n");
  if (rows.length > 0) {
    printWrapped(out, `  ${describe(story, caption, out)}`, "    ");
    for (const row of rows) printRow(out, story, interleaving, row, detail);
    const legend = columns.flatMap(({ label, source, operation }) =>
      operation === undefined ? label + out.colon + describe(story, source, out) : [],
    );
    const notes = [...legend, ...(count > 0 ? [out.say("statements-omitted", { count })] : [])];
    if (notes.length > 0) printWrapped(out, `  ${notes.join(" · ")}`, "    ", out.dim);
  }
  for (const edge of listEdgeLines(story, out)) printWrapped(out, `  ${edge}`, "    ");
}

/** Returns the same as plain lines, for output that is not shown in a monospaced font. */
export function statementLines(story: Story, out: Terminal): string[] {
  const { interleaving } = story;
  if (interleaving?.isDecisive !== true) return [];
  const rows = selectRows(interleaving, "whole").map(
    (row) => `${interleaving.columns[row.column]?.label}${out.colon}${splitRow(story, row, out).join(" ").trim()}`,
  );
  return [
    ...(rows.length > 0 ? [describe(story, interleaving.caption, out)] : []),
    ...rows,
    ...listEdgeLines(story, out),
  ];
}

/** Without any statement, the rows would only repeat the steps. */
function selectRows({ columns, rows, edges }: Interleaving, detail: StatementDetail): readonly StatementRow[] {
  if (detail === "none" || !columns.some(({ hasStatements }) => hasStatements)) return [];
  if (detail === "marked") return rows.filter((_, place) => isOfMarked(rows, place));
  const important = rows.filter(({ weight }) => weight !== "minor");
  // The legend of a race needs a further line to count what is left out, so two rows are not worth leaving out.
  const savesRoom = edges.length > 0 || rows.length - important.length > 2;
  return detail === "important" && savesRoom ? important : rows;
}

/** Whether a row is a marked statement, or the result of one. */
function isOfMarked(rows: readonly StatementRow[], place: number): boolean {
  const { column, weight, ends } = rows[place] as StatementRow;
  if (ends === undefined) return weight === "marked";
  return rows.slice(0, place).findLast((row) => row.column === column && row.text !== undefined)?.weight === "marked";
}

function printRow(out: Terminal, story: Story, { columns }: Interleaving, row: StatementRow, detail: StatementDetail) {
  const cells = columns.map(({ label }, at) => (at === row.column ? label : " ".repeat(label.length)));
  const labels = `    ${cells.join("  ")}  `;
  const room = Math.max(20, out.width - labels.length);
  const [text, outcome] = splitRow(story, row, out);
  // The result tells more than the end of a long statement.
  const textRoom = Math.max(Math.floor(room / 2), room - displayWidth(outcome) - 1);
  const lines =
    detail === "whole"
      ? wrap(`${text} ${outcome}`.trim(), room, "  ")
      : [fit(`${fit(text, textRoom).trimEnd()} ${outcome}`.trim(), room).trimEnd()];
  const paint = row.weight === "marked" ? out.bold : String;
  for (const [at, line] of lines.entries())
    out.write(`${at === 0 ? labels : " ".repeat(labels.length)}${paint(line)}\n`);
}

function splitRow(
  story: Story,
  { text, ends = "", result, remark }: StatementRow,
  out: Terminal,
): [text: string, outcome: string] {
  const words = remark && describe(story, remark, out);
  if (text === undefined && result === undefined) return [words ?? "", ""];
  const outcome = [result === undefined ? [] : `→ ${printable(result)}`, words === undefined ? [] : `(${words})`];
  return [printable(text ?? out.say("statements-ends", { word: ends })), outcome.flat().join(" ")];
}

function listEdgeLines(story: Story, out: Terminal): string[] {
  const { columns = [], rows = [], edges = [] } = story.interleaving ?? {};
  const labelOf = (row: number): string => columns[rows[row]?.column ?? -1]?.label ?? "";
  return edges.map(
    ({ from, to, message }) =>
      out.say("statements-before", { one: labelOf(from), other: labelOf(to) }) +
      out.colon +
      describe(story, message, out),
  );
}

function describe(story: Story, part: Part, out: Terminal): string {
  return printable(out.render(word(part, story)));
}
