// @module-tag slow
/**
 * No quantity has two values. This reads the figures back from what people see, in the terminal, the page and the conclusions,
 * and so does not depend on where each of them takes its figures from.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { h } from "preact";
import { beforeAll, expect, test } from "vitest";
import { printOverview } from "../../cli/compare/print-overview.ts";
import { textTerminal } from "../../terminal/terminal.ts";
import { READ_PROMISES } from "../../evaluation/choice/guarantees.ts";
import { rtoOf } from "../../evaluation/figures/definitions.ts";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { STANDARD_NAMES } from "../../evaluation/standard-systems.ts";
import { FAILURE_KINDS } from "../../evaluation/system.ts";
import type { Message } from "../../host/text/message.ts";
import { ComparisonScreen } from "../../report-ui/comparison/comparison-screen.tsx";
import { FiguresScreen } from "../../report-ui/comparison/figures-screen.tsx";
import { NeedsScreen } from "../../report-ui/decision/needs-screen.tsx";
import { parseLessons } from "../../report-ui/lesson/lesson.ts";
import { Measured } from "../../report-ui/lesson/measured.tsx";
import { FACT_GROUPS } from "../../report/designs/design-facts.ts";
import { FIGURE_GROUPS } from "../../report/designs/design-rows.ts";
import { fullName } from "../../messages/design-names.ts";
import { HAZARD_FIGURES } from "../../report/hazard-table.ts";
import type { MessageId } from "../../messages/english.ts";
import { render } from "../../messages/render.ts";
import { topologies } from "../../topologies/families.ts";
import { COMPARED_MODES } from "../../scenarios/suites/comparison-suite.ts";
import { readLessons } from "../../tooling/build-page.js";
import { answer } from "../cli/support/faultline.ts";
import { draw, type Drawn } from "../report-ui/support/drawn.ts";
import { saying } from "../support/saying.ts";
import { reportOf } from "./support/suite-reports.ts";

/** A value as it is printed. A quantity is a figure of a design on a system: "one-rack single monthly-cost". */
interface Reading {
  readonly place: string;
  readonly quantity: string;
  readonly value: string;
}

type Found = readonly [design: string, figure: string, value: string];

const CONCLUSIONS = ["conclusions.md", "conclusions.zh-CN.md"];

const say = (id: string): string => render({ id, params: {} });
const GROUPS = new Map(
  (Object.keys(FIGURE_GROUPS) as (keyof typeof FIGURE_GROUPS)[]).map((group) => [
    say(`figures-${group}`),
    [...FACT_GROUPS[group], ...FIGURE_GROUPS[group]],
  ]),
);
const ALL = Object.values(FIGURE_GROUPS).flat();

/** Returns the figure that a column shows. Columns of different groups have the same heads, so the first one counts. */
function figureUnder(head: string, ids: readonly string[]): string {
  if (head === say("needs-cost-dollars")) return "monthly-cost";
  const id = ids.find((each) =>
    [say(`head-measured-${each}`), say(`measured-${each}`), say(`lesson-measured-${each}`)].includes(head),
  );
  if (id === undefined) throw new Error(`no figure has the head "${head}"`);
  return id;
}

/** Reads the tables of the terminal: two lines of heads, then a line for each design. */
function inTerminalTables(text: string): Found[] {
  const lines = text.split("\n");
  const cellsOf = (place: number): string[] => (lines[place] ?? "").trim().split(/ {2,}/);
  let [ids, heads]: [readonly string[], string[]] = [ALL, []];
  return lines.flatMap((line, place) => {
    ids = GROUPS.get(line) ?? ids;
    const [design = "", ...values] = line.split(/ {2,}/);
    if (!topologies.has(design)) return [];
    const isFirst = lines[place - 3] === "" || GROUPS.has(lines[place - 3] ?? "");
    if (isFirst) heads = cellsOf(place - 2).map((first, column) => `${first}|${cellsOf(place - 1)[column]}`);
    return values.map((value, column): Found => [design, figureUnder(heads[column] ?? "", ids), value]);
  });
}

function inPageTables(page: Drawn): Found[] {
  return page.all(".table-frame").flatMap((frame) => {
    const ids = GROUPS.get(frame.attributes.get("aria-label") ?? "") ?? ALL;
    const [head, ...rows] = frame.all("tr");
    const figures = (head?.all("th") ?? []).slice(1).map(({ text }) => figureUnder(text.replace("\n", "|"), ids));
    return rows.flatMap((row) =>
      row
        .all("td")
        .map((cell, column): Found => [
          row.all(".design-label")[0]?.attributes.get("title") ?? row.all("th")[0]?.text ?? "",
          figures[column] ?? "",
          cell.childNodes[0]?.text ?? "",
        ]),
    );
  });
}

