import { MILLISECOND } from "../../host/time.ts";
import { render, type Language } from "../messages/render.ts";
import { COLUMNS } from "./columns.ts";
import type { Comparison, ComparedMode, Consistency } from "./compare.ts";
import { formatCell, unitOfColumn } from "./format-cell.ts";

/** Returns a comparison as a Markdown table, with figures as on the page. */
export function comparisonMarkdown({ modes }: Comparison, language: Language): string {
  const title = (id: string): string => render({ id: `column-${id}`, params: {} }, language);
  const head = [
    title("mode"),
    title("consistency"),
    title("exposure"),
    ...COLUMNS.map(({ id }) => [title(id), unitOfColumn(id)].filter(Boolean).join(", ")),
  ];
  const rows = modes.map((mode) => [
    mode.topology,
    consistencyText(mode, language),
    String(mode.exposure.faced.length),
    ...mode.cells.map(({ value, column }) => (value === undefined ? "–" : formatCell(value, column.id))),
  ]);
  const line = (cells: readonly string[]): string => `| ${cells.map(inMarkdown).join(" | ")} |`;
  return [line(head), `|${" --- |".repeat(head.length)}`, ...rows.map(line), ""].join("\n");
}

/** Returns a comparison as CSV with English heads and plain numbers, for spreadsheets and scripts. Durations are in milliseconds. */
export function comparisonCsv({ scenario, modes }: Comparison): string {
  const head = [
    "scenario",
    "topology",
    "seeds",
    "violating_seeds",
    "fault_kinds",
    ...COLUMNS.map(({ id, unit }) => `${id.replaceAll("-", "_")}${unit === "ns" ? "_ms" : ""}`),
  ];
  const rows = modes.map(({ topology, entry, exposure, cells }) => [
    scenario,
    topology,
    String(entry.counts.seeds),
    String(entry.counts.verdicts.violated),
    String(exposure.faced.length),
    ...cells.map(({ value, column }) =>
      value === undefined ? "" : String(column.unit === "ns" ? value / MILLISECOND : value),
    ),
  ]);
  return [head, ...rows].map((cells) => `${cells.map(inCsv).join(",")}\r\n`).join("");
}

/** Says which promise a mode broke, and in what share of the seeds. */
export function brokenText({ title, share }: NonNullable<Consistency["broken"]>, language: Language): string {
  const params = { title: render(title, language), share: Math.max(1, Math.round(share * 100)) };
  return render({ id: "compare-broken", params }, language);
}

function consistencyText({ consistency }: ComparedMode, language: Language): string {
  const { held, promised, broken } = consistency;
  if (held) return `✔ ${render(promised, language)}`;
  return broken === undefined ? "?" : `✘ ${render(broken.title, language)} (#${broken.seed})`;
}

/** Escapes everything that Markdown or HTML would interpret. */
function inMarkdown(text: string): string {
  return text.replaceAll(/[\\`*_[\]<>|]/g, String.raw`\$&`).replaceAll(/\s+/g, " ");
}

function inCsv(text: string): string {
  // A spreadsheet would run a text that begins like a formula.
  const plain = /^[=+\-@\t\r]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(plain) ? `"${plain.replaceAll('"', '""')}"` : plain;
}
