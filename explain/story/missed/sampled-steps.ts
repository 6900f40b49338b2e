/**
 * Chooses the steps for the story of a missed write whose copies are all known: where nodes got or lost a copy, and who took over. Steps
 * may be left out, because a column for each node (its lifeline) shows the state of its copy beside every step.
 */
import { NOTHING } from "../../../runs/describe-stored.ts";
import { copyAt, hasCopy, type CopyChange, type CopyRecord } from "../../facts/copy-record.ts";
import { routineDecisionsOf } from "../../facts/routine-decisions.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { clueAt, eventAt, stepAt, toChange, Weight, type Clue } from "../clues.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { findStoppedMessages, stoppedClue } from "../steps/stopped-messages.ts";
import type { ToldRun } from "../told-run.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { isReplicated } from "./find-cause.ts";
import type { Answer, Holdings } from "./holdings.ts";
import type { Fact } from "../fact.ts";
import type { Leadership } from "../../facts/leaderships.ts";
import { takeoverOf } from "./takeovers.ts";

/** An answer, with the record in which its client gets it. */
export type Delivered = Answer & { readonly end: StoryRecord };

/** A missed write with the complete record of its copies. */
interface FollowedCopies {
  readonly record: CopyRecord;
  readonly group: number | undefined;
  readonly read: RecordedOperation;
  readonly holdings: Holdings;
  /** The acknowledgement, or else the answer of an earlier read. */
  readonly promise: Delivered;
  readonly answer: Delivered;
  /** The takeover without the write. */
  readonly takeover: StoryRecord | undefined;
}

/** The changes in which a node itself gives up its copy. */
const DROPS: ReadonlySet<CopyChange["lostBy"]> = new Set(["truncation", "new-data", "removal"] as const);

/** A reply that takes longer than this many nanoseconds to reach its client gets a step of its own. */
const MAX_PROMPT_REPLY = 20_000_000;

/** Returns the changes of the copies, and the takeovers, truncations and decisions that came before their loss. */
export function copyClues(run: ToldRun, followed: FollowedCopies): Clue[] {
  const { record, holdings, promise, answer, takeover, group } = followed;
  const takeovers = holdings.leaderships.map(({ begin }) => begin).filter(({ index }) => index < answer.reply.index);
  const stated = (at: StoryRecord, fact: Fact, weight: number = Weight.ESSENTIAL) => stepAt(at, weight, fact);
  const describeTakeover = (at: StoryRecord): Fact => {
    const leadership = holdings.leaderships.find(({ begin }) => begin === at) as Leadership;
    return takeoverOf(holdings.leaderships, leadership, at === takeover ? holdings.name : undefined);
  };
  // What follows the first takeover without a copy only spreads the loss.
  const last = Math.max(takeover?.event ?? answer.reply.event, promise.reply.event);
  const changes = changeClues(run, followed, last);
  const span = recordsIn(run, holdings.change.invoked, answer.reply.time).filter(
    ({ event, data }) => event <= last && data.group === group && data.part === undefined,
  );
  const cuts: StoryRecord[] = span.filter((each) =>
    is(each, "log-truncated", "log-reset", "rewound", "full-sync-installed"),
  );
  // A log that starts anew in the step of a takeover is a part of that takeover.
  const untold = cuts.filter(
    ({ event }) => event !== takeover?.event && !changes.some(({ observed }) => observed?.event === event),
  );
  const former = takeovers.findLast(({ index }) => index < promise.reply.index);
  const others = takeovers.filter(
    (each) => each !== takeover && (span.includes(each) || (each === former && each !== takeovers[0])),
  );
  // A client learns of a reply later. If the copies change meanwhile, the moment that the facts count needs a step.
  const changesBetween = (from: StoryRecord, to: StoryRecord): boolean =>
    record.changes.some(({ event }) => event > from.event && event <= to.event);
  const lacking = takeover?.host ?? answer.host;
  // A truncation before the acknowledgement cannot have taken a copy on which that relied.
  const isLater = ({ index }: StoryRecord): boolean => index > promise.reply.index;
  const weigh = (each: StoryRecord): number => (isLater(each) ? Weight.ESSENTIAL : Weight.HELPFUL);
  // These made the leaders under which the write was acknowledged and missed.
  const weighTakeover = (each: StoryRecord): number =>
    each === former || each === takeovers.at(-1) ? Weight.ESSENTIAL : Weight.HELPFUL;
  const turns = [...cuts.filter(isLater).slice(0, 2), ...(takeover ? [takeover] : [])];
  return [
    ...(takeover ? [stated(takeover, describeTakeover(takeover))] : []),
    ...(changesBetween(promise.reply, promise.end) || promise.end.time - promise.reply.time > MAX_PROMPT_REPLY
      ? [stated(promise.reply, { kind: "sends-answer", host: promise.reply.host, client: promise.end.host })]
      : []),
    ...(!takeover && changesBetween(answer.request, answer.end)
      ? [stated(answer.request, { kind: "read-arrives", host: answer.host, client: answer.end.host })]
      : []),
    ...changes,
    ...untold.map((each) => ({ ...stated(each, eventAt(each), weigh(each)), act: each })),
    ...decisionClues(run, record, turns),
    ...(takeover === undefined ? promotionClue(run, others.at(-1)) : backupClues(run, takeover, span)),
    ...others.toReversed().map((each) => stated(each, describeTakeover(each), weighTakeover(each))),
    ...(record.changes.some((each) => each.host === lacking && each.event <= last && hasCopy(each))
      ? []
      : stoppedClue(
          run,
          findStoppedMessages(run, promise.request, lacking, (takeover ?? answer.request).time),
          record,
        )),
  ];
}