const VALUE = String.raw`(\d[\d,]*(?:\.\d+)?(?: (?:µs|ms|s|min|h)\b)?)`;
/** Returns a pattern that finds a sentence, and captures its parameter `value`. */
function capturing(id: MessageId, params: Message["params"] = {}): RegExp {
  return new RegExp(saying(id, { ...params, value: new RegExp(VALUE) }), "g");
}

/** A sentence about a design, the figure in it, and that figure if replicas answer the reads. */
const WORDINGS: readonly (readonly [sentence: RegExp, figure: string, withReplicas?: string])[] = [
  ...(
    [
      ["budget", "cost", "monthly-cost"],
      ["rate", "rate", "highest-rate", "replica-rate"],
      ["writeP99", "writeP99", "write-p99-under-load", "replica-write-p99"],
      ["readP99", "readP99", "read-p99-under-load", "replica-read-p99"],
      ["minutesAYear", "minutesAYear", "minutes-a-year"],
    ] as const
  ).flatMap(([miss, fact, figure, withReplicas = figure]) => [
    [capturing(`choice-miss-${miss}`), figure, withReplicas] as const,
    [capturing(`choice-fact-${fact}`), figure, withReplicas] as const,
  ]),
  [capturing("choice-fact-writesBackWithin"), "longest-rto"],
  [capturing("choice-miss-lost"), "lost-writes"],
  [capturing("choice-miss-lost-time"), "lost-time"],
  ...FAILURE_KINDS.flatMap((kind) =>
    (["writesBackWithin", "repair", "person"] as const).map(
      (miss) => [capturing(`choice-miss-${miss}`, { failure: say(`when-${kind}`) }), rtoOf(kind)] as const,
    ),
  ),
];

function inSentences(design: string, text: string): Found[] {
  const byReplicas = text.includes(say("choice-fact-replicas"));
  return WORDINGS.flatMap(([sentence, figure, withReplicas = figure]) =>
    [...text.matchAll(sentence)].map(([, value = ""]): Found => [design, byReplicas ? withReplicas : figure, value]),
  );
}

function recommendationIn(text: string): Found {
  return ["all", "recommendation", /Choose (\S+)\.$/m.exec(text)?.[1] ?? "none"];
}

function inTerminalChoice(text: string): Found[] {
  const items = text.replaceAll(/\n {4,}/g, " ").matchAll(/^ {2}(\S+): (.*)$/gm);
  const designs = [...items].filter(([, design = ""]) => topologies.has(design));
  return [recommendationIn(text), ...designs.flatMap(([, design = "", about = ""]) => inSentences(design, about))];
}

/** Reads the overview of `faultline start`, which knows a design by the number of its row. */
function inOverview(text: string): Found[] {
  const designIn = (row = ""): string => Object.values(COMPARED_MODES).flat()[Number(row) - 1] ?? "none";
  const rows = text.matchAll(new RegExp(String.raw`^ ?(\d+) .*[a-z¹²] +${VALUE}†? +${VALUE}$`, "gm"));
  return [
    ["all", "recommendation", designIn(/For automatic failover +.*?row (\d+)/.exec(text)?.[1])],
    ...[...rows].flatMap(([, row, ...values]) =>
      values.map((value, column): Found => [designIn(row), HAZARD_FIGURES[column] ?? "", value]),
    ),
  ];
}

function inPageChoice(page: Drawn): Found[] {
  const heads = page.all(".candidates")[0].all("tr")[0].all("th").slice(1);
  const inCells = (row: Drawn): Found[] =>
    row.all("td").flatMap((cell, column): Found[] => {
      const [design, head] = [row.attributes.get("data-topology"), heads[column].text.replace("\n", "|")];
      const [, figure, withReplicas = figure] = WORDINGS.find(([, id]) => say(`head-measured-${id}`) === head) ?? [];
      const value = new RegExp(VALUE).exec((cell.all("summary")[0] ?? cell).text)?.[1];
      const byReplicas = row.text.includes(say("choice-fact-replicas"));
      return figure && value ? [[design, byReplicas ? withReplicas : figure, value]] : [];
    });
  const itemsOf = (row: Drawn): string =>
    [...row.all("th"), ...row.all("details").flatMap(({ childNodes }) => childNodes.slice(1))]
      .map(({ text }) => text)
      .join("; ");
  const rows = page.all(".candidate");
  const chosen = [...topologies.keys()].find((id) => page.all("h2")[0]?.text.includes(fullName(id, "en")));
  return [
    ["all", "recommendation", chosen ?? "none"],
    ...rows.flatMap(inCells),
    ...rows.flatMap((row) => inSentences(row.attributes.get("data-topology") ?? "", itemsOf(row))),
  ];
}

