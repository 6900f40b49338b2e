import { describeValue } from "../../../checkers/support/describe-value.ts";
import { traceOfClient } from "../../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Telling } from "../../../runs/scenario.ts";
import { namesFile } from "../../../scenarios/shared-disk/names-file.ts";
import { checkedMessage } from "../../../messages/english.ts";
import type { StoryRecord } from "../../facts/events.ts";

/**
 * Explains that another node destroyed a write: it had opened the same database for writing, and deleted the log that
 * held the write, or installed a manifest without it.
 *
 * @param records a full trace
 * @param lost the write
 * @returns undefined when the write was lost otherwise
 */
export function explainForeignWriter(
  records: readonly StoryRecord[],
  lost: RecordedOperation | undefined,
): Telling | undefined {
  if (lost?.node === undefined) return undefined;
  const { node, completed } = lost;
  const begun = records.findLast(
    ({ host, time, data }) =>
      host === node && time <= completed && (data.kind === "wal-created" || data.kind === "version-installed"),
  );
  if (begun === undefined) return undefined;
  const clientRecords = traceOfClient(lost, records);
  const file = `${String(begun.data.log).padStart(6, "0")}.log`;
  const params = { host: node, value: describeValue(lost.value), key: lost.key ?? "", file };
  const after = records.slice(begun.index + 1);
  // Ignore deletions on a node's own disk: every node has files with such names there.
  const unlinked = after.filter(({ data }) => data.kind === "file-unlinked" && namesFile(data.path, file));
  const deleted = after.find(
    ({ host, index, data }) =>
      host !== node &&
      data.kind === "file-deleted" &&
      data.file === file &&
      unlinked.findLast((before) => before.index < index)?.host !== host,
  );
  if (deleted !== undefined) {
    const [recovery, replayed] = ["recovery-started", "recovery-log-replayed"].map((kind) =>
      records.findLast(({ host, index, data }) => host === deleted.host && index < deleted.index && data.kind === kind),
    );
    const broken = after.find(({ host, data }) => host === node && data.kind === "database-failed");
    return {
      claim: "SD-11",
      context: [begun, recovery, replayed, ...clientRecords, deleted, broken].flatMap((record) => record ?? []),
      message: checkedMessage("explain-foreign-deletion", { ...params, other: deleted.host }),
    };
  }
  const recovered = after.find(({ host, data }) => host === node && data.kind === "recovery-started");
  if (recovered === undefined) return undefined;
  const makers = records.filter(
    ({ data }) => data.kind === "manifest-created" && data.manifest === recovered.data.manifest,
  );
  const [made] = makers;
  // The node may have made this manifest itself: on separate disks, manifests can have equal numbers.
  if (made === undefined || makers.some(({ host }) => host === node)) return undefined;
  const manifest = String(made.data.manifest);
  return {
    claim: "SD-11",
    context: [begun, made, ...clientRecords, recovered],
    message: checkedMessage("explain-foreign-manifest", { ...params, other: made.host, manifest }),
  };
}
