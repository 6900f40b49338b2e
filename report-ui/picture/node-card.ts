import type { CellScene, NodeScene, Scene, StoreScene, TableScene, ValueScene } from "../../report/picture/scene.ts";
import { PROBE_KEY } from "../../runs/verifier.ts";
import {
  fitted,
  GAP,
  label,
  PAD,
  rowOf,
  widthOf,
  type Box,
  type Content,
  type Part,
  type Shape,
  type Unplaced,
} from "./shapes.ts";
import type { Words } from "./words.ts";

/** What every card is drawn with. */
export interface Drawing {
  readonly scene: Scene;
  readonly keys: readonly string[];
  readonly words: Words;
  readonly shows: (part: Part) => boolean;
}

export const HEAD = 30;
const LABELS = 65;
/** In a narrower card, a row has room for its name or its content, but not for both. */
const NARROW = 200;
const CHIP = 22;
const CELL = 28;
/** The advance of a letter in the small lines of cells and tables. */
export const SMALL = 6.1;

/** A node of a sharded cluster shows this many of its groups, and one of a user's design this many of its fields. */
const MAX_GROUPS = 4;
const MAX_FIELDS = 4;

/** Faults that the picture shows in a way of their own. */
const DRAWN_FAULTS: ReadonlySet<string> = new Set(["partition", "kill", "power-loss", "pause", "operator"]);

/** Draws a node with a row each for its memory, its log and its tables. */
export function nodeCard(node: NodeScene, width: number, drawing: Drawing): Content {
  const { scene, words, shows } = drawing;
  const shapes = headOf(node, width, drawing);
  const [store] = node.stores;
  let y = HEAD + 2;
  const row = (id: string, text: string, height: number, fill: (box: Box) => readonly Shape[]): void => {
    const x = width < NARROW ? PAD : LABELS;
    const box = { x, y, width: width - x - PAD, height };
    const content = fill(box);
    const isNamed = width >= NARROW || content.length === 0;
    shapes.push(
      { id, look: "", ...box },
      ...(isNamed ? [label(`label ${id}`, text, PAD, y, "label", height)] : []),
      ...content,
    );
    y += height + 6;
  };
  if (store?.group !== undefined) {
    const weight = ({ values }: StoreScene): number => values.filter(({ value }) => value !== null).length;
    const shown = [...node.stores].sort((one, other) => weight(other) - weight(one)).slice(0, MAX_GROUPS);
    for (const each of node.stores.filter((one) => shown.includes(one))) {
      shapes.push(...groupRow(each, { x: PAD, y, width: width - 2 * PAD, height: CELL }, drawing));
      y += CELL + GAP;
    }
    y += 2;
  } else if (scene.nodes.some(({ stores }) => stores.length > 0)) {
    if (shows("memory")) {
      row("memory", words.say("picture-memory"), CHIP, (box) => (store ? memoryRow(store, box, drawing) : []));
      shapes.push({ id: "rule", look: "band rule", x: 1, y: y - 1, width: width - 2, height: 1 });
      y += 5;
    }
    if (shows("log") && (store?.log !== undefined || scene.disks.length === 0)) {
      row("log", words.say("picture-log"), CELL, (box) => (store ? logRow(store, box, drawing) : []));
    }
    if (shows("tables"))
      row("tables", words.say("picture-tables"), CHIP, (box) => tableRow(store?.tables ?? [], box, words));
  } else {
    for (const [name, value] of node.fields.slice(0, MAX_FIELDS)) {
      const text = fitted(value, width / 2 - PAD - 12);
      const chip = { x: width / 2, y, width: widthOf(text) + 12, height: 20 };
      shapes.push(label(`label ${name}`, fitted(name, width / 2 - PAD), PAD, y, "label", 20));
      shapes.push({ id: `field ${name}`, look: "chip value", text, title: value, ...chip });
      y += 24;
    }
  }
  return { look: lookOf(node), shapes, height: Math.max(y + 2, 60) };
}

export function lookOf({ power, role }: NodeScene): string {
  if (power !== "on") return power === "paused" ? "paused" : "down";
  return role === "leader" || role === "primary" ? "leads" : role.endsWith("candidate") ? "runs" : "";
}