function inHazardTable(page: Drawn): Found[] {
  const rows = page.all(".hazards").flatMap((table) => table.all("tr"));
  return rows.flatMap((row) =>
    row
      .all("td")
      .filter(({ attributes }) => attributes.has("data-figure"))
      .map((cell): Found => [
        row.attributes.get("data-topology") ?? "",
        cell.attributes.get("data-figure") ?? "",
        cell.all("a")[0]?.childNodes[0]?.text ?? "",
      ]),
  );
}

function readings(place: string, system: string, found: readonly Found[]): Reading[] {
  return found.map(([design, figure, value]) => ({
    place,
    quantity: `${system} ${design} ${figure}`,
    value: value.replace(/^\*/, ""),
  }));
}

async function readTerminal(): Promise<Reading[]> {
  const read = readings("compare", "one-rack", inTerminalTables((await answer("compare")).out));
  for (const system of STANDARD_NAMES) {
    const { out } = await answer(`compare --system ${system} --verbose`);
    const table = await answer(/faultline (compare --measurements \S+)/.exec(out)?.[1] ?? "");
    read.push(...readings("compare --system", system, inTerminalChoice(out)));
    read.push(...readings("compare --measurements", system, inTerminalTables(table.out)));
  }
  const [report, start] = [reportOf([]), textTerminal()];
  printOverview(start, report, comparedBy(report), "out", "all");
  return [...read, ...readings("start", "one-rack", inOverview(start.text))];
}

function readPage(): Reading[] {
  const report = reportOf([]);
  const first = readings(
    "first screen",
    "one-rack",
    inHazardTable(draw(h(ComparisonScreen, { report }), "#comparison?modes=all")),
  );
  const screens = STANDARD_NAMES.flatMap((system) => {
    // The page must open with the system that `start` reports on.
    const query = system === "one-rack" ? "" : `?system=${system}`;
    const page = draw(h(FiguresScreen, { report }), `#figures${query}`);
    return [
      ...readings("page's choice", system, inPageChoice(draw(h(NeedsScreen, { report }), `#needs${query}`))),
      ...readings("page", system, inPageTables(page)),
    ];
  });
  const lessons = parseLessons(readLessons()).flatMap(({ comparison: { designs = [], measured = [] } = {} }) =>
    inPageTables(draw(h(Measured, { designs: designs.map(({ topology }) => topology), ids: measured }))),
  );
  return [...first, ...screens, ...readings("lessons", "one-rack", lessons)];
}

/** The rows and columns of the tables in the conclusions, as the text around them explains them. */
const CONCLUSIONS_ROWS: readonly (readonly [name: RegExp, design: string])[] = [
  [/backup|备份/, "object-store:backup"],
  [/object store|对象存储/, "object-store:writer"],
  [/shared disk|共享磁盘/, "shared-disk:careful"],
  [/single|单节点/, "single"],
  [/supervisor|高可用/, "wal-stream:semi:supervised"],
  [/semi|半同步/, "wal-stream:semi"],
  [/asynchronous|异步/, "wal-stream:async"],
  [/ReadIndex/, "raft:read-index"],
];
const CONCLUSIONS_COLUMNS: readonly (readonly [head: RegExp, system: string, figure: string])[] = [
  [/^ reads |主节点读一致性/, "three-zones", "primary-reads"],
  [/one rack|单机架/, "one-rack", "write-under-load"],
  [/three zones|三可用区/, "three-zones", "write-under-load"],
  [/three regions|三地域/, "three-regions", "write-under-load"],
  [/throughput|吞吐/, "three-zones", "highest-rate"],
  [/RTO/, "three-zones", "writes-back"],
  [/RPO/, "three-zones", "lost-time"],
  [/^ (write|写延迟) $/, "three-zones", "write-under-load"],
  [/cost|成本/, "three-zones", "cost"],
];

function linesOf(page: string): string[] {
  return readFileSync(new URL(`../../docs/${page}`, import.meta.url), "utf8").split("\n");
}

