import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { replacesDisk } from "../../facts/outages.ts";
import { lossesAt } from "../lost-files.ts";
import type { ToldRun } from "../told-run.ts";
import type { StoredBytes } from "./track-bytes.ts";

/** The event that destroyed some bytes. "call" is a write, truncation, removal or rename by the program itself. */
export interface Destruction {
  readonly by: "lost-bytes" | "lost-name" | "lost-write" | "lost-disk" | "call";
  readonly record: StoryRecord;
}

/** Returns undefined if the bytes still exist, or if no record says what has changed them. */
export function findDestruction(run: Pick<ToldRun, "trace">, stored: StoredBytes): Destruction | undefined {
  const noticed = run.trace.records[stored.destroyed ?? -1];
  if (noticed === undefined) return undefined;
  // The journal compares all disks at once, and inodes of different nodes have the same numbers.
  if (noticed.host !== stored.file.host) return findLostWrite(run, stored);
  if (!is(noticed, "disk-crashed", "disk-wiped", "host-started")) return { by: "call", record: noticed };
  const replaced = recordsIn(run, noticed.time, noticed.time).find(
    (each) => each.host === noticed.host && replacesDisk(each),
  );
  if (replaced !== undefined) return { by: "lost-disk", record: replaced };
  const losses = lossesAt(run, noticed).filter(({ data }) => data.inode === stored.file.inode);
  const name = losses.find((loss) => is(loss, "disk-lost-name"));
  if (name !== undefined) return { by: "lost-name", record: name };
  const bytes = losses.find((loss) => is(loss, "disk-lost-bytes"));
  return findLostWrite(run, stored) ?? (bytes && { by: "lost-bytes", record: bytes });
}

/** The page cache hides a write that the disk did not get, so its loss shows only after a crash. */
function findLostWrite({ trace }: Pick<ToldRun, "trace">, stored: StoredBytes): Destruction | undefined {
  const { file, position, bytes } = stored;
  const own = trace.records.slice(stored.written, stored.destroyed).filter(({ host }) => host === file.host);
  const lost = own
    .filter((record) => is(record, "write-lost"))
    .findLast(
      ({ data }) =>
        data.inode === file.inode && data.position < position + bytes.length && position < data.position + data.length,
    );
  if (lost === undefined) return undefined;
  const sync = own.find((each) => each.event === lost.event && each.index > lost.index && is(each, "sync-failed"));
  return { by: "lost-write", record: sync ?? lost };
}
