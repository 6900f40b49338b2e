import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { is, recordsIn, type StoryRecord } from "./events.ts";
import { isOn, replicaOf, type Replica } from "./lineage.ts";
import { isDown } from "./outages.ts";
import type { TracedFacts } from "./run-facts.ts";

const STEPS_DOWN = ["role-changed", "stepped-down", "demoted", "deposed", "became-replica"] as const;

/** Whether a role that a node reports is that of the primary or the leader. */
export function isLeading(role: unknown): boolean {
  return role === "primary" || role === "leader";
}

/** The leader of a mere part of a design, such as the group that stores a lease, does not take over the data. */
export function isTakeover(record: StoryRecord): boolean {
  return is(record, "became-leader", "epoch-began") && record.data.part === undefined;
}

/** Returns the takeovers in one group. Most designs have a single group, without a number. */
export function takeoversIn(records: readonly StoryRecord[], group: number | undefined): StoryRecord[] {
  return records.filter((each) => isTakeover(each) && each.data.group === group);
}

/** Whether a replica of a model takes the lead, gives it up or goes down in a record. */
export function changesRole(record: StoryRecord, replica: Replica): boolean {
  if (isDown(record)) return record.host === replica.host;
  return (
    (isTakeover(record) || (is(record, ...STEPS_DOWN) && record.data.part === undefined)) &&
    isOn(replicaOf(record), replica)
  );
}

/** Whether a replica has taken the lead, and has neither given it up nor gone down by a time. Another may lead as well. */
export function stillLeads(run: TracedFacts, replica: Replica, time: number): boolean {
  const last = recordsIn(run, 0, time).findLast((record) => changesRole(record, replica));
  return last !== undefined && isTakeover(last);
}

/** Whether a node only leads its own epoch again, as after a restart. */
export function resumesEpoch({ host, index, data }: StoryRecord, takeovers: readonly StoryRecord[]): boolean {
  const { epoch } = data;
  return (
    epoch !== undefined &&
    takeovers.some((each) => each.index < index && each.host === host && each.data.epoch === epoch)
  );
}

/** Whether a node resumes its epoch after a later one has begun. It then replaces no leader. */
export function resumesOldEpoch(takeover: StoryRecord, takeovers: readonly StoryRecord[]): boolean {
  const isOvertaken = takeovers.some(
    ({ index, data }) => index < takeover.index && Number(data.epoch) > Number(takeover.data.epoch),
  );
  return isOvertaken && resumesEpoch(takeover, takeovers);
}

/**
 * Returns the epochs that have begun, the lowest first. Each node of WAL streaming has numbers of its own, so a failover
 * may lead from epoch 1 to epoch 6. Stories and lessons show the ranks in this list instead.
 */
export function listEpochs(records: readonly TraceRecord[]): number[] {
  const epochs = records.flatMap(({ data }) => (isEvent(data, "epoch-began") ? Number(data.epoch) : []));
  return [...new Set(epochs)].sort((one, other) => one - other);
}

/** Counts from 1. An epoch that has not begun keeps its number. */
export function rankEpoch(epoch: number, epochs: readonly number[] = []): number {
  return epochs.indexOf(epoch) + 1 || epoch;
}

/** Two nodes that have led one epoch, in the order of their takeovers. */
export interface SharedEpoch {
  readonly first: string;
  readonly second: string;
  readonly epoch: number;
}

/** Returns the first epoch that a second node has led, in a design with a single group. */
export function findSharedEpoch(records: readonly StoryRecord[]): SharedEpoch | undefined {
  const leaders = new Map<number, string>();
  for (const { host, data } of takeoversIn(records, undefined)) {
    const { epoch } = data;
    if (typeof epoch !== "number") continue;
    const first = leaders.get(epoch) ?? host;
    if (first !== host) return { first, second: host, epoch };
    leaders.set(epoch, host);
  }
  return undefined;
}