function readTable(page: string, table: string): Reading[] {
  const [heads = [], , ...rows] = table
    .trim()
    .split("\n")
    .map((line) => line.split("|").slice(1, -1));
  const translated = (text: string): string => {
    const ids = ["measured-everything", ...READ_PROMISES.map((promise) => `promised-${promise}`)];
    const id = ids.find((each) => render({ id: each, params: {} }, "zh-CN").split("|")[0] === text);
    return id === undefined ? text : (say(id).split("|")[0] ?? "");
  };
  return rows.flatMap(([name = "", ...cells]) =>
    cells.flatMap((cell, column) => {
      const [, design] = CONCLUSIONS_ROWS.find(([words]) => words.test(name)) ?? [];
      const [, system, figure = ""] = CONCLUSIONS_COLUMNS.find(([words]) => words.test(heads[column + 1] ?? "")) ?? [];
      if (design === undefined || system === undefined) throw new Error(`${page}: what is ${cell} of ${name}?`);
      const value = translated(cell.trim())
        // The setting that causes a figure stands behind it.
        .replace(/ ?[(（].*$/, "")
        .replace(/ \/s$/, "")
        .replace("秒", "s")
        .replace("分钟", "min")
        .replace("小时", "h");
      return readings(page, system, [[design, figure, value]]);
    }),
  );
}

function readConclusions(page: string): Reading[] {
  const [, recommended = "none"] =
    /`(\w+:[\w:-]+)`/.exec(linesOf(page).find((line) => line.startsWith("**")) ?? "") ?? [];
  // The tables after the numbered conclusions hold checklists and thresholds, and no measured figures.
  const [answers = ""] = linesOf(page).join("\n").split("\n### 1. ");
  const tables = answers.match(/(^\|.*\n)+/gm) ?? [];
  const figures = tables.flatMap((table) => readTable(page, table));
  return [...figures, ...readings(page, "one-rack", [["all", "recommendation", recommended]])];
}

/** Returns the quantities that have several values, each with the places that print them. */
function conflictsIn(read: readonly Reading[]): string[] {
  const quantities = new Map<string, Reading[]>();
  for (const each of read) quantities.set(each.quantity, [...(quantities.get(each.quantity) ?? []), each]);
  return [...quantities]
    .filter(([, all]) => new Set(all.map(({ value }) => value)).size > 1)
    .map(([quantity, all]) => `${quantity}: ${all.map(({ value, place }) => `${value} (${place})`).join(", ")}`);
}

let all: Reading[];

beforeAll(async () => {
  // The commands save files, and would prefer measurements that somebody has left in the project's folder.
  const [home, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), "faultline-one-value-"))];
  process.chdir(folder);
  try {
    all = [...(await readTerminal()), ...readPage(), ...CONCLUSIONS.flatMap(readConclusions)];
  } finally {
    process.chdir(home);
    rmSync(folder, { recursive: true });
  }
});

test("no quantity has two values in the terminal, the page and the conclusions", () => {
  expect(conflictsIn(all)).toEqual([]);
});

test("the headline of start, the terminal, the page and the conclusions recommend the same mode", () => {
  const read = all.filter(({ quantity }) => quantity === "one-rack all recommendation");
  expect(read.map(({ place }) => place).sort()).toEqual(["compare --system", ...CONCLUSIONS, "page's choice", "start"]);
  expect(read.map(({ value }) => topologies.get(value)?.id)).toEqual(read.map(() => read[0]?.value));
});

test.each(CONCLUSIONS)("%s has no times or rates outside its table, where nothing would compare them", (page) => {
  const typed = /\d ?(?:µs|ms|s|min|h|\/s|minutes|seconds|hours)\b|\d ?(?:毫秒|秒|分钟|小时)/;
  expect(linesOf(page).filter((line) => !line.startsWith("|") && typed.test(line))).toEqual([]);
});

test.each([
  ["compare", 150],
  ["compare --measurements", 600],
  ["compare --system", 40],
  ["start", 17],
  ["first screen", 30],
  ["page", 600],
  ["page's choice", 80],
  ["lessons", 15],
  ["conclusions.md", 30],
  ["conclusions.zh-CN.md", 30],
])("other values in %s would be noticed, in at least %i quantities", (place, count) => {
  const changed = all.map((each) => (each.place === place ? { ...each, value: `${each.value}1` } : each));
  expect(conflictsIn(changed).length).toBeGreaterThanOrEqual(count);
});
