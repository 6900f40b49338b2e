import { sum } from "d3";
import type { CopyScene, NodeScene, StoreScene, TableScene, ValueScene } from "../../explain/picture/scene.ts";
import type { Drawing } from "./drawing.ts";
import { logRow } from "./log-row.ts";
import {
  fitted,
  GAP,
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
import { valuesOf, type Words } from "./words.ts";
import { PROBE_KEY } from "../../runs/plans/workload-table.ts";

export const HEAD = 28;
const LABELS = 62;
/** In a narrower card, a row has room for its name or its content, but not for both. */
const NARROW = 200;
const CHIP = 20;
const CELL = 29;
/** The diameter of the ring of a timer, and the room for the time that is left. */
const RING = 16;
const TIME_LEFT = 44;
const GROUP_NAME = { short: 40, long: 68 };

/** A node of a sharded cluster shows this many of its groups, and one of a user's design this many of its fields. */
const MAX_GROUPS = 4;
const MAX_FIELDS = 4;

/** Faults that have their own visual representation, and therefore need no tag. */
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
    // An empty row is not drawn, but keeps its room, so that nothing moves when it fills.
    const isNamed = width >= NARROW && content.length > 0;
    shapes.push(
      { id, look: "", ...box },
      ...(isNamed ? [label(`label ${id}`, text, PAD, y, "label", height)] : []),
      ...content,
    );
    y += height + 5;
  };
  if (node.copies !== undefined) {
    const chips = copyChips(node.copies, y + 4, width, words);
    shapes.push(...chips);
    y = (chips.at(-1)?.y ?? y + 4) + COPY_HEIGHT + PAD;
  } else if (store?.group !== undefined) {
    const weight = ({ values }: StoreScene): number => values.filter(({ value }) => value !== null).length;
    const shown = [...node.stores].sort((one, other) => weight(other) - weight(one)).slice(0, MAX_GROUPS);
    for (const each of node.stores.filter((one) => shown.includes(one))) {
      shapes.push(...groupRow(each, { x: PAD, y, width: width - 2 * PAD, height: CELL }, drawing));
      y += CELL + 5;
    }
    const hidden = node.stores.filter((one) => !shown.includes(one)).map(({ group }) => `g${group}`);
    if (hidden.length > 0)
      shapes.push(label("more groups", fitted(`+ ${hidden.join(" ")}`, width - 2 * PAD), PAD, y, "label", 12));
    y += hidden.length > 0 ? 14 : 0;
  } else if (scene.nodes.some(({ stores }) => stores.length > 0)) {
    if (shows("memory")) {
      row("memory", words.say("picture-memory"), CHIP, (box) => (store ? memoryRow(store, box, drawing) : []));
      shapes.push({ id: "rule", look: "band rule", x: 1, y: y - 2, width: width - 2, height: 1 });
      y += 4;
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

/** Draws a node's name, timer and role, and on its upper edge its faults, refusals and votes. */
export function headOf(node: NodeScene, width: number, { words, shows }: Drawing): Shape[] {
  const name = fitted(node.host, width / 2, 8);
  const [store] = node.stores;
  const sign = node.power === "off" ? "⚡ " : "";
  const ring = PAD + widthOf(name, 8.6) + GAP;
  const room = width - ring - (sign === "" ? RING : 0) - 2 * PAD;
  const forms = [words.standing(node), words.standing(node, "short")].map((form) => sign + form);
  if (node.power === "on" && node.role !== "") forms.push(words.word("role", node.role));
  const standing = fitted(forms.find((form) => widthOf(form, 6.4) <= room) ?? forms[1] ?? "", room, 6.4);
  const size = widthOf(standing, 6.4) + 14;
  const shapes: Shape[] = [label("name", name, PAD, 5, "name")];
  if (standing !== "")
    shapes.push({ id: "role", look: "chip role", text: standing, x: width - size - 6, y: 6, width: size, height: 20 });
  const hasTime = width - size - 6 - ring >= RING + TIME_LEFT;
  shapes.push({ id: "timer", look: "", x: ring, y: 8, width: RING + (hasTime ? TIME_LEFT : 0), height: RING });
  const tag = (id: string, look: string, title: string): Unplaced => {
    const text = fitted(title, width - 2 * PAD - 10, SMALL);
    return { id, look: `chip tag ${look}`, text, title, width: widthOf(text, SMALL) + 10 };
  };
  const tags = [...new Set(node.faults)]
    .filter((fault) => !DRAWN_FAULTS.has(fault))
    .map((fault) => tag(`fault ${fault}`, "fault", words.fault(fault)));
  if (store?.group === undefined && store?.vote !== undefined && shows("votes")) {
    const { cast = 0, voters = 0 } = store.ballots ?? {};
    const ballots = "●".repeat(cast) + "○".repeat(Math.max(0, voters - cast));
    const vote = tag("vote", store.ballots ? "ballots" : "vote", words.vote(store));
    tags.push(store.ballots ? { ...vote, text: ballots, width: widthOf(ballots, 9) + 10 } : vote);
  }
  if (shows("clients"))
    tags.push(...node.refusals.map((each) => tag(`refusal ${each.client}`, "refusal", words.refusal(each))));
  return [...shapes, ...rowOf("tags", tags, { x: PAD, y: -8, width: width - 2 * PAD, height: 15 })];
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
    // Hide the key that Faultline writes to test recovery, because no client of the plan wrote it.
    ({ key }) => key !== PROBE_KEY || keys.includes(key),
  );
  // Also show keys that the node lacks although their write was acknowledged. A missing value matters as much as a
  // stale value.
  const held = [...all, ...tables.flatMap(({ answers }) => answers)];
  all.push(...values.filter(({ key, outdated }) => outdated && !held.some((each) => each.key === key)));
  all.sort((one, other) => Number(keys.includes(other.key)) - Number(keys.includes(one.key)));
  const chips = all.map((value) => valueChip(value, box.width, drawing));
  const more = all.length < 12 ? 0 : Math.max(0, memoryCount - memory.length);
  return rowOf("memory", chips, box, (one, other) => (one.id < other.id ? -1 : 1), more);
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
      const { number, state, answers } = table;
      const text = fitted([`${number}.sst`, ...answers.map((each) => words.shortPair(each))].join(" "), box.width - 12);
      const look = `chip table ${state}${answers.length === 0 ? "" : answers.some(({ outdated }) => outdated) ? " outdated" : " focus"}`;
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

/** Draws a node's replica of one group: its number and term, a star if it leads, its timer, its values and its log. */
function groupRow(store: StoreScene, box: Box, drawing: Drawing): Shape[] {
  const { group = 0, role, term, isClosed } = store;
  const { words, scene, shows, keys } = drawing;
  const leads = role === "leader" || role === "primary";
  // Without logs and votes in the picture, the term is of no use, so its space is used to spell out the role.
  const hasTerm = shows("log") || shows("votes");
  const isLong = !hasTerm && box.width >= NARROW;
  const nameWidth = isLong ? GROUP_NAME.long : GROUP_NAME.short;
  const standing = isLong
    ? fitted(words.word("role", role), nameWidth - 4)
    : words.shortTerm(hasTerm ? term : undefined, role === "primary" || role === "replica");
  const line = isClosed ? words.say("picture-closed") : standing;
  const name = {
    id: `group ${group}`,
    look: `chip group replica ${groupLook(group)}${leads ? " leads" : ""}${isClosed ? " closed" : ""}`,
    text: isLong ? words.say("picture-group", { group }) : `${leads ? "★" : ""}g${group}`,
    lines: line === "" ? [] : [{ text: line }],
    title: words.member(store),
  };
  const peers = scene.nodes.flatMap(({ stores }) => stores).filter((peer) => peer.group === group);
  const hasRing = shows("timers") && box.width >= NARROW;
  const x = box.x + nameWidth + GAP + (hasRing ? RING + GAP : 0);
  const rest = box.x + box.width - x;
  const chipsOf = (peer: StoreScene): Unplaced[] =>
    (keys.length > 0 ? valuesOf(peer, scene) : peer.memory)
      .filter(({ key }) => shows("memory") && (key !== PROBE_KEY || keys.includes(key)))
      .map((value) => {
        const text = fitted(words.shortPair(value), rest * 0.7 - 8);
        return { ...valueChip(value, rest, drawing, `key of ${group}`), text, width: widthOf(text) + 8 };
      });
  // Reserve the same width for values on all nodes, so that the logs of a group line up. If values and log do not both
  // fit, the values of the followed keys take priority.
  const room = Math.min(
    keys.length > 0 || !shows("log") ? rest : rest * 0.7,
    Math.max(...peers.map((peer) => sum(chipsOf(peer), ({ width }) => width + GAP))),
  );
  return [
    { ...name, ...box, width: nameWidth },
    ...(hasRing
      ? [{ id: `timer of ${group}`, look: "", x: x - RING - GAP, y: box.y + 6, width: RING, height: RING }]
      : []),
    ...rowOf(`values ${group}`, chipsOf(store), { x, y: box.y + 4, width: room, height: CHIP }),
    ...(shows("log") ? logRow(store, { ...box, x: x + room, width: rest - room }, drawing) : []),
  ];
}

/** The number of colours for groups in picture.css. */
const GROUP_COLOURS = 4;

export function groupLook(group: number): string {
  return `of-group-${group % GROUP_COLOURS}`;
}

const COPY_HEIGHT = 42;
/** The advance of a letter in a chip's name, and in the note below it. */
const [LARGE, NOTE] = [8.6, 5.7];

/** Draws what a node has of a story's keys and tables. Each chip says its state in words, so it needs no legend. */
function copyChips(copies: readonly CopyScene[], top: number, room: number, words: Words): Shape[] {
  let [x, y] = [PAD, top];
  return copies.map((copy) => {
    const { name, note } = words.copy(copy);
    const [text, line] = [fitted(name, room - 3 * PAD, LARGE), fitted(note, room - 3 * PAD, NOTE)];
    const width = Math.max(widthOf(text, LARGE), widthOf(line, NOTE)) + 14;
    if (x > PAD && x + width > room - PAD) [x, y] = [PAD, y + COPY_HEIGHT + 6];
    const shape = {
      text,
      lines: line === "" ? [] : [{ text: line }],
      title: `${name} ${note}`,
      x,
      y,
      width,
      height: COPY_HEIGHT,
    };
    x += width + 6;
    const of = copy.group === undefined ? "" : ` of ${copy.group}`;
    if ("table" in copy)
      return { ...shape, id: `table ${copy.table.number}${of}`, look: `chip copy table ${copy.table.state}` };
    const { pair, state } = copy;
    const id = `${["stored", "outdated", "last"].includes(state) ? "key" : state}${of} ${pair.key}`;
    return { ...shape, id, look: `chip copy ${state}${pair.value === null ? " none" : ""}` };
  });
}