/** Draws a node's name and role, and on its upper edge the votes and the faults. */
export function headOf(node: NodeScene, width: number, { scene, words, shows }: Drawing): Shape[] {
  const name = fitted(node.host, width / 2, 8);
  const sign = node.power === "off" ? "⚡ " : "";
  const room = width - widthOf(name, 8.6) - 3.5 * PAD;
  const whole = sign + words.standing(node);
  const standing = fitted(widthOf(whole, 6.4) > room ? whole.replace(/ · .*/, "") : whole, room, 6.4);
  const size = widthOf(standing, 6.4) + 14;
  const shapes: Shape[] = [label("name", name, PAD, 5, "name")];
  if (standing !== "")
    shapes.push({ id: "role", look: "chip role", text: standing, x: width - size - 6, y: 6, width: size, height: 20 });
  const tags: Unplaced[] = [...new Set(node.faults)]
    .filter((fault) => !DRAWN_FAULTS.has(fault))
    .map((fault) => tag(`fault ${fault}`, "fault", words.fault(fault)));
  const [store] = node.stores;
  // Votes matter until the term is well under way.
  const isSettled =
    scene.sides.length === 1 && (store?.log ?? []).filter(({ term }) => term === store?.term).length > 2;
  if (store?.group === undefined && store?.vote !== undefined && !isSettled && shows("votes")) {
    const peers = scene.nodes.flatMap(({ stores }) => stores).filter(({ term }) => term === store.term);
    const votes = peers.filter(({ vote }) => vote === node.host).length;
    const ballots = "●".repeat(votes) + "○".repeat(scene.nodes.length - votes);
    tags.push(
      tag("vote", "vote", store.vote === node.host ? ballots : words.say("picture-voted", { host: store.vote })),
    );
  }
  return [...shapes, ...rowOf("tags", tags, { x: PAD, y: -8, width: width - 2 * PAD, height: 15 })];
}

function tag(id: string, look: string, text: string): Unplaced {
  return { id, look: `chip tag ${look}`, text, width: widthOf(text, SMALL) + 10 };
}

export function valueChip(value: ValueScene, room: number, { keys, words }: Drawing, prefix = "key"): Unplaced {
  const title = words.pair(value);
  const text = fitted(title, room - 12);
  const look = value.outdated ? "outdated" : keys.includes(value.key) ? "focus" : "";
  return { id: `${prefix} ${value.key}`, look: `chip value ${look}`, text, title, width: widthOf(text) + 12 };
}

function memoryRow({ memory, frozen, memoryCount, values, tables }: StoreScene, box: Box, drawing: Drawing): Shape[] {
  const { keys } = drawing;
  const all = [...memory, ...frozen.filter(({ key }) => !memory.some((each) => each.key === key))].filter(
    // The write that tests for recovery after a run is not one of its clients'.
    ({ key }) => key !== PROBE_KEY || keys.includes(key),
  );
  // That an acknowledged write has not arrived at all must be seen as well as an old value.
  const held = [...all, ...tables.flatMap(({ answers }) => answers)];
  all.push(...values.filter(({ key, outdated }) => outdated && !held.some((each) => each.key === key)));
  all.sort((one, other) => Number(keys.includes(other.key)) - Number(keys.includes(one.key)));
  const chips = all.map((value) => valueChip(value, box.width, drawing));
  const more = all.length < 12 ? 0 : Math.max(0, memoryCount - memory.length);
  return rowOf("memory", chips, box, (one, other) => (one.id < other.id ? -1 : 1), more);
}

/** Returns the second line of a cell: the value that it gives to a key in focus. */
function changeOf({ pairs }: CellScene, { keys, words }: Drawing): string | undefined {
  const pair = pairs.find(({ key }) => keys.includes(key));
  if (pair === undefined) return undefined;
  return fitted(
    keys.length === 1 && pair.value !== null && pair.key.length + pair.value.length > 5
      ? pair.value
      : words.pair(pair).replace(" = ", "="),
    86,
    SMALL,
  );
}

export function cellLook({ state, committed, inFocus }: CellScene): string {
  return `chip cell ${state}${committed ? " committed" : ""}${inFocus ? " focus" : ""}`;
}

