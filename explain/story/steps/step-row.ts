import { partitionPoint } from "../../../host/partition-point.ts";
import { isEvent } from "../../../runs/events.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import type { StoryStep } from "../story.ts";

/**
 * Returns the index of the trace record in whose timeline row a story step is shown. A story places the change of a copy after all records
 * of its simulator step, but if a fault hits several nodes at once, the last of these records belongs to another node.
 */
export function findRowOfStep(
  { record, event, hosts, wrong, evidence }: StoryStep,
  records: readonly TraceRecord[],
): number {
  // The page opens at the record of the harm.
  if (wrong) return record;
  const own = records.slice(
    partitionPoint(records, (each) => each.event < (event ?? Infinity)),
    record + 1,
  );
  // What the node does from its first message or report on, as to confirm its copy, no longer shows the change.
  const [proof = record] = evidence?.length === 1 ? evidence : [];
  const sent =
    own.find(({ index, data }) => index > proof && isEvent(data, "message-sent", "state-reported"))?.index ?? Infinity;
  return (
    own.findLast((each) => each.event === event && each.index < sent && hosts.includes(each.host))?.index ?? record
  );
}
