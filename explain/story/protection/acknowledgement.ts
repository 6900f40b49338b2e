/**
 * Adds to the story of a safe run which nodes had synced a write when it was acknowledged, such as two of three. This needs samples of the
 * nodes' logs, because the trace shows only when each node applied the write.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { copyAt, hasCopy, type CopyChange, type CopyRecord } from "../../facts/copy-record.ts";
import type { Exchange } from "../../facts/exchanges.ts";
import { withoutServices } from "../../facts/traffic.ts";
import { clueAt, stepAt, toChange, Weight, type Clue } from "../clues.ts";
import { exchangeOf, findUpload, hasUnknownCopies, recordWrite, type CopyScope } from "../copies/record-write.ts";
import { describeChange } from "../missed/sampled-steps.ts";
import type { Acknowledged } from "./facts.ts";
import { outageClues } from "./kept-write.ts";
import type { Protection, SafeRun } from "./requests.ts";

/** A record may repeat the run from its start. Beyond this many events, a run without harm is not worth that wait. */
const MAX_EVENTS = 200_000;

/** Adds the copies of its acknowledged write to a story. If they are not all known, it says nothing about them. */
export async function addCopies(run: SafeRun, found: Protection): Promise<Protection> {
  const { acknowledged } = found;
  const promise = acknowledged && exchangeOf(run, acknowledged);
  if (acknowledged === undefined || promise === undefined) return found;
  const { node: host, reply } = promise;
  const end = found.clues.reduce((last, { record }) => (record.index > last.index ? record : last), promise.end);
  const copies = (await recordSafeWrite(run, acknowledged, { end, hosts: [host] }))?.record;
  if (copies === undefined) return { ...found, clues: [...found.clues, ...sharedCopyClue(run, acknowledged, promise)] };
  // The record does not say whether an overwritten copy had been synced, so the count could be too low.
  if (copies.nodes.some((node) => copyAt(copies, node, reply.event).copy === "replaced")) return found;
  const fact = countCopies(copies, promise);
  const lacking = copies.nodes.filter((node) => !fact.holders.includes(node));
  const clues = [...listSteps(run, found, copies, promise), ...outageClues(run, lacking, reply.time, reply.time)];
  return creditCopy(run, { ...found, copies, clues }, { ...stepAt(reply, Weight.ESSENTIAL, fact), fact });
}

/** If a write has outlived a fault of its node, this moves the protection to the copy that did so. */
function creditCopy(
  run: SafeRun,
  found: Protection & { readonly copies: CopyRecord },
  acknowledges: Clue & { readonly fact: Acknowledged },
): Protection {
  const [{ why, copies }, { fact: promise, record: reply }] = [found, acknowledges];
  const told = { ...found, clues: [...found.clues, acknowledges] };
  if (why.kind !== "kept" || !["taken-over", "restarted", "replayed"].includes(why.how)) return told;
  const unmarked = found.clues.map((clue) => ({ ...clue, protects: false }));
  const lossOn = (node: string) => copies.changes.find(({ host, lostBy }) => host === node && lostBy !== undefined);
  // An upload protects the write if another node has to take over, or if the node's own copy is lost.
  const danger = why.how === "taken-over" ? reply : lossOn(promise.host);
  const [upload] = changeClue(run, copies, danger && findUpload(copies, danger.event));
  if (upload !== undefined)
    return {
      ...found,
      clues: [...unmarked, acknowledges, { ...upload, protects: true }],
      why: { ...why, isUploaded: true },
    };
  if (why.how !== "taken-over") return told;
  const { successor } = why;
  if (promise.holders.includes(successor) && lossOn(successor) === undefined)
    return { ...found, clues: [...unmarked, { ...acknowledges, protects: true }], why: { ...why, promise } };
  const isAlone = promise.holders.every((node) => node === promise.host);
  return isAlone ? { ...told, facts: [{ kind: "synced-late", successor }] } : told;
}

/** Returns the story's own steps, the copies made before the acknowledgement, and later ones on the story's nodes. */
function listSteps(run: SafeRun, { clues }: Protection, copies: CopyRecord, { reply }: Exchange): Clue[] {
  const own = clues.map((clue) => {
    const { host, event, data } = clue.record;
    const change = copyAt(copies, host, event);
    // The trace calls it storing when a node applies a write, which it may have had in its log for a long time.
    const isApplied = data.kind === "key-stored" && data.value === copies.value && hasCopy(change);
    const [applied] = isApplied ? changeClue(run, copies, change) : [];
    return applied === undefined ? clue : { ...clue, fact: applied.fact, observed: clue.record };
  });
  const gains = copies.nodes.map((node) => {
    const last = Math.max(0, ...clues.filter(({ record }) => record.host === node).map(({ record }) => record.event));
    return findGain(copies, node, reply.event) ?? findGain(copies, node, last);
  });
  const losses = copies.changes.filter(({ lostBy }) => lostBy === "wipe" || lostBy === "crash");
  return [...own, ...[...gains, ...losses].flatMap((change) => changeClue(run, copies, change))];
}

/** On a shared disk, there is one copy for all nodes, and the trace says whether it was synced. */
function sharedCopyClue(run: SafeRun, write: RecordedOperation, { node: host, reply }: Exchange): Clue[] {
  const lineage = run.lineageOf({ space: "register", key: write.key ?? "" });
  const { record: stored, value = "" } = lineage.versionBy(write) ?? {};
  if (!lineage.isShared || stored?.host !== host || stored.data.synced !== true || stored.index > reply.index)
    return [];
  return clueAt(stored, Weight.ESSENTIAL, { kind: "synced-on-shared-disk", host, key: lineage.place.key, value });
}

/** Records the copies of a write; undefined if they are not all known, or if the nodes share a single copy. */
export async function recordSafeWrite(run: SafeRun, write: RecordedOperation, scope: CopyScope) {
  if (scope.end.event > MAX_EVENTS || hasUnknownCopies(run, write)) return undefined;
  if (run.lineageOf({ space: "register", key: write.key ?? "" }).isShared) return undefined;
  const recorded = await recordWrite(run, write, scope);
  return typeof recorded === "object" ? recorded : undefined;
}

export function countCopies(copies: CopyRecord, { node: host, reply }: Exchange): Acknowledged {
  const nodes = withoutServices(copies.nodes);
  const holders = nodes.filter((node) => copyAt(copies, node, reply.event).copy === "synced");
  const isUploaded = findUpload(copies, reply.event) !== undefined;
  return { kind: "acknowledged", host, change: toChange(copies), holders, nodes: nodes.length, isUploaded };
}

/** Finds the change in which a node first synced the write by an event, or else first stored it. */
export function findGain({ changes }: CopyRecord, host: string, until: number): CopyChange | undefined {
  const own = changes.filter((each) => each.host === host && each.event <= until);
  return own.find(({ copy }) => copy === "synced") ?? own.find(hasCopy);
}

/** Returns the step in which a node gets, applies or loses its copy. */
export function changeClue(run: SafeRun, record: CopyRecord, change: CopyChange | undefined): Clue[] {
  const at = change && run.trace.records[change.record];
  if (change === undefined || at === undefined) return [];
  const { host, lostBy } = change;
  const fact = describeChange(record, change);
  const clue = { record: at, fact, observed: change, weight: Weight.ESSENTIAL };
  // A clue with a host goes to the end of its event. A gain must stay ahead of an acknowledgement in the same event.
  return [lostBy === undefined && at.host === host ? clue : { ...clue, host }];
}
