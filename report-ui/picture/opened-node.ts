import { isRunning } from "../../explain/facts/outages.ts";
import type { CellScene, NodeScene, TableScene, ValueScene } from "../../explain/picture/scene.ts";
import type { Drawing } from "./drawing.ts";
import { badgesOf, cellChip } from "./log-row.ts";
import { HEAD, headOf, lookOf, tableTitle, valueChip } from "./node-card.ts";
import {
  fitted,
  label,
  PAD,
  rowOf,
  SMALL,
  widthOf,
  type Box,
  type Content,
  type Shape,
  type Unplaced,
} from "./shapes.ts";
import { isInManifest } from "./words.ts";

const LABELS = 88;
const ROW = 32;
/** A table shows its keys in this many lines, and in as many columns as fit into this width. */
const TABLE_LINES = 3;
const TABLE_WIDTH = 230;

/** Draws one node large, in the three places where data can be: the process, the kernel's page cache, and the disk. */
export function openedNode(node: NodeScene, width: number, drawing: Drawing): Content {
  const { words, shows } = drawing;
  const store = node.stores.find(({ values }) => values.some(({ value }) => value !== null)) ?? node.stores[0];
  const { memory = [], frozen = [], log = [], tables = [] } = store ?? {};
  const shapes = headOf(node, width, drawing);
  let y = HEAD + 4;
  const row = (id: string, name: string, height: number, fill: (box: Box) => readonly Shape[]): void => {
    const box = { x: LABELS + PAD, y, width: width - LABELS - 3 * PAD, height };
    shapes.push({ id, look: "", ...box }, label(`label ${id}`, name, 2 * PAD, y, "label", height), ...fill(box));
    y += height + 6;
  };
  const band = (id: string, name: string, hint: string, fill: () => void): void => {
    const [top, place] = [y, shapes.length];
    shapes.push(label(`name ${id}`, name, 2 * PAD, y + 2, "heading"));
    shapes.push({ ...label(`hint ${id}`, hint, 0, y + 2), x: 0, width: width - 2 * PAD, align: "end" });
    y += 26;
    fill();
    shapes.splice(place, 0, {
      id: `band ${id}`,
      look: `band ${id}`,
      x: PAD,
      y: top,
      width: width - 2 * PAD,
      height: y - top,
    });
    y += 6;
  };
  const sorted = (one: Unplaced, other: Unplaced): number => (one.id < other.id ? -1 : 1);
  const values = (id: string, all: readonly ValueScene[]) => (box: Box) =>
    rowOf(
      id,
      all.map((value) => valueChip(value, box.width, drawing, id === "memory" ? "key" : id)),
      box,
      sorted,
    );
  const cells = (id: string, all: readonly CellScene[]) => (box: Box) => {
    const chips = all.map((cell) => ({ ...cellChip(cell, 130, drawing), cell }));
    return rowOf(id, chips, box, (one, other) => one.cell.index - other.cell.index).flatMap((shape) => {
      const cell = chips.find((chip) => chip.id === shape.id)?.cell;
      return cell === undefined ? [shape] : [shape, ...badgesOf(cell, shape)];
    });
  };
  const present = log.filter(({ state }) => state !== "absent" && state !== "trimmed");
  // While the node is down, lost entries are crossed out where they were. After the restart, they are no longer drawn in
  // memory, the page cache or the disk.
  const gone = present.filter(({ state }) => state === "lost" && isRunning(node.power));
  const kept = present.filter((cell) => !gone.includes(cell));
  const cached = shows("page-cache") ? kept.filter(({ state }) => state === "unsynced" || state === "lost") : [];
  if (shows("memory")) {
    band("volatile", words.say("picture-memory"), words.say("picture-volatile"), () => {
      row("memory", words.say("picture-memtable"), 26, values("memory", memory));
      if (frozen.length > 0) row("frozen", words.say("picture-frozen"), 26, values("frozen", frozen));
    });
  }
  if (shows("page-cache")) {
    band("cached", words.say("picture-page-cache"), words.say("picture-cached"), () =>
      row("page-cache", words.say("picture-wal"), ROW, cells("page-cache", cached)),
    );
  }
  band(
    "durable",
    words.say("picture-disk"),
    words.say(shows("page-cache") ? "picture-durable" : "picture-survives"),
    () => {
      if (shows("log"))
        row(
          "log",
          words.say("picture-wal"),
          ROW,
          cells(
            "log",
            kept.filter((cell) => !cached.includes(cell)),
          ),
        );
      if (shows("manifest") && shows("tables"))
        row("manifest", "MANIFEST", 20, (box) => rowOf("manifest", manifestChips(tables, drawing), box));
      const deepest = Math.max(0, ...tables.map(({ level }) => level));
      for (let level = 0; shows("tables") && level <= deepest; level++) {
        const chips = tables.filter((table) => table.level === level).map((table) => tableChip(table, drawing));
        if (level > 1 && chips.length === 0) continue;
        y += level === 0 ? 2 : 14;
        chips.sort((one, other) => Number(one.isPlain) - Number(other.isPlain) || other.number - one.number);
        row(`level ${level}`, words.say("picture-level", { level }), 20 + 12 * TABLE_LINES, (box) =>
          rowOf(`level ${level}`, chips, box, (one, other) => one.number - other.number),
        );
      }
    },
  );
  if (gone.length > 0) row("gone", words.say("picture-cell-lost"), ROW, cells("gone", gone));
  const sources = tables.filter(({ state }) => state === "merging");
  const flows = tables
    .filter(({ state }) => state === "writing")
    .flatMap(({ number, level }) =>
      (level === 0
        ? [`frozen ${frozen[0]?.key}`]
        : sources.filter((source) => source.level < level).map((source) => `table ${source.number}`)
      ).map((from) => [from, `table ${number}`] as const),
    );
  return { look: `opened ${lookOf(node)}`, shapes, height: y + 4, flows };
}

