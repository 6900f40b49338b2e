/** Reduces the scene of a run, as the playground draws it, to what a small panel shows. */

import type { Film } from "../../explain/picture/film.ts";
import type { NodeScene, Scene, StoreScene } from "../../explain/picture/scene.ts";
import { isEvent } from "../../runs/events.ts";
import { USER } from "../playground/session-plan.ts";
import type { Cast } from "./cast.ts";
import {
  leads,
  type DiskFrame,
  type NodeFrame,
  type RequestFrame,
  type Snapshot,
  type StoredFrame,
  type TableFrame,
} from "./frame.ts";
import { KEY } from "./scripts.ts";

export interface Shot {
  readonly film: Film;
  readonly cast: Cast;
  /** Whether to show tables, and only the replica that the script reads from. */
  readonly isAboutFiles: boolean;
  /** The moment to show, and the one at which its step began; see explain/facts/history.ts. */
  readonly moment: number;
  readonly since: number;
}

export function takeSnapshot(shot: Shot): Snapshot {
  const { film, cast, moment, isAboutFiles } = shot;
  const scene = film.at(moment);
  const hosts = [cast.primary, ...(isAboutFiles ? cast.replicas.slice(0, 1) : cast.replicas)];
  const nodes = hosts.flatMap((host) => scene.nodes.filter((node) => node.host === host));
  const [primary] = nodes as [NodeScene];
  // A shared disk holds the database of the latest primary.
  const writer = nodes.findLast((node) => leads(storeOf(node, cast)?.role)) ?? primary;
  const frames = nodes.map((node) => nodeOf(node, scene, shot));
  const listed = frames.flatMap(({ list = [] }) => list.map(({ table }) => table));
  const disks =
    scene.disks.length > 0
      ? scene.disks.map(({ host }) => diskOf(host, writer, listed, shot))
      : nodes.map((node) => diskOf(node.host, node, listed, shot));
  return { request: requestOf(scene, shot), nodes: frames, disks, otherShard: findOtherShard(scene, cast) };
}

function findOtherShard({ nodes }: Scene, { primary, replicas, group }: Cast): string[] | undefined {
  if (group === undefined) return undefined;
  const others = nodes.filter(({ host, power }) => power === "on" && host !== primary && !replicas.includes(host));
  const stores = others.flatMap((node) => node.stores);
  return stores
    .filter(({ role }) => leads(role))
    .map((leader) => stores.filter((store) => store.group === leader.group).map(({ role }) => role))
    .find((roles) => roles.length > replicas.length);
}

function storeOf({ stores }: NodeScene, { group }: Cast): StoreScene | undefined {
  return stores.find((store) => store.group === group);
}

/** Scripts write numbers. A key that does not exist has no value, or null. */
export function numberOf(value: string | null | undefined): number | undefined {
  return typeof value === "string" ? Number(value) : undefined;
}

function requestOf({ clients }: Scene, { film, moment, since }: Shot): RequestFrame | undefined {
  const operation = clients[0]?.operation;
  if (operation === undefined || (operation.answered ?? Infinity) < since) return undefined;
  const { reads, value, outcome, code, node, invoked, answered = Infinity } = operation;
  const sent = film.index.run.records
    .slice(invoked, Math.min(moment, answered) + 1)
    .findLast(({ host, data }) => host === USER && isEvent(data, "message-sent"))?.data;
  const asked = sent !== undefined && isEvent(sent, "message-sent") ? sent.to : undefined;
  return {
    kind: reads ? "read" : "write",
    value: numberOf(value),
    outcome,
    code,
    node: outcome === "ok" ? node : asked,
  };
}

