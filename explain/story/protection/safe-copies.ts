/** What the stories of safe runs take from the record of copies. */
import type { Message } from "../../../host/text/message.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { copyAt, hasCopy, type CopyChange, type CopyRecord } from "../../facts/copy-record.ts";
import { isOutage } from "../../facts/outages.ts";
import { faultClues, storyMessage, Weight, type Clue } from "../clues.ts";
import { describeChange } from "../copies/copy-steps.ts";
import { hasUnknownCopies, recordWrite, type CopyScope, type RecordedWrite } from "../copies/record-write.ts";
import { withoutServices } from "../../wording/message-name.ts";
import type { SafeRun } from "./protection.ts";

/** A record may repeat the run from its start. Beyond this many events, a run without harm is not worth that wait. */
const MAX_EVENTS = 200_000;

/** Records the copies of a write; undefined if they are not all known, or if the nodes share a single copy. */
export async function recordSafeWrite(
  run: SafeRun,
  write: RecordedOperation,
  scope: CopyScope,
): Promise<RecordedWrite | undefined> {
  if (scope.end.event > MAX_EVENTS || hasUnknownCopies(run, write)) return undefined;
  if (run.lineageOf({ space: "register", key: write.key ?? "" }).isShared) return undefined;
  const recorded = await recordWrite(run, write, scope);
  return typeof recorded === "object" ? recorded : undefined;
}

/** Returns the nodes that have synced the write after an event, and says which share of all nodes they are. */
export function countSynced(record: CopyRecord, event: number): { holders: string[]; share: Message } {
  const nodes = withoutServices(record.nodes);
  const holders = nodes.filter((node) => copyAt(record, node, event).copy === "synced");
  const counts = { synced: holders.length, nodes: nodes.length };
  if (2 * counts.synced <= counts.nodes) return { holders, share: storyMessage("copies-share", counts) };
  return { holders, share: storyMessage(counts.nodes === 1 ? "copies-share-single" : "copies-share-majority", counts) };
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
  const message = describeChange(record, change, lostBy === undefined ? "has" : `lost-${lostBy}`);
  const clue = { record: at, message, observed: change, weight: Weight.ESSENTIAL };
  // A clue with a host goes to the end of its event. A gain must stay ahead of an acknowledgement in the same event.
  return [lostBy === undefined && at.host === host ? clue : { ...clue, host }];
}

/** Returns the crashes and partitions that are in effect on some nodes between two times. */
export function outageClues(run: SafeRun, nodes: readonly string[], from: number, to: number): Clue[] {
  return faultClues(run, nodes, from, to, Weight.IMPORTANT).filter(({ record }) => isOutage(record));
}
