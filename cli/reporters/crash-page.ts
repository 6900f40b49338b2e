import type { Piece } from "../../programs/crash/crash-test-error.ts";
import type { FileState, Timeline } from "../../programs/crash/timeline.ts";
import { printable, type Terminal } from "../../terminal/terminal.ts";
import { wordsOf } from "../../terminal/usage-error.ts";
import { escapeXml } from "./junit-document.ts";

/** The result of one file of a workload. */
export interface TestedFile {
  readonly path: string;
  /** What the terminal shows, too. */
  readonly text: string;
  /** Undefined if no case failed. */
  readonly timeline: Timeline | undefined;
}

const STYLE = `
:root { color-scheme: light dark; --line: light-dark(#d0d7de, #3d444d); --safe: light-dark(#1a7f37, #57ab5a); --risk: light-dark(#bc4c00, #f0883e); }
body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 80rem; padding: 0 1rem; }
pre, td, th, h2 { font-family: ui-monospace, monospace; }
pre { white-space: pre-wrap; overflow-wrap: anywhere; }
.wide { overflow-x: auto; }
table { border-collapse: collapse; font-size: 13px; }
td, th { border-top: 1px solid var(--line); padding: .25rem .75rem; text-align: left; vertical-align: top; }
.place td { color: GrayText; }
.crash, .found { font-weight: bold; }
.safe { color: var(--safe); }
.risk { color: var(--risk); }
`;

/** Returns a page that shows for each failure which changes had reached the disk, call by call. */
export function crashPage(tested: readonly TestedFile[], out: Terminal): string {
  const title = out.say("crash-page-title");
  return [
    "<!doctype html>",
    `<html lang="${out.language}">`,
    '<meta charset="utf-8" />',
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'" />`,
    '<meta name="viewport" content="width=device-width, initial-scale=1" />',
    `<title>${title}</title>`,
    `<style>${STYLE}</style>`,
    `<h1>${title}</h1>`,
    ...tested.flatMap(({ path, text, timeline }) => {
      const [result = "", ...more] = text.split("\n").map(shown);
      const table = timeline === undefined ? [] : tableOf(timeline, out);
      return [
        `<h2>${shown(path)}</h2>`,
        `<p>${result}</p>`,
        ...table,
        `<pre>${more.join("\n").replace(/^\n+/, "")}</pre>`,
      ];
    }),
    "</html>",
    "",
  ].join("\n");
}

function tableOf({ files, rows, found }: Timeline, out: Terminal): string[] {
  const say = (piece: Piece): string => wordsOf(piece, out.language);
  const sizeOf = (size: number | undefined): string =>
    size === undefined ? "–" : out.say("crash-page-size", { size });
  const row = (kind: string, head: string, text: string, cells: readonly string[]): string =>
    `<tr class="${kind}"><td>${head}</td><td>${shown(text)}</td>${cells.join("")}</tr>`;
  return [
    `<p><span class="safe">● ${out.say("crash-page-safe")}</span> · <span class="risk">○ ${out.say("crash-page-risk")}</span></p>`,
    '<div class="wide"><table>',
    `<tr><th></th><th>${out.say("crash-page-event")}</th>${files.map((name) => `<th>${shown(name)}</th>`).join("")}</tr>`,
    ...rows.map(({ kind, text, call, states }) =>
      row(
        kind,
        kind === "crash" ? "→" : String(call ?? ""),
        text.map(say).join(""),
        files.map((_, at) => cell(states[at], out)),
      ),
    ),
    row(
      "found",
      "",
      out.say("crash-page-found"),
      found.map((size) => `<td>${sizeOf(size)}</td>`),
    ),
    "</table></div>",
  ];
}

function cell(state: FileState | undefined, out: Terminal): string {
  if (state === undefined) return "<td></td>";
  const { size, isSafe } = state;
  // A file that never existed needs no mark.
  if (size === undefined && isSafe) return "<td>–</td>";
  const text = size === undefined ? out.say("crash-page-deleted") : out.say("crash-page-size", { size });
  return `<td class="${isSafe ? "safe" : "risk"}">${isSafe ? "●" : "○"} ${text}</td>`;
}

function shown(text: string): string {
  return escapeXml(printable(text));
}
