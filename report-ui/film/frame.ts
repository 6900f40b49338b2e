/** The films of the first screen as plain data. `npm run renew` records them, and the page only draws them. */

import type { CellResult } from "../../report/hazard-table.ts";
import type { Cast } from "./cast.ts";
import type { ScriptedHazard } from "./scripts.ts";

export interface RecordedFilms {
  /** By mode, for every mode on which the playground can carry out a script. */
  readonly casts: Readonly<Record<string, Cast>>;
  /** A frame for each step, by hazard and mode. */
  readonly frames: Readonly<Record<ScriptedHazard, Readonly<Record<string, readonly Frame[]>>>>;
}

/** One design after one step of a script. */
export interface Frame extends Snapshot, Observation {
  /** The newest value whose write has been acknowledged. Values increase with each write. */
  readonly confirmed: number;
}

/** The state of a cluster at one moment. Values are those of the script's key. */
export interface Snapshot {
  /** The client's last request, if it was open at some time during the step. */
  readonly request?: RequestFrame | undefined;
  /** The first primary comes first. */
  readonly nodes: readonly NodeFrame[];
  /** A disk for each node, or the one that they share. */
  readonly disks: readonly DiskFrame[];
  /** The roles in a shard on other machines, if all of those run and one of them leads. */
  readonly otherShard?: readonly string[] | undefined;
}

export interface RequestFrame {
  readonly kind: "read" | "write";
  /** What is written, or what a read has found. */
  readonly value?: number | undefined;
  readonly outcome: "waiting" | "ok" | "failed" | "unknown";
  readonly code?: string | undefined;
  /** The node that has answered, or else the one that was asked last. */
  readonly node?: string | undefined;
}

export interface NodeFrame {
  readonly host: string;
  /** The role that the node reports, such as "follower". */
  readonly role: string;
  readonly state: "on" | "paused" | "off" | "unplugged";
  /** Set if the node still takes itself for the primary, but a successor has sealed its epoch on the disk. */
  readonly isFenced?: true | undefined;
  /** The nodes and disks to which its links are cut. */
  readonly cutFrom: readonly string[];
  /** What its own data gives for the key. */
  readonly value?: number | undefined;
  /** The tables that the node's manifest lists, in a film about files. */
  readonly list?: readonly { readonly table: number; readonly isMissing: boolean }[] | undefined;
}

export interface DiskFrame {
  readonly host: string;
  readonly isDestroyed: boolean;
  /** The writes that reached the disk, the oldest first. */
  readonly writes: readonly StoredFrame[];
  /** The tables that are or were on the disk, in a film about files. */
  readonly tables: readonly TableFrame[];
}

export interface StoredFrame {
  readonly value: number;
  /**
   * An "unconfirmed" write has not been acknowledged to the client, or not as this entry of the log. A "lost" write was
   * destroyed with its disk, or its node has undone it.
   */
  readonly state: "stored" | "unconfirmed" | "lost";
}

export interface TableFrame {
  readonly table: number;
  readonly value?: number | undefined;
  /** A "leased" table has been replaced too, but is kept because the replica in the frame has a lease on it. */
  readonly state: "live" | "replaced" | "leased" | "deleted";
}

export type FilmHarm = Extract<CellResult, "lost-all" | "failed-reads" | "lost-writes" | "offline" | "stale-reads">;

/** What a step shows. */
export interface Observation {
  /** Names the text `film-note-NOTE`. */
  readonly note: Note;
  readonly harm?: FilmHarm | undefined;
}

export type Note =
  | "shared-files"
  | "own-files"
  | "write-arrived"
  | "list-current"
  | "list-old"
  | "list-dangling"
  | "leased"
  | "read-old-list"
  | "read-deleted"
  | "write-copied"
  | "write-shared"
  | "write-alone"
  | "write-waits"
  | "write-waits-for-disk"
  | "elected"
  | "elected-and-written"
  | "elected-and-relayed"
  | "promoted"
  | "fenced"
  | "no-successor"
  | "only-disk-gone"
  | "only-copy-gone"
  | "no-primary"
  | "read-current"
  | "read-last-confirmed"
  | "write-missing"
  | "write-rerouted"
  | "write-not-rerouted"
  | "read-unchecked"
  | "read-empty"
  | "read-fenced"
  | "read-index"
  | "read-withheld"
  | "caught-up"
  | "disk-empty";

/** Whether a node with this role accepts writes. */
export function leads(role: string | undefined): boolean {
  return role === "primary" || role === "leader";
}

/** Returns the node that has taken over from the first primary, if any has. */
export function successorIn({ nodes }: Snapshot): NodeFrame | undefined {
  return nodes.slice(1).find(({ role }) => leads(role));
}

/** Returns the disk that all nodes share, if they do. */
export function sharedDiskIn({ nodes, disks }: Snapshot): DiskFrame | undefined {
  return disks.find((disk) => nodes.every(({ host }) => host !== disk.host));
}

/** Returns the values on all disks, once for each disk that has them. */
export function keptValues({ disks }: Snapshot): number[] {
  return disks
    .filter(({ isDestroyed }) => !isDestroyed)
    .flatMap(({ writes }) => writes.filter(({ state }) => state !== "lost").map(({ value }) => value));
}

/** Whether a replica's list of tables on a shared disk differs from the primary's. */
export function hasOldList(snapshot: Snapshot, { list = [] }: NodeFrame): boolean {
  const newest = snapshot.nodes[0]?.list ?? [];
  const isSame = list.length === newest.length && list.every(({ table }, place) => table === newest[place]?.table);
  return sharedDiskIn(snapshot) !== undefined && list.length > 0 && !isSame;
}
