/** Finds the write that a failover would have lost, if the leader had acknowledged it without waiting for others. */
import type { Message } from "../../../host/text/message.ts";
import { copyAt, hasCopy, type CopyChange } from "../../facts/copy-record.ts";
import { linkName } from "../../facts/insides.ts";
import { clueAt, endOf, listOf, storyMessage, Weight } from "../clues.ts";
import { nameWrite } from "../copies/copy-facts.ts";
import { describeChange, promotionClue } from "../copies/copy-steps.ts";
import { exchangeOf } from "../copies/follow-copies.ts";
import type { RecordedWrite } from "../copies/record-write.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { replicaOf } from "../../facts/lineage.ts";
import { findCutOffLeader } from "./cut-off-leader.ts";
import type { Protection, SafeRun } from "./protection.ts";
import { findOvertakenWrites, type OvertakenWrite, type RequestFilter } from "./requests.ts";
import { changeClue, countSynced, findGain, outageClues, recordSafeWrite } from "./safe-copies.ts";

/** Each write whose copies are recorded costs a further run. */
const MAX_RECORDED = 3;

/** @param outages only leaders count that one of these struck before the client stopped waiting */
export async function heldBackWrite(run: SafeRun, outages: readonly StoryRecord[]): Promise<Protection | undefined> {
  if (outages.length === 0) return undefined;
  if (run.isCompiled) return findCutOffLeader(run, outages);
  const isStruck: RequestFilter = ({ host }, { returned }) =>
    outages.some((outage) => outage.host === host && outage.time <= (returned?.time ?? 0));
  let recorded = 0;
  for (const write of findOvertakenWrites(run, isStruck)) {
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
  const { record: copies } = recorded;
  const gains = copies.nodes.flatMap((node) => findGain(copies, node, takeover.event) ?? []);
  const holders = gains.map((gain) => gain.host);
  const own = gains.find((gain) => gain.host === host);
  const answered = Math.min(outcome.event, reply?.event ?? Infinity);
  // A leader that has not synced the write may have been waiting only for its own disk.
  if (own?.copy !== "synced" || own.event >= answered || holders.includes(successor)) return undefined;
  const absent = listAbsent(recorded, own);
  if (!absent.has(successor)) return undefined;
  const earlier = await countEarlierWrite(run, arrival, takeover);
  // A leader that was content with as few copies before did not wait for more. It only failed before it could answer.
  if (earlier !== undefined && earlier.synced <= holders.length) return undefined;

  const write = nameWrite(copies);
  const waits = storyMessage(
    "copies-client-waits",
    { client: outcome.host },
    { event: describeChange(copies, own, "has") },
  );
  // The takeover's own text names the end of the new log, where another entry may have the index of this write.
  const without = storyMessage("without", write, { event: storyMessage("copies-takes-over", { host: successor }) });
  const counts = { holders: holders.join(", "), copies: holders.length, nodes: copies.nodes.length };
  const params = { ...write, ...counts, host, successor, operation: operation.index };
  return {
    titles: ["write-held-back"],
    clues: [
      ...outageClues(run, [...absent.keys()], own.time, own.time),
      ...outageClues(run, [host], own.time, takeover.time),
      ...clueAt(arrival, Weight.ESSENTIAL),
      ...changeClue(run, copies, own).map((clue) => ({ ...clue, message: waits, protects: true })),
      ...gains.filter((gain) => gain !== own).flatMap((gain) => changeClue(run, copies, gain)),
      ...clueAt(reply, Weight.IMPORTANT).filter(({ record }) => record.index < outcome.index),
      ...clueAt(outcome, Weight.ESSENTIAL),
      ...promotionClue(run, takeover),
      { record: takeover, observed: takeover, message: without, weight: Weight.ESSENTIAL },
    ],
    why: storyMessage("copies-unacknowledged", params, { absent: listOf([...absent.values()]) }),
    facts: earlier?.facts ?? [],
    keys: [copies.key],
    copies,
  };
}

/** Describes each node that is down, or cut off from the leader, when the leader syncs its copy. */
function listAbsent({ record, cuts }: RecordedWrite, synced: CopyChange): Map<string, Message> {
  const cut = cuts.findLast(({ rank }) => rank < synced.record)?.value ?? [];
  const absent = new Map<string, Message>();
  for (const host of record.nodes) {
    const { isDown } = copyAt(record, host, synced.event);
    if (!isDown && !cut.includes(linkName(synced.host, host))) continue;
    const state = storyMessage(isDown ? "copies-down" : "copies-cut-off");
    absent.set(host, storyMessage("copies-holder", { host }, { state }));
  }
  return absent;
}

/** Counts the copies of the last write that the leader did acknowledge, which shows what it was waiting for. */
async function countEarlierWrite(run: SafeRun, { host, time }: StoryRecord, takeover: StoryRecord) {
  const { host: successor, group } = replicaOf(takeover);
  const write = run.operations
    .filter(({ op, node, completed }) => op === "write" && node === host && completed <= time)
    .findLast((each) => each.outcome === "ok" && exchangeOf(run, each)?.arrival.data.aboutGroup === group);
  const reply = write && exchangeOf(run, write)?.reply;
  if (write === undefined || reply === undefined) return undefined;
  const recorded = await recordSafeWrite(run, write, { end: takeover, hosts: [host, successor] });
  if (recorded === undefined) return undefined;
  const { holders, share } = countSynced(recorded.record, reply.event);
  const params = { host, successor, holders: holders.join(", "), operation: write.index, replyRecord: reply.index };
  const isKept = hasCopy(copyAt(recorded.record, successor, takeover.event));
  return { synced: holders.length, facts: isKept ? [storyMessage("copies-earlier-write", params, { share })] : [] };
}
