import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { NetworkProfileName } from "../../sim/network/profile.ts";
import type { NetworkNumbers } from "../plans/hardware.ts";
import type { LoadSite } from "./sites.ts";

/**
 * A measuring load: operations that arrive at random times, whether or not earlier ones have been answered, on a
 * database that is already there. A plan holds this instead of listed client steps; the run draws the operations.
 */
export interface Load {
  /** Operations per second, from all clients together. */
  readonly rate: number;
  /**
   * Other rates from some moments on, in order, counted from the beginning of the load. After a failure, a few requests
   * suffice to notice when the cluster works again.
   */
  readonly changes?: readonly RateChange[];
  /** The share of reads, from 0 to 1. Default 0.5. */
  readonly reads?: number;
  /** The size of a value. Default 256. */
  readonly bytes?: number;
  /** The number of keys, each of which has a value when the run begins. Default 100,000. */
  readonly keys?: number;
  /**
   * How long the cluster is left alone once the keys have their values, so that it can do what it does seldom, such as
   * a backup. A cluster that is never quiet gets less. Default 0.
   */
  readonly idle?: Duration;
  /** The time before measuring begins. Default 1 s. */
  readonly warmUp?: Duration;
  /**
   * Until this moment, each client writes and reads in turn, whatever the share of reads. So it has found the primary
   * and opened its sessions before measuring begins. Default 0.
   */
  readonly opening?: Duration;
  /** How long operations are measured. Default 5 s. */
  readonly duration?: Duration;
  /** How long a client tries to carry out one operation. Default 1 s. */
  readonly retry?: Duration;
  /** Which nodes reads ask. Default "primary". */
  readonly readFrom?: "primary" | "replica";
  /** Maximum age of the data that a read returns. Default: any age that the design permits. */
  readonly readAge?: Duration;
  /**
   * The network between clients and nodes. Default "primary-rack": clients are in the rack of the node that is primary
   * when the load begins, and as far from the other nodes as that node is. Numbers describe the links to that node.
   */
  readonly network?: "primary-rack" | NetworkProfileName | NetworkNumbers;
  /**
   * The link between a shared disk's server and the node that is primary when the load begins. Default: as between
   * nodes.
   */
  readonly storageNetwork?: NetworkProfileName | NetworkNumbers;
  /** Where the machines are once the load begins. Default: all nodes are equally far apart. */
  readonly sites?: readonly LoadSite[];
  /** Short for this many `sites`, each with this network within it. */
  readonly zones?: { readonly count: number; readonly network: NetworkProfileName | NetworkNumbers };
  /**
   * How the primary comes to be at the site of the first node. "awaited": the design moves it there, and the load waits
   * for that. "placed": the sites count the primary as the first node. Default: the primary may be at any site.
   */
  readonly leader?: "awaited" | "placed";
  /**
   * The maximum number of operations in progress. Further ones wait, and count as due only when they begin. With a rate
   * that no design reaches, this keeps a cluster saturated without overloading it. Default: no limit.
   */
  readonly inFlight?: number;
  /**
   * How many clients of the design each client machine uses in turn. Raft rewrites the unconfirmed results of a
   * client's session with each write, so thousands of requests in progress must not share a few sessions. Default 1.
   */
  readonly sessions?: number;
  /** Ends the load as soon as writes work again after a failure. Default: it takes its whole duration. */
  readonly recovery?: Recovery;
}

/** How to tell that writes work again. */
export interface Recovery {
  /** When the failure hits, counted from the beginning of the load. */
  readonly from: Duration;
  /** Writes in a row that must not be held up. With many shards, a failure stops only the writes to some keys. */
  readonly writes: number;
  /**
   * Once writes work again, each client goes on for this long with a few operations. Those of the second half show the
   * latency after the failure. Default: none.
   */
  readonly afterwards?: Duration;
}

/** A moment from which on a load has another rate. */
export interface RateChange {
  readonly from: Duration;
  readonly rate: number;
}

