import { clueAt, Weight, type CausalChain } from "../clues.ts";
import { namesKey, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { includes, replicaOf, type Lineage, type Version } from "../../facts/lineage.ts";
import { arrivalsOf, commandsIn, moveClues } from "../steps/shard-steps.ts";
import { holdingClue } from "../steps/value-clues.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { ToldRun } from "../told-run.ts";
import type { Change, FactOf } from "../fact.ts";

/** Explains a missing change by a move of its key between shard groups: the move left the change behind, or the old owner answered. */
export function missedInMove(miss: StoredMiss): CausalChain | undefined {
  const { run, lineage, first, at } = miss;
  if (replicaOf(first).group === undefined) return undefined;
  const commands = commandsIn(recordsIn(run, 0, at.time));
  const arrivals = arrivalsOf(commands, lineage.place.key);
  for (const arrival of arrivals) {
    const chain = explainLossInMove(miss, commands, arrival);
    if (chain !== undefined) return chain;
  }
  return explainFormerOwner(miss, commands, arrivals);
}

function explainLossInMove(
  miss: StoredMiss,
  commands: readonly StoryRecord[],
  arrival: StoryRecord,
): CausalChain | undefined {
  const { lineage, change, first } = miss;
  const { group: other, procedure } = arrival.data;
  const steps = commands.filter(({ data }) => data.procedure === procedure);
  const group = steps.find(({ data }) => data.kind === "shard-track")?.data.group;
  const left = steps.find(({ data }) => data.kind === "shard-hand-over" && data.group === group);
  const past = lineage.holdings.filter(({ record }) => record.index < (left?.index ?? Infinity));
  const source = past.findLast((each) => each.group === group && each.host === (left ?? first).host);
  if (source === undefined || !past.some((each) => each.group === group && includes(each.version, change)))
    return undefined;
  // The group had lost the change by itself before it moved the key.
  if (source.record.index > first.index && !includes(source.version, change)) return undefined;
  const begun = steps[0]?.index ?? 0;
  const received = lineage.holdings.filter(
    ({ host, group: own, record }) => host === arrival.host && own === other && record.index > begun,
  );
  const copy = received.findLast(
    ({ how, record }) => how === "copied" && record.index < Math.min(miss.at.index, nextMove(commands, arrival)),
  );
  if (copy !== undefined && includes(copy.version, change)) return undefined;
  const last = received.findLast(({ record }) => record.index < arrival.index);
  const hasArrived = last !== undefined && includes(last.version, change);
  const isOverwritten = copy !== undefined && includes(copy.before, change);
  return {
    clues: [
      ...holdingClue(lineage, copy, Weight.ESSENTIAL),
      ...holdingClue(
        lineage,
        isOverwritten ? received.findLast((each) => each.version === copy.before) : undefined,
        Weight.ESSENTIAL,
      ),
      { record: arrival, weight: Weight.IMPORTANT },
      ...moveClues(commands, arrival),
    ],
    ...blameGroup(hasArrived ? undefined : "copy-missing", miss, group, other),
  };
}

/** @param how undefined if the run does not show that the groups are the cause */
function blameGroup(
  how: FactOf<"wrong-group">["how"] | undefined,
  { host, name: change }: Pick<StoredMiss, "host" | "name">,
  group: unknown,
  other: unknown,
): Omit<CausalChain, "clues"> {
  const groups = { group: String(group), otherGroup: String(other) };
  return how
    ? { why: { kind: "wrong-group", how, host, change, ...groups }, cause: { kind: how } }
    : { why: undefined };
}

/** Returns the index of the record at which a group next begins to receive a range. */
function nextMove(commands: readonly StoryRecord[], { index, data }: StoryRecord): number {
  const isNext = (command: StoryRecord): boolean =>
    command.index > index && command.data.kind === "shard-expect" && command.data.group === data.group;
  return commands.find(isNext)?.index ?? Infinity;
}

function explainFormerOwner(
  { run, lineage, change, first, host, shown, since, at, name }: StoredMiss,
  commands: readonly StoryRecord[],
  arrivals: readonly StoryRecord[],
): CausalChain | undefined {
  const { key } = lineage.place;
  const arrival = arrivals.at(-1);
  const owner = arrival?.data.group ?? replicaOf(first).group;
  const served = recordsIn(run, since, at.time).findLast(
    (each) =>
      each.host === host && each.data.decision === "read" && each.data.outcome === "served" && namesKey(each, key),
  );
  const asked = Number(served?.data.group);
  if (Number.isNaN(asked) || asked === owner) return undefined;
  const gone = commands.findLast(
    ({ data }) =>
      data.kind === "shard-hand-over" &&
      data.group === asked &&
      data.owner !== data.group &&
      arrivals.some((each) => each.data.procedure === data.procedure),
  );
  const isStored = lineage.holdings.some((each) => each.group === owner && includes(each.version, change));
  const cleared = lineage.holdings.findLast(
    (each) => each.host === host && each.group === asked && each.record.index < at.index,
  );
  return {
    clues: [
      ...clueAt(served, Weight.ESSENTIAL),
      ...clueAt(gone ?? arrival, Weight.ESSENTIAL),
      ...holdingClue(
        lineage,
        cleared?.version === shown && cleared.how === "cleared" ? cleared : undefined,
        Weight.IMPORTANT,
      ),
    ],
    ...blameGroup(gone ? "old-owner" : isStored ? "other-group" : undefined, { host, name }, owner, asked),
  };
}

/** A node of a model shows a version of a key that lacks a change. */
export interface VersionMiss {
  readonly lineage: Lineage;
  readonly change: RecordedOperation;
  /** An earlier read that has returned the change. */
  readonly witness?: RecordedOperation | undefined;
  readonly host: string;
  readonly shown: Version;
  /** The record in which it shows the version. */
  readonly at: StoryRecord;
  /** True time from which on it should have had the change: when the read began, or when replicas were compared. */
  readonly since: number;
}

/** A miss whose change some node has stored. */
export interface StoredMiss extends VersionMiss {
  readonly run: ToldRun;
  /** Where the change was stored first. */
  readonly first: StoryRecord;
  /** The change, with the value that it gave its key. */
  readonly name: Change;
}
