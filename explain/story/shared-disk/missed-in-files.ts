import type { Message } from "../../../host/text/message.ts";
import type { TraceKind } from "../../../runs/events.ts";
import type { IdAfter } from "../../../messages/english.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { is, isFromCache, recordsIn, type StoryRecord } from "../../facts/events.ts";
import type { StoredMiss } from "../trails/miss.ts";

/** The events in which a replica of a shared disk looks at the primary's files. */
const LOOKS: ReadonlySet<string> = new Set<TraceKind>(["manifest-read", "epoch-followed"]);

/** Explains a miss on a shared disk. The replica stores nothing, so what matters is which files it read, and when. */
export function fromFiles(
  { run, host, first, at, since }: StoredMiss,
  obstacles: Clue[],
  params: Message["params"],
): Trail {
  const past = recordsIn(run, 0, at.time);
  const own = past.filter((record) => record.host === host);
  const looked = own.findLast(({ data }) => LOOKS.has(data.kind));
  const misled = own.findLast((each) =>
    is(each, "table-missing") ? each.time >= since : isFromCache(each) && each.time >= first.time,
  );
  const began = past.findLast(({ data, index }) => data.kind === "epoch-began" && index < first.index);
  const followed = own.findLast(({ data }) => data.kind === "epoch-followed");
  const flushed = recordsIn(run, first.time, Infinity).find(
    (record) => record.host === first.host && Number(record.data.flushed) >= Number(first.data.sequence),
  );
  const asked = own.findLast((record) => fileIn(record) !== undefined);
  const checked = clueAt(
    asked,
    Weight.IMPORTANT,
    asked && storyMessage("checks-file", { host, file: fileIn(asked) ?? "" }),
  );
  const trail = (id: IdAfter<"story-">, ...clues: Clue[][]): Trail => ({
    clues: [...clues.flat(), ...clueAt(looked?.data.files === "" ? undefined : looked, Weight.HELPFUL), ...obstacles],
    why: storyMessage(id, { ...params, age: since - first.time, file: String(misled?.data.file ?? "") }),
  });
  if (misled?.data.kind === "table-missing") return trail("why-table-skipped", clueAt(misled, Weight.ESSENTIAL));
  const hasLooked = own.some(
    ({ data, time }) =>
      data.kind === "message-delivered" && run.machines.disks.includes(data.from) && time > first.time,
  );
  if (!hasLooked) return trail("why-not-looked", checked);
  if (began !== undefined && began.host !== host && Number(followed?.data.epoch ?? 1) < Number(began.data.epoch))
    return trail("why-old-epoch", clueAt(followed, Weight.ESSENTIAL), clueAt(began, Weight.ESSENTIAL));
  if (misled !== undefined) return trail("why-cached", clueAt(misled, Weight.ESSENTIAL));
  if ((asked?.time ?? 0) < first.time) return trail("why-not-looked", checked);
  // That a write is in no table yet explains nothing if the replica reads the log too.
  if (own.some((record) => fileIn(record)?.endsWith(".log") === true)) return trail("why-log-behind", checked);
  return trail(
    (flushed?.time ?? Infinity) > (asked?.time ?? 0) ? "why-only-in-log" : "why-older-files",
    checked,
    clueAt(flushed, Weight.IMPORTANT, storyMessage("in-table", { ...params, host: first.host })),
  );
}

/** Returns the manifest or log that an answer of the disk is about. */
function fileIn(record: StoryRecord): string | undefined {
  return is(record, "message-delivered") ? /MANIFEST\S*|\S*\.log/.exec(record.data.aboutFile ?? "")?.[0] : undefined;
}