/** Returns the step in which an operator told a node to take over, if one did. */
export function promotionClue({ trace }: ToldRun, takeover: StoryRecord | undefined): Clue[] {
  const chain = takeover === undefined ? [] : chainBehind(trace, takeover);
  const order = chain.find((each) => is(each, "operator-step"));
  return order?.data.step === "promote" && order.data.subject === takeover?.host ? clueAt(order, Weight.IMPORTANT) : [];
}

/** Returns the last upload before a takeover, which shows where the backup ends, and the wait for its restore. */
function backupClues({ trace }: ToldRun, takeover: StoryRecord, span: readonly StoryRecord[]): Clue[] {
  const upload = trace.records.slice(0, takeover.index).findLast((each) => is(each, "log-uploaded"));
  const wait = span.findLast((each) => is(each, "restore-awaited"));
  return [upload, wait].flatMap((each) => clueAt(each, Weight.IMPORTANT));
}

/**
 * Returns the events that decided the fate of the write: an acknowledgement before it was replicated, each loss
 * of a copy up to the takeover or answer that lacked it, and that takeover or answer.
 */
export function listTurns({ record, holdings, promise, answer, takeover }: FollowedCopies): number[] {
  const last = (takeover ?? answer.end).event;
  // A node may take over without a write that has not been acknowledged yet.
  if (last < promise.reply.event) return [promise.end.event];
  const losses = record.changes.filter(({ lostBy, event }) => lostBy !== undefined && event < last);
  const early = isReplicated(holdings, promise.reply) ? [] : [promise.end];
  return [...[...early, ...losses].map(({ event }) => event), last];
}

/** Returns the rare decisions that led to some steps. */
function decisionClues(run: ToldRun, { nodes }: CopyRecord, turns: readonly StoryRecord[]): Clue[] {
  const isRoutine = routineDecisionsOf(run.trace.records);
  return turns.flatMap((turn) => {
    const rare = chainBehind(run.trace, turn).filter((each) => is(each, "decided") && !isRoutine(each));
    // Another machine may have decided for the node, as an operator does who chooses it.
    const nearest = [rare.find(({ host }) => host === turn.host), rare.find(({ host }) => !nodes.includes(host))];
    return nearest.flatMap((each) => clueAt(each, Weight.ESSENTIAL));
  });
}

/**
 * A node that logs, syncs and applies the write between two moments that the facts count gets one step for all of it.
 */
function changeClues(run: ToldRun, { record, promise, answer, read, takeover }: FollowedCopies, last: number): Clue[] {
  const counted = [promise.reply.event, answer.request.event, last];
  return record.nodes.flatMap((host) => {
    const own = record.changes.filter((each) => each.host === host && each.event <= answer.end.event);
    const told = own.flatMap((change) => {
      const kind = classifyChange(copyAt(record, host, change.event - 1), change, read.value);
      const isTooLate = change.event > answer.reply.event && !losesLastCopy(record, change);
      return kind === undefined || isTooLate ? [] : ({ change, kind } as const);
    });
    return told.flatMap(({ change, kind }, place): Clue | [] => {
      const { event } = change;
      const [next, at] = [told[place + 1], run.trace.records[change.record]];
      const isMerged =
        next?.kind === "has" &&
        !counted.some((each) => event <= each && each < next.change.event) &&
        !own.some((each) => each.isDown && each.event > event && each.event < next.change.event);
      const isLastCopy = losesLastCopy(record, change);
      if (
        at === undefined ||
        (kind === "has" && isMerged) ||
        (event > last && change.lostBy === undefined && host !== answer.host && !isLastCopy)
      )
        return [];
      const isRepeated = kind === "has" && told[place - 1]?.kind === "has" && event > promise.reply.event;
      const isAside = isRepeated || (takeover !== undefined && kind === "replaces");
      const weight = event > last ? Weight.HELPFUL : isAside ? Weight.IMPORTANT : Weight.ESSENTIAL;
      return {
        record: at,
        host,
        observed: change,
        weight: isLastCopy ? Weight.FIRST : weight,
        fact:
          kind === "replaces"
            ? { kind: "has-other", host, key: record.key, old: change.current ?? NOTHING }
            : describeChange(record, change),
        act: kind === "replaces" || DROPS.has(change.lostBy) ? change : undefined,
      };
    });
  });
}

/** Returns that a node has lost its copy in a change, or else where it has it. */
export function describeChange(record: CopyRecord, { host, copy, entry, storedAs, lostBy: how }: CopyChange): Fact {
  const change = toChange(record);
  return how ? { kind: "lost", host, change, how } : { kind: "has-copy", host, change, copy, entry, storedAs };
}

/** Whether a node loses or overwrites its copy in this change, and no other node may still have a copy. */
function losesLastCopy(record: CopyRecord, { host, event }: CopyChange): boolean {
  return (
    mayHaveCopy(copyAt(record, host, event - 1)) &&
    !record.nodes.some((node) => mayHaveCopy(copyAt(record, node, event)))
  );
}

function mayHaveCopy(change: CopyChange): boolean {
  return hasCopy(change) || change.copy === "unknown";
}

function classifyChange(before: CopyChange, change: CopyChange, returned: unknown) {
  if (change.lostBy !== undefined) return before.copy === "replaced" ? undefined : "lost";
  // Other writes of the key matter only if they take the place of the copy, or if the read returns them.
  const isCovered = mayHaveCopy(before) && change.copy === "replaced";
  const goesBack = before.copy !== "none" && before.current !== returned && change.current === returned;
  if (isCovered || (goesBack && change.copy !== "none")) return "replaces";
  const isApplied = change.storedAs !== undefined && change.storedAs !== before.storedAs;
  return hasCopy(change) && !change.isDown && (change.copy !== before.copy || isApplied) ? "has" : undefined;
}