/** Draws a log. Each index has the same place and width on all nodes, so that a missing entry is a gap in a column. */
function logRow({ group, log = [] }: StoreScene, box: Box, drawing: Drawing): Shape[] {
  const { scene, words } = drawing;
  const logs = scene.nodes.flatMap(({ stores }) =>
    stores.flatMap((store) => (store.group === group && store.log ? [store.log] : [])),
  );
  const columns: { readonly cell: CellScene; readonly width: number }[] = [];
  let used = 0;
  for (const [place, cell] of log.entries()) {
    const texts = logs.map((other) => (other[place] && changeOf(other[place], drawing)) ?? "");
    const width = Math.max(24, widthOf(String(cell.index)) + 8, ...texts.map((text) => widthOf(text, SMALL) + 8));
    const gaps =
      [cell, ...columns.map((column) => column.cell)].filter(
        ({ index }, _, all) => !all.some((other) => other.index === index - 1),
      ).length - 1;
    if (used + width + 6 * gaps > box.width) continue;
    columns.push({ cell, width });
    used += width + 2;
  }
  columns.sort((one, other) => one.cell.index - other.cell.index);
  const prefix = group === undefined ? "" : ` of ${group}`;
  const terms = new Set(logs.flat().flatMap(({ term }) => term ?? []));
  const isEpoch = scene.nodes.some(({ stores }) => stores.some(({ role }) => role === "primary" || role === "replica"));
  let { x } = box;
  return columns.flatMap(({ cell, width }, place): Shape[] => {
    const { index, term } = cell;
    const shapes: Shape[] = [];
    if (place > 0 && columns[place - 1]?.cell.index !== index - 1) {
      shapes.push({
        id: `gap ${index}${prefix}`,
        look: "label",
        text: "⋮",
        x: x - 1,
        y: box.y,
        width: 6,
        height: box.height,
      });
      x += 6;
    }
    const title = words.cell(cell);
    const line =
      changeOf(cell, drawing) ?? (term === undefined || terms.size < 2 ? undefined : `${isEpoch ? "e" : "t"}${term}`);
    const content =
      title === undefined
        ? { text: cell.state === "trimmed" ? "·" : "" }
        : { text: String(index), title, lines: line === undefined ? [] : [{ text: line }] };
    shapes.push({
      id: `entry ${index}${prefix}`,
      look: cellLook(cell),
      ...content,
      x,
      y: box.y,
      width,
      height: box.height,
    });
    if (cell.replaces)
      shapes.push({
        id: `lost ${index}${prefix}`,
        look: "chip badge",
        text: "✕",
        x: x + width - 9,
        y: box.y - 5,
        width: 12,
        height: 12,
      });
    x += width + 2;
    return shapes;
  });
}

export function tableTitle({ number, level, state }: TableScene, words: Words): string {
  return words.say("picture-says-table", { number, level, state: words.say(`picture-table-${state}`) });
}

function tableRow(tables: readonly TableScene[], box: Box, words: Words): Shape[] {
  const weight = ({ state, answers }: TableScene): number =>
    (answers.length > 0 ? 4 : 0) +
    (state === "missing" || state === "unfinished"
      ? 5
      : state === "writing"
        ? 2
        : state === "live" || state === "merging"
          ? 1
          : 0);
  const chips = [...tables]
    .sort((one, other) => weight(other) - weight(one) || other.number - one.number)
    .map((table) => {
      const { number, level, state, answers } = table;
      const [answer] = answers;
      const text = fitted(
        answer === undefined ? `L${level}·${number}` : `${number}: ${words.pair(answer)}`,
        box.width - 12,
      );
      const look = `chip table ${state}${answer === undefined ? "" : answer.outdated ? " outdated" : " focus"}`;
      return {
        id: `table ${number}`,
        look,
        text,
        title: tableTitle(table, words),
        width: widthOf(text) + 10,
        place: tables.indexOf(table),
      };
    });
  return rowOf("tables", chips, box, (one, other) => one.place - other.place);
}

/** Draws a node's replica of one group: its number, a star if it leads, the value of a key in focus, and its log. */
function groupRow(store: StoreScene, box: Box, drawing: Drawing): Shape[] {
  const { group = 0, role, values } = store;
  const { words, scene, shows } = drawing;
  const leads = role === "leader" || role === "primary";
  const title = [words.say("picture-group", { group }), words.word("role", role), words.term(store)].join(" · ");
  const name = {
    id: `group ${group}`,
    look: `chip group ${groupLook(group)}${leads ? " leads" : ""}`,
    text: `${leads ? "★" : ""}g${group}`,
    title,
  };
  const peers = scene.nodes.flatMap(({ stores }) => stores).filter((peer) => peer.group === group);
  // Every group lacks the keys of the others, which is nothing to show.
  const owns = (key: string): boolean =>
    peers.some((peer) => peer.values.some((each) => each.key === key && each.value !== null));
  const chipsOf = (all: readonly ValueScene[]): Unplaced[] =>
    all
      .filter(({ key }) => owns(key) && shows("memory"))
      .slice(0, 2)
      .map((value) => valueChip(value, box.width * 0.55, drawing, `key of ${group}`));
  // The logs of a group begin at the same place on all nodes.
  const room = Math.min(
    box.width - 70,
    Math.max(...peers.map((peer) => chipsOf(peer.values).reduce((sum, { width }) => sum + width + GAP, 0))),
  );
  const x = box.x + 40;
  const log = shows("log") ? logRow(store, { ...box, x: x + room, width: box.width - 40 - room }, drawing) : [];
  return [
    { ...name, x: box.x, y: box.y + 3, width: 36, height: CHIP },
    ...rowOf(`values ${group}`, chipsOf(values), { x, y: box.y + 3, width: room, height: CHIP }).filter(
      ({ look }) => look !== "label",
    ),
    ...log.map((shape) => ({ ...shape, look: `${shape.look} ${groupLook(group)}` })),
  ];
}

/** The number of colours for groups in picture.css. */
const GROUP_COLOURS = 4;

export function groupLook(group: number): string {
  return `of-group-${group % GROUP_COLOURS}`;
}
