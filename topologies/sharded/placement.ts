import { crc32c } from "../../engine/base/crc32c.ts";
import { encodeUtf8 } from "../../host/utf8.ts";
import { compareKeys } from "../operations/key-order.ts";
import { FIRST_TOKEN, type Route, RouteTable } from "./route-table.ts";

/**
 * How keys map to the token space that is divided among groups.
 *
 * - "ranges": the key is its own token. Neighbours stay together and a scan asks few groups, but hot keys may be
 *   neighbours too.
 * - "slots": the token is one of a fixed number of slots, chosen by hash. Load spreads evenly, but a scan must ask
 *   every group.
 * - "ring": the token is the key's place on a hash ring (consistent hashing). Each group has several points on the
 *   ring, its virtual nodes, and owns the part before each of them. Another group only takes over the parts before its
 *   own points.
 * - "modulo": one slot for each group, the proposal's `hash(key) % shards.len()`. One more group would change the slot
 *   of nearly every key.
 */
export const PLACEMENT_KINDS = ["slots", "ranges", "ring", "modulo"] as const;
export type PlacementKind = (typeof PLACEMENT_KINDS)[number];

/** The same number as in Redis Cluster. */
export const SLOTS = 16_384;
const SLOT_DIGITS = 4;

/** Maps keys to tokens. */
export interface Placement {
  /** Whether tokens are in the same order as keys. */
  readonly ordered: boolean;
  readonly tokenOf: (key: string) => string;
}

const RANGES: Placement = { ordered: true, tokenOf: (key) => key };

function hashed(slots: number): Placement {
  return { ordered: false, tokenOf: (key) => slotToken(slotOf(key, slots)) };
}

/** The proposal's `hash(key) % slots`. */
export function slotOf(key: string, slots: number): number {
  const bytes = encodeUtf8(key);
  return crc32c(bytes, 0, bytes.length) % slots;
}

/** Encodes a slot as a token. All slots have the same length, so that they sort as text. */
export function slotToken(slot: number): string {
  return slot.toString(16).padStart(SLOT_DIGITS, "0");
}

const RING: Placement = { ordered: false, tokenOf: ringToken };
const RING_DIGITS = 8;

/** Returns the place of a text on the ring. */
function ringToken(text: string): string {
  const bytes = encodeUtf8(text);
  let hash = crc32c(bytes, 0, bytes.length);
  // Similar texts have similar checksums, which would put the points of a group close together. These steps, which end
  // MurmurHash3 too, let every bit affect all others.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return ((hash ^ (hash >>> 16)) >>> 0).toString(16).padStart(RING_DIGITS, "0");
}

export function placementOf(kind: PlacementKind, shards: number): Placement {
  if (kind === "ranges") return RANGES;
  if (kind === "slots") return hashed(SLOTS);
  return kind === "ring" ? RING : hashed(shards);
}

function splitBoundaries(boundaries: string): string[] {
  return boundaries.split(" ").filter((boundary) => boundary !== "");
}

/** Whether keys that are separated by spaces are in ascending order. */
export function isAscending(boundaries: string): boolean {
  return splitBoundaries(boundaries).every((key, at, keys) => compareKeys(keys[at - 1] ?? FIRST_TOKEN, key) < 0);
}

/** What determines the first routes of a cluster. */
export interface InitialPlacement {
  readonly placement: PlacementKind;
  /** Number of groups. */
  readonly shards: number;
  /** Keys at which ranges end, separated by spaces; only used with ranges. */
  readonly boundaries: string;
  /** Points of each group on the ring; only used with a ring. */
  readonly virtualNodes: number;
}

/**
 * The routes when a cluster begins. Slots are divided evenly among the groups. Ranges end at the given boundaries and
 * are assigned to the groups in turn. On a ring, the groups' points decide.
 *
 * @param first the number of the first group
 */
export function initialRoutes(initial: InitialPlacement, first = 1): RouteTable {
  const { placement, shards, boundaries, virtualNodes } = initial;
  if (placement === "ring") return ringRoutes(shards, virtualNodes, first);
  const slots = placement === "modulo" ? shards : SLOTS;
  const ends =
    placement === "ranges"
      ? splitBoundaries(boundaries)
      : Array.from({ length: shards - 1 }, (_, index) => slotToken(Math.floor((slots * (index + 1)) / shards)));
  const starts = [FIRST_TOKEN, ...ends];
  return new RouteTable(
    starts.map((from, index): Route => ({ from, to: starts[index + 1], epoch: 1, group: first + (index % shards) })),
  );
}

function ringRoutes(shards: number, virtualNodes: number, first: number): RouteTable {
  const points = new Map<string, number>();
  for (let group = first; group < first + shards; group++) {
    for (let index = 0; index < virtualNodes; index++) points.set(ringToken(`${group}#${index}`), group);
  }
  const ordered = [...points].sort(([a], [b]) => compareKeys(a, b));
  const routes: Route[] = [];
  let from = FIRST_TOKEN;
  for (const [to, group] of ordered) {
    routes.push({ from, to, epoch: 1, group });
    from = to;
  }
  // The ring is closed: the part after the last point belongs to the first one.
  routes.push({ from, to: undefined, epoch: 1, group: ordered[0]?.[1] ?? first });
  return new RouteTable(routes);
}