/** A load with its defaults filled in. */
export type FullLoad = Required<Omit<Load, WithoutDefault>> & Pick<Load, WithoutDefault>;

type WithoutDefault =
  | "idle"
  | "readAge"
  | "storageNetwork"
  | "zones"
  | "sites"
  | "leader"
  | "inFlight"
  | "sessions"
  | "recovery";

/** Fills in the defaults of a load. */
export function fullLoad(load: Load): FullLoad {
  return {
    changes: [],
    reads: 0.5,
    bytes: 256,
    keys: 100_000,
    warmUp: SECOND,
    opening: 0,
    duration: 5 * SECOND,
    retry: SECOND,
    readFrom: "primary",
    network: "primary-rack",
    ...load,
  };
}

/** The usual machines of a load. Their operations overlap, so a few stand for any number of users. */
export const LOAD_CLIENTS: readonly string[] = Array.from({ length: 8 }, (_, place) => clientNamed(place));

/** A machine that a load comes from. */
export interface LoadClient {
  readonly name: string;
  /** Its share of the operations, from 0 to 1. */
  readonly share: number;
  /** The index of its site; undefined if no site has clients. */
  readonly site: number | undefined;
}

/** Returns the client machines of a load. They are dealt out to the sites with clients, so that each has at least one. */
export function loadClientsOf({ sites = [] }: Pick<Load, "sites">): LoadClient[] {
  const used = sites.flatMap(({ clients = 0 }, site) => (clients > 0 ? [{ site, weight: clients }] : []));
  const total = used.reduce((sum, { weight }) => sum + weight, 0);
  const count = Math.max(LOAD_CLIENTS.length, used.length);
  return Array.from({ length: count }, (_, place) => {
    const name = clientNamed(place);
    if (used.length === 0) return { name, share: 1 / count, site: undefined };
    const turn = place % used.length;
    const { site, weight } = used[turn] as (typeof used)[number];
    const machines = Math.ceil((count - turn) / used.length);
    return { name, share: weight / total / machines, site };
  });
}

function clientNamed(place: number): string {
  return `client-${place + 1}`;
}

/** Returns how long a client waits for one attempt. This leaves enough time to try another node. */
export function attemptTime({ retry }: FullLoad): Duration {
  return Math.max(MILLISECOND, Math.floor(retry / 4));
}

/**
 * Returns the time beyond which a write was held up by a fault. A shorter one may only have spent an attempt on a node
 * that is down, before it found the one that has taken over.
 */
export function heldUpTime(load: FullLoad): Duration {
  return Math.round(attemptTime(load) * 1.2);
}

/** A time in which a load keeps its rate. */
export interface RatePeriod extends RateChange {
  readonly until: Duration;
}

/** Returns the periods between the changes of a load's rate, in order. The last one has no end. */
export function ratePeriods({ rate, changes }: FullLoad): readonly RatePeriod[] {
  return [{ from: 0, rate }, ...changes].map((period, place) => ({
    ...period,
    until: changes[place]?.from ?? Infinity,
  }));
}

/** Returns the number of operations to expect, including the warm-up. */
export function expectedOperations(load: Load): number {
  const full = fullLoad(load);
  const end = full.warmUp + full.duration;
  const operations = ratePeriods(full).reduce(
    (sum, { from, until, rate }) => sum + rate * Math.max(0, Math.min(end, until) - from),
    0,
  );
  return Math.round(operations / SECOND);
}

/**
 * How many usual round trips a window must cover under load. A connection delivers in order, so on a busy one each
 * late packet holds up those behind it, and an acknowledgement takes much longer than a ping.
 */
export const WINDOW_ROUND_TRIPS = 4;

/** Bytes that the key and its bookkeeping add to each value. */
export const ENTRY_OVERHEAD = 32;

/** Returns the name of the key with this number. */
export function keyNamed(number: number): string {
  return `key-${String(number).padStart(8, "0")}`;
}

/** Returns the label of the value that a key has when the run begins. */
export function preparedLabel(key: string): string {
  return `prepared ${key}`;
}
