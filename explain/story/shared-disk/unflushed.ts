import { traceOfCall } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Finding, Telling } from "../../../runs/scenario.ts";
import { checkedMessage, type MessageId } from "../../../messages/english.ts";
import { isFromCache, type StoryRecord } from "../../facts/events.ts";

/**
 * Explains why a replica's read missed an acknowledged write that no table held. Either the replica does not read the
 * log. Or it does, but its machine had cached an older log, the primary's machine had not written the log back, or the
 * log did not show yet that the write is durable.
 *
 * @param record the record in which the replica reported the read
 * @param records a full trace
 */
export function explainUnflushed(
  finding: Finding,
  record: StoryRecord,
  records: readonly StoryRecord[],
  read: RecordedOperation | undefined,
  missed: RecordedOperation | undefined,
): Telling | undefined {
  const held = record.data.version;
  if (typeof held !== "number" || read === undefined || missed?.position === undefined) return undefined;
  const { position } = missed;
  const installed = records.filter(({ data }) => data.kind === "version-installed");
  const served = installed.findLast(({ data }) => data.version === held);
  const asked = traceOfCall(missed, records);
  const began = records.findLast(
    ({ host, time, data }) =>
      host === record.host && time <= record.time && data.kind === "get-began" && data.key === record.data.key,
  );
  const context = [served, asked, began].flatMap((each) => each ?? []);
  const params = { ...finding.message.params, position, serveRecord: record.index, callRecord: asked?.index ?? -1 };
  // Only a replica that reads the log reports a position.
  if (read.position === undefined) {
    const later = installed.find(({ time, data }) => time > record.time && Number(data.flushed) >= position);
    const files = { ...params, held, flushed: served?.data.flushed ?? 0 };
    const message =
      later === undefined
        ? checkedMessage("explain-unflushed-read", files)
        : checkedMessage("explain-flushed-later", { ...files, wait: later.time - record.time });
    return { message, context };
  }
  const remembered = records
    .filter(isFromCache)
    .filter(({ host, time }) => host === record.host && time >= (began?.time ?? 0) && time <= record.time);
  const log = remembered.findLast(({ data }) => String(data.path).endsWith(".log")) ?? remembered.at(-1);
  if (log !== undefined) {
    const file = String(log.data.path);
    const message = checkedMessage("explain-cached-log", { ...params, file, old: Number(log.data.age) });
    return { claim: "SD-9", message, context: [...context, log] };
  }
  const synced = records.find(
    ({ time, data }) =>
      time >= missed.invoked && time <= record.time && data.kind === "file-synced" && data.path.endsWith(".log"),
  );
  const telling = (id: MessageId): Telling => ({ message: { id, params }, context });
  if (synced === undefined) return { ...telling("explain-unwritten-log"), claim: "SD-9" };
  return { ...telling("explain-unproven-log"), claim: "SD-7", context: [...context, synced] };
}
