/** Lays out a frame with the cards and chips of the lessons. A box's place depends only on the film, never on the step. */

import { isMessageId } from "../../messages/english.ts";
import { dropOf, type Route } from "../picture/routes.ts";
import { widthOf, type Box, type Card, type Shape } from "../picture/shapes.ts";
import type { Page } from "../shell/page.ts";
import {
  hasOldList,
  keptValues,
  leads,
  sharedDiskIn,
  successorIn,
  type DiskFrame,
  type Frame,
  type NodeFrame,
  type Note,
  type RequestFrame,
  type TableFrame,
} from "./frame.ts";
import { KEY } from "./scripts.ts";

export const PANEL = { width: 304, height: 240 };

const MARGIN = 2;
/** The space between two nodes has room for the sign of a cut link. */
const BETWEEN = 20;
const CLIENT = { width: 256, height: 28, y: 1 };
const NODE = { y: 56, height: 84 };
const DISK = { y: 166, height: 72 };
const INSET = 6;
/** Where the tables stand on a shared disk, in the order of their creation. */
const SHARED_SLOTS = [170, 232, 80];

/** In these steps, a node keeps an old value from the client, so the missing answer is the remedy at work. */
const SAFE_REFUSALS: ReadonlySet<Note> = new Set(["read-index", "read-fenced", "read-withheld"]);

export interface Wire {
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
  readonly isCut: boolean;
}

export interface PanelLayout {
  readonly cards: readonly Card[];
  readonly wires: readonly Wire[];
  readonly arrows: readonly { readonly route: Route; readonly look: string }[];
}

type Say = Page["say"];

/** @param film all frames of the panel, which decide where the tables stand */
export function layOutPanel(frame: Frame, film: readonly Frame[], say: Say): PanelLayout {
  const width = (PANEL.width - 2 * MARGIN - BETWEEN * (frame.nodes.length - 1)) / frame.nodes.length;
  const columnOf = (place: number) => ({ x: MARGIN + place * (width + BETWEEN), width });
  const isShared = sharedDiskIn(frame) !== undefined;
  const nodes = frame.nodes.map((node, place) => nodeCard(node, frame, { ...columnOf(place), ...NODE }, say));
  const disks = frame.disks.map((_, place) => {
    const column = isShared ? { x: MARGIN, width: PANEL.width - 2 * MARGIN } : columnOf(place);
    return diskCard(place, frame, film, { ...column, ...DISK }, say);
  });
  const client = frame.request && clientCard(frame.request, frame, say);
  return {
    cards: [...nodes, ...disks, ...(client === undefined ? [] : [client])],
    wires: wiresOf(frame, nodes),
    arrows: client === undefined ? [] : arrowsOf(frame, client, nodes, disks),
  };
}

function valueText(value: number): string {
  return `${KEY} = ${value}`;
}

function tableText(table: number): string {
  return `${table}.sst`;
}

function clientCard(request: RequestFrame, { harm, note }: Frame, say: Say): Card {
  const { kind, value } = request;
  const isSafeRefusal = harm === undefined && SAFE_REFUSALS.has(note);
  const outcome = isSafeRefusal && request.outcome === "failed" ? "refused" : request.outcome;
  const call = kind === "read" ? say("film-read", { key: KEY }) : say("film-write", { pair: valueText(value ?? 0) });
  const found = value === undefined ? say("film-nothing") : String(value);
  const result = kind === "read" && outcome === "ok" ? found : say(`film-outcome-${outcome}`);
  const box = { ...CLIENT, x: (PANEL.width - CLIENT.width) / 2 };
  const text = { id: "operation", look: "operation", text: `${call} → ${result}`, ...box, x: 0, y: 0 };
  const look = isSafeRefusal ? "withheld" : harm === undefined ? outcome : "harmed";
  return { id: "client", kind: "client", look, ...box, shapes: [text] };
}

/** Names a node by its role, and tells the first primary from its successor. */
function titleOf(node: NodeFrame, frame: Frame, say: Say): string {
  const successor = successorIn(frame);
  const role = successor?.role === "leader" ? "leader" : "primary";
  if (node === successor) return say(`film-new-${role}`);
  if (node === frame.nodes[0] && successor !== undefined) return say(`film-old-${role}`);
  // A machine without power reports no role.
  const isFirst = node === frame.nodes[0];
  const elects = frame.nodes.some((each) => /leader|follower|candidate/.test(each.role));
  const usual = elects ? (isFirst ? "leader" : "follower") : isFirst ? "primary" : "replica";
  const id = `picture-role-${node.role === "none" ? usual : node.role}`;
  return isMessageId(id) ? say(id) : node.role;
}

