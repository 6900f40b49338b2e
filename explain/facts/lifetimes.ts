import { partitionPoint } from "../../host/partition-point.ts";
import { eventField, isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { hasCopy, type CopyChange } from "./copy-record.ts";
import { isLeading } from "./leaders.ts";
import { isRunning, powerAfter, replacesDisk } from "./outages.ts";
import type { RunFacts } from "./run-facts.ts";

/** Something that lasts on one machine. */
export interface Lifetime {
  /** A "cut" is a partition that was aimed at the machine. A "copy" is one of the followed write. */
  readonly kind: "down" | "paused" | "cut" | "primary" | "copy" | "file";
  readonly host: string;
  /** The record with which it begins. */
  readonly first: number;
  /** The record with which it ends; undefined if it lasts until the end of the run. */
  readonly last: number | undefined;
  /** The name of the file, without its directory. */
  readonly file?: string;
  /** Whether a copy ends by being lost, and not by being overwritten. */
  readonly isLost?: boolean;
}

/** Collects lifetimes of one kind, of which a machine has one at a time. */
class LifetimeList {
  readonly all: Lifetime[] = [];
  private readonly kind: Lifetime["kind"];
  /** The place in `all` of each machine's open lifetime, and the groups or paths that keep it open. */
  private readonly open = new Map<string, { readonly place: number; readonly parts: Set<unknown> }>();

  constructor(kind: Lifetime["kind"]) {
    this.kind = kind;
  }

  begin(host: string, first: number, part?: unknown): void {
    if (!this.open.has(host)) {
      this.open.set(host, { place: this.all.length, parts: new Set() });
      this.all.push({ kind: this.kind, host, first, last: undefined });
    }
    this.open.get(host)?.parts.add(part);
  }

  endPart(host: string, last: number, part: unknown): void {
    const parts = this.open.get(host)?.parts;
    if (parts?.delete(part) === true && parts.size === 0) this.end(host, last);
  }

  end(host: string, last: number, ending?: Pick<Lifetime, "isLost">): void {
    const place = this.open.get(host)?.place;
    if (place !== undefined) this.all[place] = { ...(this.all[place] as Lifetime), last, ...ending };
    this.open.delete(host);
  }
}

/** Returns the outages, pauses and partitions of machines. */
export function findOutages(records: readonly TraceRecord[]): Lifetime[] {
  const down = new LifetimeList("down");
  const paused = new LifetimeList("paused");
  const cut = new LifetimeList("cut");
  const partitions = new Map<string, number>();
  for (const { host, index, data } of records) {
    if (isEvent(data, "fault-began", "fault-ended") && data.fault === "partition") {
      const count = (partitions.get(host) ?? 0) + (data.kind === "fault-began" ? 1 : -1);
      partitions.set(host, count);
      if (count > 0) cut.begin(host, index);
      else cut.end(host, index);
    }
    const power = powerAfter({ data });
    if (power === undefined) continue;
    if (isRunning(power)) down.end(host, index);
    else down.begin(host, index);
    if (power === "paused") paused.begin(host, index);
    else paused.end(host, index);
  }
  return [...down.all, ...paused.all, ...cut.all];
}

/**
 * Returns the times in which nodes regard themselves as the primary or the leader.
 *
 * @param groups those that count in a sharded cluster; by default, all
 */
export function findPrimaries(
  { records, states = [], stateSamples }: Pick<RunFacts, "records"> & Partial<RunFacts>,
  groups?: ReadonlySet<unknown>,
): Lifetime[] {
  const shards = (stateSamples?.stores ?? []).filter(
    ({ group }) => group !== undefined && groups?.has(group) !== false,
  );
  const roles = [
    ...states.map(({ host, rank, state }) => ({ host, rank, role: state?.role, group: undefined })),
    ...shards.flatMap(({ host, group, members }) =>
      members.map(({ rank, value }) => ({ host, rank, role: value?.role, group })),
    ),
  ];
  const primaries = new LifetimeList("primary");
  for (const { host, rank, role, group } of roles.sort((one, other) => one.rank - other.rank)) {
    if (isLeading(role)) primaries.begin(host, rank, group);
    else primaries.endPart(host, rank, group);
  }
  return primaries.all.map((lifetime) => alignLifetime(lifetime, records));
}

/** The events with which a role or a copy begins or ends. */
const TURNS =
  /^(host-|became-|epoch-began|role-changed|stepped-down|demoted|deposed|key-stored|full-sync-installed|log-(appended|shortened|truncated))/;

/** States are sampled once in a step of the simulator. This moves a lifetime's ends to the step's records that show them. */
function alignLifetime(lifetime: Lifetime, records: readonly TraceRecord[]): Lifetime {
  const align = (record: number): number => {
    const event = records[record]?.event ?? Infinity;
    const first = partitionPoint(records, (each) => each.event < event);
    const step = records.slice(
      first,
      partitionPoint(records, (each) => each.event <= event),
    );
    const turn = step.find(({ host, data }) => host === lifetime.host && TURNS.test(data.kind));
    return turn?.index ?? Math.min(Math.max(0, record), records.length - 1);
  };
  return {
    ...lifetime,
    first: align(lifetime.first),
    last: lifetime.last === undefined ? undefined : align(lifetime.last),
  };
}

/** Returns the times in which nodes are known to have a copy of a write. */
export function findCopyLifetimes(
  records: readonly TraceRecord[],
  changes: readonly Pick<CopyChange, "host" | "record" | "copy">[],
): Lifetime[] {
  const copies = new LifetimeList("copy");
  for (const change of changes) {
    if (hasCopy(change)) copies.begin(change.host, change.record);
    else copies.end(change.host, change.record, { isLost: change.copy === "none" });
  }
  return copies.all.map((lifetime) => alignLifetime(lifetime, records));
}

/** Returns the times in which machines have a file of this name, in any directory. */
export function findFileLifetimes(records: readonly TraceRecord[], file: string): Lifetime[] {
  const files = new LifetimeList("file");
  for (const { host, index, data } of records) {
    if (replacesDisk({ data })) files.end(host, index);
    const path = eventField(data, "path");
    if (path === undefined) continue;
    let added: unknown;
    if (isEvent(data, "file-created", "disk-undid-removal")) added = path;
    if (isEvent(data, "file-renamed", "file-linked")) added = data.to;
    if (isEvent(data, "disk-undid-rename")) added = data.former;
    if (typeof added === "string" && added.endsWith(`/${file}`)) files.begin(host, index, added);
    if (isEvent(data, "file-unlinked", "file-renamed", "disk-lost-name", "disk-undid-rename")) {
      files.endPart(host, index, path);
    }
  }
  return files.all.map((lifetime) => ({ ...lifetime, file }));
}
