/**
 * Finds a write that a failover would have lost if the leader had acknowledged it without waiting for its replicas.
 * Example: node-1 is cut off and syncs x = 1, but does not acknowledge it; node-2 then takes over without x = 1.
 */
import { copyAt } from "../../facts/copy-record.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { linkName } from "../../facts/state-samples.ts";
import { replicaOf } from "../../facts/lineage.ts";
import { writtenBy } from "../../facts/observations.ts";
import { clueAt, endOf, factOf, faultClues, stepAt, toChange, Weight } from "../clues.ts";
import { exchangeOf } from "../copies/record-write.ts";
import { promotionClue } from "../missed/sampled-steps.ts";
import { takeoverOf } from "../missed/takeovers.ts";
import { findStoppedMessages } from "../steps/stopped-messages.ts";
import { changeClue, countCopies, findGain, recordSafeWrite } from "./acknowledgement.ts";
import { outageClues, protecting } from "./kept-write.ts";
import {
  findOvertakenWrites,
  type OvertakenWrite,
  type Protection,
  type RequestFilter,
  type SafeRun,
} from "./requests.ts";

/** Each write whose copies are recorded costs a further run. */
const MAX_RECORDED = 3;

/** @param outages a write counts only if its leader had one of these outages before the client stopped waiting */
export async function heldBackWrite(run: SafeRun, outages: readonly StoryRecord[]): Promise<Protection | undefined> {
  if (outages.length === 0) return undefined;
  if (run.isCompiled) return findCutOffLeader(run, outages);
  const isAffected: RequestFilter = ({ host }, { returned }) =>
    outages.some((outage) => outage.host === host && outage.time <= (returned?.time ?? 0));
  let recorded = 0;
  for (const write of findOvertakenWrites(run, isAffected)) {
    const { operation, arrival, takeover } = write;
    if (operation.outcome === "ok" && operation.completed <= takeover.time) continue;
    // An outage must have stood between the leader and its successor.
    if (outageClues(run, [arrival.host, takeover.host], arrival.time, arrival.time).length === 0) continue;
    const found = await explainWait(run, write);
    if (found !== undefined || ++recorded >= MAX_RECORDED) return found;
  }
  return undefined;
}

async function explainWait(
  run: SafeRun,
  { operation, arrival, reply, takeover }: OvertakenWrite,
): Promise<Protection | undefined> {
  const { host } = arrival;
  const { host: successor, group } = replicaOf(takeover);
  const outcome = endOf(run, operation);
  if (outcome === undefined) return undefined;
  const end = outcome.index > takeover.index ? outcome : takeover;
  const recorded = await recordSafeWrite(run, operation, { end, hosts: [host, successor], group });
  if (recorded === undefined) return undefined;
  const { record: copies, cuts } = recorded;
  const gains = copies.nodes.flatMap((node) => findGain(copies, node, takeover.event) ?? []);
  const holders = gains.map((gain) => gain.host);
  const own = gains.find((gain) => gain.host === host);
  const answered = Math.min(outcome.event, reply?.event ?? Infinity);
  // A leader that has not synced the write may have been waiting only for its own disk.
  if (own?.copy !== "synced" || own.event >= answered || holders.includes(successor)) return undefined;
  const cut = cuts.findLast(({ rank }) => rank < own.record)?.value ?? [];
  const unreached = copies.nodes.filter(
    (node) => copyAt(copies, node, own.event).isDown || cut.includes(linkName(host, node)),
  );
  if (!unreached.includes(successor)) return undefined;
  // A leader that was content with as few copies before did not wait for more. It only failed before it could answer.
  if ((await countEarlierCopies(run, arrival, takeover)) <= holders.length) return undefined;

  const change = toChange(copies);
  const waits = changeClue(run, copies, own).map((clue) => ({
    ...clue,
    ...protecting(clue.record, { kind: "client-waits", event: factOf(clue), client: outcome.host }),
  }));
  const epoch = [takeover.data.term, takeover.data.epoch].find((each) => typeof each === "number");
  const leadership = { host: successor, epoch, begin: takeover, end: undefined };
  return {
    clues: [
      ...outageClues(run, unreached, own.time, own.time),
      ...outageClues(run, [host], own.time, takeover.time),
      ...clueAt(arrival, Weight.ESSENTIAL),
      ...waits,
      ...gains.filter((gain) => gain !== own).flatMap((gain) => changeClue(run, copies, gain)),
      ...clueAt(reply, Weight.IMPORTANT).filter(({ record }) => record.index < outcome.index),
      ...clueAt(outcome, Weight.ESSENTIAL),
      ...promotionClue(run, takeover),
      stepAt(takeover, Weight.ESSENTIAL, takeoverOf([], leadership, change)),
    ],
    why: {
      kind: "write-held-back",
      host,
      successor,
      change,
      reach: { holders, nodes: copies.nodes.length, unreached },
    },
    keys: [copies.key],
    copies,
  };
}

/** Counts the synced copies of the last write that the leader did acknowledge; Infinity if they are unknown. */
async function countEarlierCopies(run: SafeRun, { host, time }: StoryRecord, takeover: StoryRecord): Promise<number> {
  const { host: successor, group } = replicaOf(takeover);
  const write = run.operations
    .filter(({ op, node, completed }) => op === "write" && node === host && completed <= time)
    .findLast((each) => exchangeOf(run, each)?.arrival.data.aboutGroup === group && each.outcome === "ok");
  const promise = write && exchangeOf(run, write);
  if (write === undefined || promise === undefined) return Infinity;
  const recorded = await recordSafeWrite(run, write, { end: takeover, hosts: [host, successor] });
  return recorded === undefined ? Infinity : countCopies(recorded.record, promise).holders.length;
}

/** Finds a write that reached a leader whose messages no longer got to its successor, and that it did not acknowledge. */
function findCutOffLeader(run: SafeRun, outages: readonly StoryRecord[]): Protection | undefined {
  const isAffected = ({ host, index }: StoryRecord): boolean =>
    outages.some((outage) => outage.host === host && outage.index < index);
  for (const { operation, arrival, reply, takeover } of findOvertakenWrites(run, isAffected)) {
    const { host, time } = arrival;
    const stopped = findStoppedMessages(run, arrival, takeover.host, takeover.time);
    const lost = stopped.find((each) => is(each, "message-dropped", "message-held"));
    if (lost === undefined) continue;
    const change = toChange({ key: operation.key ?? "", value: writtenBy(operation) ?? null });
    return {
      clues: [
        ...faultClues(run, [host], time, time, Weight.ESSENTIAL).slice(0, 1),
        ...clueAt(arrival, Weight.ESSENTIAL),
        // This step shows that the leader was cut off, whatever the message carried.
        { record: lost, weight: Weight.IMPORTANT, protects: reply === undefined },
        ...clueAt(takeover, Weight.ESSENTIAL),
        ...clueAt(reply, Weight.IMPORTANT).map((clue) => ({ ...clue, protects: true })),
        ...clueAt(endOf(run, operation), Weight.ESSENTIAL),
      ],
      why: { kind: "write-held-back", host, successor: takeover.host, change },
      keys: [change.key],
    };
  }
  return undefined;
}
