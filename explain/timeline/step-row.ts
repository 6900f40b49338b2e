import type { TraceRecord } from "../../sim/trace.ts";
import type { StoryStep } from "../story/story.ts";

/**
 * Returns the record in whose row a step of the story stands. A story shows the change of a copy after all records of
 * the simulator's step. If a fault strikes several nodes at once, the last of those records is of another node.
 */
export function findRowOfStep({ record, event, hosts, wrong }: StoryStep, records: readonly TraceRecord[]): number {
  // The page opens at the record of the harm.
  if (wrong) return record;
  for (let index = record; index in records; index--) {
    const earlier = records[index] as TraceRecord;
    if (earlier.event !== event) break;
    if (hosts.includes(earlier.host)) return index;
  }
  return record;
}