function nodeCard(node: NodeFrame, frame: Frame, box: Box, say: Say): Card {
  const { host, state, value, list } = node;
  const inner = box.width - 2 * INSET;
  const name = { id: "name", look: "name", text: titleOf(node, frame, say), x: INSET, y: 5, width: inner, height: 20 };
  const shapes: Shape[] = [name];
  if (list !== undefined && list.length > 0) shapes.push(...listShapes(node, frame, inner, say));
  else if (value !== undefined) {
    const isOld = frame.harm !== undefined && frame.request?.kind === "read" && frame.request.node === host;
    const look = `chip copy ${isOld ? "outdated" : "stored"}`;
    shapes.push({ id: "value", look, text: valueText(value), x: (box.width - 62) / 2, y: 32, width: 62, height: 28 });
    if (list === undefined && state === "on" && keptValues(frame).length === 0) {
      const text = say("film-memory-only");
      shapes.push({ id: "memory", look: "chip tag refusal", text, x: 3, y: 63, width: box.width - 6, height: 18 });
    }
  }
  if (state !== "on") {
    const text = say(state === "unplugged" ? "film-unplugged" : `picture-power-${state}`);
    const width = widthOf(text, 6) + 14;
    const centred = { x: (box.width - width) / 2, y: state === "off" ? 38 : 63 };
    const place = state === "paused" ? { x: box.width - width, y: -12 } : centred;
    const look = `chip tag ${state === "paused" ? "refusal" : "fault"}`;
    shapes.push({ id: `state ${state}`, look, text, ...place, width, height: 18 });
  }
  const serving = leads(node.role) && !node.isFenced ? "leads" : "";
  const look = state === "off" ? "down" : state === "paused" ? "paused" : serving;
  return { id: host, kind: "node", look, ...box, shapes };
}

function listShapes(node: NodeFrame, frame: Frame, inner: number, say: Say): Shape[] {
  const isOld = hasOldList(frame, node);
  const isNew = node === frame.nodes[0] && frame.nodes.some((other) => hasOldList(frame, other));
  const text = say(isOld ? "film-list-old" : isNew ? "film-list-new" : "film-list");
  const width = (inner - 12) / 2;
  const chips = (node.list ?? []).map(({ table, isMissing }, place) => ({
    id: `table ${table}`,
    look: `chip table ${isMissing ? "missing" : ""}`,
    text: tableText(table),
    x: INSET + 4 + place * (width + 4),
    y: 49,
    width,
    height: 22,
  }));
  return [
    { id: "list", look: `band list ${isOld ? "old" : ""}`, x: INSET, y: 27, width: inner, height: 50 },
    { id: "list name", look: `label ${isOld ? "old" : ""}`, text, x: INSET, y: 29, width: inner, height: 18 },
    ...chips,
  ];
}

/** @param film all frames of the panel */
function diskCard(place: number, frame: Frame, film: readonly Frame[], box: Box, say: Say): Card {
  const disk = frame.disks[place] as DiskFrame;
  const isShared = disk === sharedDiskIn(frame);
  const text = say(disk.isDestroyed ? "film-disk-destroyed" : isShared ? "film-disk-shared" : "film-disk-own");
  const look = disk.isDestroyed ? "alarm" : "label";
  const name: Shape = { id: "name", look, text, align: "start", x: INSET + 2, y: 2, width: box.width, height: 18 };
  const slots = [...new Set(film.flatMap(({ disks }) => disks[place]?.tables ?? []).map(({ table }) => table))];
  const missed = film.slice(0, film.indexOf(frame) + 1).find(({ note }) => note === "write-missing")?.confirmed;
  // A film about files is not about the history of the key.
  const writes = disk.writes.slice(frame.nodes[0]?.list === undefined ? -2 : -1);
  const content =
    slots.length === 0
      ? writeShapes({ ...disk, writes }, missed, box, say)
      : isShared
        ? sharedTableShapes(disk, slots, say)
        : ownTableShapes(disk, slots, box);
  return {
    id: `disk ${disk.host}`,
    kind: "disk",
    look: disk.isDestroyed ? "destroyed" : "",
    ...box,
    shapes: [name, ...content, ...(frame.nodes.some(({ isFenced }) => isFenced) ? [fenceShape(say)] : [])],
  };
}

/** The fence is a file on the shared disk. It stands below the first primary, which it locks out. */
function fenceShape(say: Say): Shape {
  const words = { text: say("film-old-primary"), lines: [{ text: say("film-fenced") }] };
  return { id: "fence", look: "chip fence", ...words, x: INSET, y: 25, width: 88, height: 36 };
}

function tableChip({ table, state }: TableFrame): Pick<Shape, "id" | "look" | "text"> {
  return { id: `table ${table}`, look: `chip table ${state}`, text: tableText(table) };
}

