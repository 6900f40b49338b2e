/** Records which nodes had a copy of one write at each moment, and checks that no copy is unknown, so that a story may count them. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { hasCopy, copyAt, type CopyRecord, type CopyChange } from "../../facts/copy-record.ts";
import { findCopies } from "../../facts/find-copies.ts";
import type { StateSamples } from "../../facts/state-samples.ts";
import { is, recordsIn, isHeard, type StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { ToldRun } from "../told-run.ts";
import { endOf } from "../clues.ts";
import { exchangeBehind, type Exchange } from "../../facts/exchanges.ts";
import { isService } from "../../facts/traffic.ts";
import type { Story, StoryStep } from "../story.ts";
import type { Heard } from "../missed/facts.ts";

/** The copies of a write, with the stores of its group and the links that were cut. */
export interface RecordedWrite extends Pick<StateSamples, "stores" | "cuts"> {
  readonly record: CopyRecord;
  readonly group: number | undefined;
}

/** What a record of copies must cover. */
export interface CopyScope {
  readonly end: StoryRecord;
  /** The nodes that get a lifeline even if they have no store. */
  readonly hosts: readonly string[];
  /** The group of a key that no node has ever applied. */
  readonly group?: number | undefined;
}

/** Whether the trace alone shows that some copies are not recorded: those of a program, or of a user's service. */
export function hasUnknownCopies({ isCompiled, trace }: ToldRun, write: RecordedOperation): boolean {
  if (isCompiled) return true;
  const value = writtenBy(write);
  return trace.records.some(
    (each) => is(each, "key-stored") && each.data.database === undefined && each.data.value === value,
  );
}

/** Finds the copies of a write. Returns undefined if they cannot be counted for each node. */
export async function recordWrite(
  run: ToldRun,
  write: RecordedOperation,
  scope: CopyScope,
): Promise<RecordedWrite | "unknown" | undefined> {
  const { key } = write;
  const { end } = scope;
  const value = writtenBy(write);
  if (key === undefined || value === undefined) return undefined;
  const stored = run.trace.records.filter((each) => is(each, "key-stored") && each.data.key === key);
  const groups = new Set(stored.map(({ data }) => data.group));
  // A key that has moved is told by the steps of its move.
  if (groups.size > 1) return undefined;
  // Equal writes cannot be told apart. Neither can a deletion from an undone write, or from a gap in a snapshot.
  const equal = writesUntil(run, end.time).filter((each) => each !== write && writtenBy(each) === value);
  if (equal.some((each) => each.key === key)) return undefined;
  const past = recordsIn(run, 0, end.time);
  if (value === null && past.some((each) => is(each, "rewound", "checkpoint-created", "compaction-finished")))
    return undefined;
  const [group = scope.group] = groups as Set<number | undefined>;
  const isUnique = value !== null && equal.length === 0;
  const { records, stateSamples } = await run.sampledUntil(end.event);
  const { changes, stores, hasGap } = findCopies({ records, stateSamples }, { key, value, group, isUnique }, end.event);
  if (hasGap || (stores.length === 0 && stateSamples.stores.length > 0)) return undefined;
  if (!showsValues(run, stateSamples, end.time) || (!isUnique && !changes.some(hasCopy))) return "unknown";
  // A design may nest a value in an entry, where the samples do not find it.
  const isUnsampled = (each: StoryRecord): boolean =>
    is(each, "log-appended", "values-saved") &&
    !changes.some((change) => change.host === each.host && change.copy !== "none") &&
    run.contentOf(each)?.writes?.some((pair) => pair.value === value) === true;
  if (isUnique && past.some(isUnsampled)) return "unknown";
  const hosts = [...scope.hosts, ...stores.map(({ host }) => host)];
  const nodes = run.machines.nodes.filter((node) => hosts.includes(node));
  return { record: { key, value, changes, nodes }, stores, cuts: stateSamples.cuts, group };
}

/** Returns the changes of registers that had been invoked by a time. */
export function writesUntil({ operations }: ToldRun, time: number): RecordedOperation[] {
  return operations.filter((each) => each.invoked <= time && writtenBy(each) !== undefined);
}

/** Whether the design keeps its values where they are recorded. Only then does a missing copy mean anything. */
function showsValues({ operations }: ToldRun, { stores }: StateSamples, until: number): boolean {
  const entries = stores.flatMap((store) => store.entries);
  const logged = entries.flatMap(([, pairs]) => pairs);
  const known = new Set<unknown>(
    [...logged, ...stores.flatMap(({ writes }) => writes.flat())].map(({ value }) => value),
  );
  if (entries.length > 0 && logged.length === 0) return false;
  if (!operations.some((each) => typeof writtenBy(each) === "string" && known.has(writtenBy(each)))) return false;
  for (const { by, input } of operations) if (by === "preparation") known.add(input);
  return operations.every(
    ({ op, outcome, value, completed }) =>
      op !== "read" || outcome !== "ok" || completed > until || value === null || known.has(value),
  );
}

/** Finds the change in which a service got the write, if that happened by an event. */
export function findUpload({ changes }: CopyRecord, event: number): CopyChange | undefined {
  return changes.find((each) => isService(each.host) && each.event <= event && hasCopy(each));
}

/** Finds the last request of a successful operation, and the reply to it. */
export function exchangeOf(run: ToldRun, operation: RecordedOperation): Exchange | undefined {
  return operation.outcome === "ok" ? exchangeBehind(run, endOf(run, operation)) : undefined;
}

/** Says which servers' messages reached a node while it handled a read. They need not have been about that read. */
export function listSenders(
  { trace, machines }: ToldRun,
  { node: host, arrival, reply }: Omit<Exchange, "end">,
): Heard[] {
  const others = [...machines.nodes, ...machines.disks].filter((each) => each !== host);
  const arrivals = trace.records
    .slice(arrival.index, reply.index)
    .filter((each) => each.host === host && isHeard(each));
  const senders = others.filter((other) => arrivals.some(({ data }) => data.from === other));
  return others.length === 0 ? [] : [{ kind: "heard", host, senders }];
}

export type Lifeline = Pick<CopyChange, "host" | "copy" | "isDown" | "leads">;

/** Returns the state of each node after a step; nothing for a story without a record of copies. */
export function lifelinesAt({ copies }: Story, { event = 0 }: Pick<StoryStep, "event">): Lifeline[] {
  if (copies === undefined) return [];
  return copies.nodes.map((host) => {
    const { copy, isDown, leads } = copyAt(copies, host, event);
    return { host, copy, isDown, leads };
  });
}