/** The MANIFEST lists the tables that the node would open after a restart. */
function manifestChips(tables: readonly TableScene[], { words }: Drawing): Unplaced[] {
  const names = tables.filter(isInManifest).map(({ number }) => `${number}.sst`);
  return (names.length > 0 ? names : [words.say("picture-no-tables")]).map((text) => ({
    id: `manifest ${text}`,
    look: "chip value",
    text,
    width: widthOf(text) + 12,
  }));
}

function tableChip(
  table: TableScene,
  { words }: Drawing,
): Unplaced & { readonly number: number; readonly isPlain: boolean } {
  const { number, state, values, answers, keyCount = 0 } = table;
  const textOf = (value: ValueScene): string => fitted(words.pair(value), 130, SMALL);
  const pitch = Math.max(0, ...values.map((value) => widthOf(textOf(value), SMALL))) + 12;
  const shown = state === "deleted" ? [] : values.slice(0, TABLE_LINES * Math.floor(TABLE_WIDTH / pitch));
  const lines =
    shown.length === 0
      ? [{ text: words.say(`picture-table-${state}`) }]
      : shown
          .sort((one, other) => (one.key < other.key ? -1 : 1))
          .map((value) => ({
            text: textOf(value),
            look: answers.some(({ key }) => key === value.key) ? "answer" : value.outdated ? "shadowed" : "",
          }));
  const columns = Math.ceil(lines.length / TABLE_LINES);
  const text = `${number}.sst${shown.length > 0 && keyCount > shown.length ? ` +${keyCount - shown.length}` : ""}`;
  const width = Math.max(64, widthOf(text) + 12, ...lines.map((line) => columns * (widthOf(line.text, SMALL) + 12)));
  return {
    id: `table ${number}`,
    number,
    isPlain: state === "live" && answers.length === 0,
    look: `chip table ${state}`,
    text,
    lines,
    columns,
    title: tableTitle(table, words),
    width,
  };
}