function nodeOf(node: NodeScene, { cuts }: Scene, shot: Shot): NodeFrame {
  const { cast, isAboutFiles } = shot;
  const { host, power } = node;
  const store = storeOf(node, cast);
  const cutFrom = cuts.filter(({ from }) => from === host).map(({ to }) => to);
  const listed = store?.tables.filter(({ state }) => ["live", "merging", "missing"].includes(state)) ?? [];
  const running = cutFrom.includes(USER) ? "unplugged" : "on";
  return {
    host,
    role: store?.role ?? "none",
    state: power === "on" ? running : power === "paused" ? "paused" : "off",
    isFenced: leads(store?.role) && isEpochSealed(node, shot) ? true : undefined,
    // Pausing a machine cuts its links too, which the picture need not say twice.
    cutFrom: power === "paused" || isAboutFiles ? [] : cutFrom.filter((other) => other !== USER),
    value: numberOf(store?.values[0]?.value),
    list: isAboutFiles
      ? listed.map(({ number, state }) => ({ table: number, isMissing: state === "missing" }))
      : undefined,
  };
}

function isEpochSealed({ fields }: NodeScene, { film, moment }: Shot): boolean {
  const epoch = Number(new Map(fields).get("epoch"));
  return film.index.run.records.some(
    ({ index, data }) => index <= moment && isEvent(data, "epoch-sealed") && data.epoch === epoch,
  );
}

/**
 * @param writer the node whose database is on the disk
 * @param listed the tables in the manifests that the frame shows
 */
function diskOf(
  host: string,
  writer: NodeScene,
  listed: readonly number[],
  { film, cast, moment, isAboutFiles }: Shot,
): DiskFrame {
  const { records } = film.index.run;
  const store = storeOf(writer, cast);
  const wipe = records.findLast(
    (record) => record.index <= moment && record.host === host && isEvent(record.data, "disk-wiped", "host-wiped"),
  );
  const isDestroyed = wipe !== undefined && film.index.power.get(host)?.at(moment) !== "on";
  const tables = isAboutFiles ? tablesOf(writer, store, listed) : [];
  const hasRewound = records.some(
    (record) => record.index <= moment && record.host === host && isEvent(record.data, "rewound"),
  );
  const writes = writesOf(store, hasRewound);
  if (wipe === undefined) return { host, isDestroyed, writes, tables };
  // A node's log is known only up to its last sample, so it may still list what the wipe has destroyed.
  const isRefilled = !isDestroyed && numberOf(store?.values[0]?.value) !== undefined;
  const lost = writes.map(({ value, state }): StoredFrame => ({ value, state: state === "stored" ? "lost" : state }));
  return { host, isDestroyed, writes: isRefilled ? writes : isDestroyed ? lost : [], tables };
}

/** @param hasRewound whether the node has undone writes. Its tables still hold those, but its log does not. */
function writesOf(store: StoreScene | undefined, hasRewound: boolean): StoredFrame[] {
  const states = new Map<number, StoredFrame["state"]>();
  for (const { state, values } of store?.tables ?? []) {
    const value = numberOf(values.find(({ key }) => key === KEY)?.value);
    if (state === "live" && value !== undefined) states.set(value, hasRewound ? "lost" : "stored");
  }
  for (const { state, pairs, acknowledged, committed } of store?.log ?? []) {
    const value = numberOf(pairs.find(({ key }) => key === KEY)?.value);
    if (value === undefined || (state !== "durable" && state !== "stranded")) continue;
    states.set(value, acknowledged === true || committed ? "stored" : "unconfirmed");
  }
  return [...states].map(([value, state]) => ({ value, state })).sort((one, other) => one.value - other.value);
}

function tablesOf({ fields }: NodeScene, store: StoreScene | undefined, listed: readonly number[]): TableFrame[] {
  const pinned = new Map(fields).get("pinned")?.split(",").map(Number) ?? [];
  const tables = store?.tables.map(({ number, state, values }): TableFrame => {
    // A replica outside the frame may have a lease too, which the reader could not connect with any manifest.
    const isLeased = pinned.includes(number) && listed.includes(number);
    const kept = state === "obsolete" ? (isLeased ? "leased" : "replaced") : "live";
    const value = numberOf(values.find(({ key }) => key === KEY)?.value);
    return { table: number, value, state: state === "deleted" ? "deleted" : kept };
  });
  return tables?.sort((one, other) => one.table - other.table) ?? [];
}
