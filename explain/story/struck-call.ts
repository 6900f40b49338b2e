/** Names the call and the file that a fault of a disk has struck. */
import type { Message } from "../../host/text/message.ts";
import { checkedMessage } from "../../messages/english.ts";
import { printable } from "../../messages/printable.ts";
import type { FaultKind } from "../../topologies/fault-model.ts";
import { is, type StoryRecord } from "../facts/events.ts";
import { pathOnMount } from "../wording/mounted-path.ts";
import type { ToldRun } from "./told-run.ts";

/** Whether a record shows what a fault of this kind does to a call. */
export function isStruckCall(record: StoryRecord, fault: FaultKind): boolean {
  if (fault === "short-transfer") return is(record, "transfer-short");
  if (fault === "sync-failure") return is(record, "sync-failed");
  return fault === "disk-error" && record.data.injected === true;
}

export function describeStruckCall({ mountPoint }: Pick<ToldRun, "mountPoint">, record: StoryRecord): Message {
  const path = printable(pathOnMount(String(record.data.path), mountPoint));
  if (is(record, "transfer-short")) {
    const { call, moved, asked } = record.data;
    return checkedMessage("event-call-cut-short", { call, path, moved, asked });
  }
  const call = is(record, "sync-failed") ? "fsync" : record.data.kind.slice(0, -"-failed".length);
  return checkedMessage("event-call-struck", { call, path, code: String(record.data.code) });
}
