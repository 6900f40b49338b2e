/** Makes the steps of a story that say what files lost in a power loss, such as the unsynced end of a log. */
import type { InjectionReport } from "../../../runs/faults/fault-report.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";
import { eventAt, Weight, type Clue } from "../clues.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isSync } from "../../facts/file-calls.ts";
import { replacesDisk } from "../../facts/outages.ts";
import type { ToldRun } from "../told-run.ts";
import type { Fact } from "../fact.ts";
import type { Unsynced } from "./facts.ts";
import { showPath } from "./stored-change.ts";

const MAX_DISKS = 3;
const MAX_LOSSES = 5;

/** Returns what the files of a machine lost at the time of a record, the gravest kind of loss first. */
export function lossesAt(run: Pick<ToldRun, "trace">, { host, time }: StoryRecord): StoryRecord[] {
  const own = recordsIn(run, time, time).filter((record) => record.host === host);
  return FILE_LOSSES.flatMap((kind) => own.filter((record) => is(record, kind)));
}

/**
 * Says what files lost in the power losses that a finding needs, in one step for each disk. A machine that
 * was still down at the marked step has not read its files again, so what they lost cannot matter. Nor can the
 * losses of a disk whose whole content is replaced.
 *
 * @param isRelevant selects the losses that may be named
 */
export function lostFileClues(
  run: ToldRun,
  injections: readonly InjectionReport[],
  at: StoryRecord | undefined,
  isRelevant: (loss: StoryRecord) => boolean,
): Clue[] {
  const past = recordsIn(run, 0, at?.time ?? 0);
  const starts = past.filter((record) => is(record, "host-started", "disk-server-restarted"));
  const replaced = past.filter(replacesDisk);
  const crashes = past
    .filter((crash) => is(crash, "disk-crashed"))
    .filter(({ host, time }) =>
      injections.some(({ hosts, from, to }) => hosts.includes(host) && from <= time && time <= to),
    )
    .filter((crash) => starts.some(({ host, index }) => host === crash.host && index > crash.index))
    .filter((crash) => !replaced.some(({ host, time }) => host === crash.host && time === crash.time))
    .map((crash) => lossesAt(run, crash).filter(isRelevant))
    .filter((losses) => losses.length > 0);
  return crashes
    .toReversed()
    .slice(0, MAX_DISKS)
    .map((losses) => {
      const record = losses[0] as StoryRecord;
      const listed = losses.slice(0, MAX_LOSSES);
      const count = lossesAt(run, record).length - listed.length;
      return { record, weight: Weight.ESSENTIAL, fact: tellLosses(run, record.host, listed, count) };
    });
}

/** Whether a damaged file held the key of a write: unsynced, or in what was synced since that write began. */
export function hasHeldKey(run: ToldRun, loss: StoryRecord, { key = "", invoked }: RecordedOperation): boolean {
  return recordsIn(run, invoked, loss.time)
    .filter(({ host, data }) => host === loss.host && data.inode === loss.data.inode)
    .map((record) => run.contentOf(record))
    .some((content) => (content?.unsyncedKeys ?? content?.keys)?.includes(key) === true);
}

/**
 * Explains the loss of a change that the only node has kept in files whose calls are not traced, such as a log of the
 * building blocks. It needs no experiment, because no sync has covered the key since the request.
 */
export function explainNoSync(run: ToldRun, change: RecordedOperation, at: StoryRecord): Unsynced | undefined {
  const { invoked, completed, outcome, key = change.f } = change;
  if (run.machines.nodes.length > 1 || outcome !== "ok") return undefined;
  const since = recordsIn(run, invoked, at.time);
  const crash = since.find((record) => is(record, "disk-crashed"));
  const loss = crash && lossesAt(run, crash).find((each) => hasHeldKey(run, each, change));
  if (loss === undefined || loss.time < completed) return undefined;
  // The sync of a new file's header covers no change.
  const mayCover = (record: StoryRecord): boolean =>
    is(record, "sync-failed", "sync-lied", "sync-interrupted") ||
    (isSync(record) && (record.time > completed || run.contentOf(record)?.keys?.includes(key) === true));
  if (since.some((record) => record.index < loss.index && mayCover(record))) return undefined;
  return {
    kind: "unsynced",
    host: loss.host,
    key,
    call: "write",
    path: showPath(run, loss.data.path),
    folder: undefined,
    sync: { how: "none" },
    reliance: { how: "acknowledged" },
    torn: undefined,
    isWrittenBehind: false,
  };
}

/** @param more how many further losses the crash had */
export function tellLosses({ mountPoint }: ToldRun, host: string, listed: readonly StoryRecord[], more = 0): Fact {
  const evidence = listed.map(({ index }) => index);
  return { kind: "files-lost", host, losses: listed.map((loss) => eventAt(loss)), more, mountPoint, evidence };
}
