/** Shows who had synced a write when it was acknowledged. The trace alone shows only when each node applied it. */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { copyAt, hasCopy, type CopyRecord } from "../../facts/copy-record.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { exchangeOf, describeUpload, findUpload, listSenders, nameWrite } from "../copies/record-write.ts";
import type { Exchange } from "../../facts/exchanges.ts";
import { is } from "../../facts/events.ts";
import type { Protection, SafeRun } from "./requests.ts";
import { changeClue, countSynced, findGain, outageClues, recordSafeWrite } from "./kept-write.ts";

/** Adds the copies of its acknowledged write to a story. If they are not all known, it says nothing about them. */
export async function addCopies(run: SafeRun, found: Protection): Promise<Trail> {
  const { acknowledged, keeper } = found;
  const promise = acknowledged && exchangeOf(run, acknowledged);
  if (acknowledged === undefined || promise === undefined) return found;
  const { node: host, reply } = promise;
  const end = found.clues.reduce((last, { record }) => (record.index > last.index ? record : last), promise.end);
  const recorded = await recordSafeWrite(run, acknowledged, { end, hosts: [host] });
  if (recorded === undefined) return addSharedCopy(run, found, acknowledged, promise);
  const { record: copies } = recorded;
  // The record does not say whether an overwritten copy had been synced, so the count could be too low.
  if (copies.nodes.some((node) => copyAt(copies, node, reply.event).copy === "replaced")) return found;

  const { holders, share } = countSynced(copies, reply.event);
  const params = { ...nameWrite(copies), host, holders: holders.join(", "), replyRecord: reply.index };
  const count = storyMessage(holders.length > 0 ? "copies-synced-by" : "copies-synced-by-none", params, { share });
  const isUploaded = findUpload(copies, reply.event) !== undefined;
  const acknowledges: Clue = {
    record: reply,
    observed: reply,
    weight: Weight.ESSENTIAL,
    message: storyMessage(isUploaded ? "copies-acknowledges-upload" : "copies-acknowledges", params, { share }),
  };
  const lacking = copies.nodes.filter((node) => !holders.includes(node));
  const clues = [...listSteps(run, found, copies, promise), ...outageClues(run, lacking, reply.time, reply.time)];
  const unmarked = clues.map((clue) => ({ ...clue, protects: false }));
  const facts = [describeUpload(copies, promise) ?? count];
  // An upload protects the write if another node has to take over, or if the node's own copy is lost.
  const loss = copies.changes.find((each) => each.host === host && each.lostBy !== undefined);
  const danger = keeper === undefined ? loss : reply;
  const [upload] = changeClue(run, copies, danger && findUpload(copies, danger.event));
  if (upload !== undefined && found.titles.some((title) => title === "kept-taken-over" || title === "kept-restarted"))
    return {
      ...found,
      copies,
      facts,
      clues: [...unmarked, acknowledges, { ...upload, protects: true }],
      why: storyMessage("copies-kept-by-upload", { ...found.why.params, successor: keeper ?? host }),
    };

  const hasKept = !copies.changes.some((each) => each.host === keeper && each.lostBy !== undefined);
  if (keeper !== undefined && holders.includes(keeper) && hasKept)
    return {
      ...found,
      copies,
      clues: [...unmarked, { ...acknowledges, protects: true }],
      why: storyMessage("copies-kept", found.why.params, { count }),
    };

  if (keeper !== undefined && holders.every((node) => node === host))
    facts.push(storyMessage("copies-synced-late", { successor: keeper }));
  const answer = found.read && exchangeOf(run, found.read);
  const isProtector = found.clues.some(({ record, protects }) => protects && record.host === answer?.node);
  if (answer !== undefined && isProtector && !copyAt(copies, answer.node, answer.reply.event).leads) {
    facts.push(...listSenders(run, answer));
    clues.push(...readIndexClue(run, answer, recorded.group));
  }
  return { ...found, copies, facts, clues: [...clues, acknowledges] };
}

/** Returns the story's own steps, the copies made before the acknowledgement, and later ones on the story's nodes. */
function listSteps(run: SafeRun, { clues }: Protection, copies: CopyRecord, { reply }: Exchange): Clue[] {
  const own = clues.map((clue) => {
    const { host, event, data } = clue.record;
    const change = copyAt(copies, host, event);
    // The trace calls it storing when a node applies a write, which it may have had in its log for a long time.
    const isApplied = data.kind === "key-stored" && data.value === copies.value && hasCopy(change);
    const [applied] = isApplied ? changeClue(run, copies, change) : [];
    return applied === undefined ? clue : { ...clue, message: applied.message, observed: clue.record };
  });
  const gains = copies.nodes.map((node) => {
    const last = Math.max(0, ...clues.filter(({ record }) => record.host === node).map(({ record }) => record.event));
    return findGain(copies, node, reply.event) ?? findGain(copies, node, last);
  });
  const losses = copies.changes.filter(({ lostBy }) => lostBy === "wipe" || lostBy === "crash");
  return [...own, ...[...gains, ...losses].flatMap((change) => changeClue(run, copies, change))];
}

/** Returns the step in which a replica, before it answers, has applied all that its leader had committed. */
function readIndexClue({ trace }: SafeRun, { node, arrival, reply }: Exchange, group: number | undefined): Clue[] {
  const decisions = trace.records.slice(arrival.index, reply.index).filter((each) => is(each, "decided"));
  const reached = decisions.findLast(
    ({ host, data }) => host === node && data.group === group && data.decision === "read-index",
  );
  return clueAt(reached, Weight.IMPORTANT);
}

/** On a shared disk, there is one copy for all nodes, and the trace says whether it was synced. */
function addSharedCopy(run: SafeRun, found: Protection, write: RecordedOperation, { node, reply }: Exchange): Trail {
  const lineage = run.lineageOf({ space: "register", key: write.key ?? "" });
  const stored = lineage.versionBy(write)?.record;
  if (!lineage.isShared || stored?.host !== node || stored.data.synced !== true || stored.index > reply.index)
    return found;
  const params = { ...lineage.place, host: node, value: stored.data.value };
  return {
    ...found,
    clues: [...found.clues, ...clueAt(stored, Weight.ESSENTIAL, storyMessage("synced-on-shared-disk", params))],
    facts: [storyMessage("copies-shared", params), ...(found.facts ?? [])],
  };
}