/** @param slots the numbers of all tables that the disk ever has */
function ownTableShapes({ tables }: DiskFrame, slots: readonly number[], box: Box): Shape[] {
  const pitch = (box.width - INSET) / slots.length;
  return tables.map((each) => ({
    ...tableChip(each),
    x: 4 + slots.indexOf(each.table) * pitch,
    y: 28,
    width: pitch - 2,
    height: 26,
  }));
}

/** The first tables stand below the replica that reads them, and the result of their compaction below the primary. */
function sharedTableShapes({ tables }: DiskFrame, slots: readonly number[], say: Say): Shape[] {
  const width = 58;
  return tables.flatMap((each) => {
    const x = SHARED_SLOTS[slots.indexOf(each.table)] ?? 0;
    const lines = each.value === undefined || each.state === "deleted" ? [] : [{ text: valueText(each.value) }];
    const chip = { ...tableChip(each), lines, x, y: 22, width, height: 36 };
    if (each.state === "live" || each.state === "deleted") return [chip];
    const tag = { id: `tag ${each.table}`, look: `chip tag ${each.state}`, text: say(`film-${each.state}`) };
    return [chip, { ...tag, x, y: 55, width, height: 15 }];
  });
}

/** @param missed the value of an acknowledged write that the new primary lacks */
function writeShapes({ writes, isDestroyed }: DiskFrame, missed: number | undefined, box: Box, say: Say): Shape[] {
  const width = Math.min(box.width - 2 * INSET, 96);
  const x = (box.width - width) / 2;
  if (writes.length === 0)
    return [{ id: "empty", look: "label", text: say("film-disk-empty"), x, y: 30, width, height: 20 }];
  return writes.map(({ value, state }, place) => {
    const text = state === "unconfirmed" ? `${valueText(value)} ?` : valueText(value);
    // An unconfirmed write disappears with its disk too, but nobody has lost anything by that.
    const injected = isDestroyed && state === "unconfirmed" ? " deleted" : "";
    const look = `chip copy ${value === missed && state === "stored" ? "missed" : state}${injected}`;
    return { id: `write ${value}`, look, text, x, y: 22 + place * 23, width, height: 20 };
  });
}

function wiresOf(frame: Frame, cards: readonly Card[]): Wire[] {
  const shared = sharedDiskIn(frame);
  return frame.nodes.flatMap(({ host, cutFrom }, place): Wire[] => {
    const { x, y, width, height } = cards[place] as Card;
    const toDisk: Wire = {
      from: [x + width / 2, y + height],
      to: [x + width / 2, DISK.y],
      isCut: cutFrom.includes(shared?.host ?? host),
    };
    const next = frame.nodes[place + 1];
    // Nodes on a shared disk send each other no data.
    if (next === undefined || shared !== undefined) return [toDisk];
    const middle = y + height / 2;
    return [
      toDisk,
      { from: [x + width, middle], to: [x + width + BETWEEN, middle], isCut: cutFrom.includes(next.host) },
    ];
  });
}

/** Returns the arrow of the request, and that of a node which relays a write or reads a table on a shared disk. */
function arrowsOf(frame: Frame, client: Card, nodes: readonly Card[], [disk]: readonly Card[]): PanelLayout["arrows"] {
  const { request, harm } = frame;
  const asked = nodes.find(({ id }) => id === request?.node);
  if (request === undefined || asked === undefined) return [];
  const look = harm === undefined ? "" : "fails";
  const toNode = { route: dropOf({ ...client, x: asked.x, width: asked.width }, asked), look };
  const leader = nodes.find(({ id }) => id === successorIn(frame)?.host);
  if (frame.note === "elected-and-relayed" && leader) return [toNode, { route: relayOf(asked, leader), look }];
  const table = frame.nodes.find(({ host }) => host === asked.id)?.list?.at(-1)?.table;
  const isReading = request.kind === "read" && request.outcome !== "waiting" && sharedDiskIn(frame) !== undefined;
  const [from, to] = [asked, disk].map((card) => boxOf(card, `table ${table}`));
  return isReading && from && to ? [toNode, { route: dropOf(from, to), look }] : [toNode];
}

/** Returns a straight route between two neighbouring nodes, below their values. */
function relayOf(from: Box, to: Box): Route {
  const y = from.y + from.height - 12;
  const start = [from.x + from.width / 2, y] as const;
  const end = [to.x + to.width / 2, y] as const;
  return [[start, start, end, end]];
}

/** Returns the place of a shape in the whole drawing. */
function boxOf(card: Card | undefined, id: string): Box | undefined {
  const shape = card?.shapes.find((each) => each.id === id);
  return card && shape && { ...shape, x: card.x + shape.x, y: card.y + shape.y };
}
