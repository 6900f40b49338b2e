/** Says from the records of its steps whether a story shows a hazard. It reads no sentence. */
import type { Story } from "../../../explain/story/story.ts";
import type { HazardId } from "../../../scenarios/hazards/all.ts";
import type { TraceRecord } from "../../../sim/trace.ts";

type Data = TraceRecord["data"];

const replacesTable = ({ kind, removed }: Data): boolean => kind === "version-installed" && removed !== "";

const SHOWN_BY: Readonly<Record<HazardId, (steps: readonly Data[], story: Story) => boolean>> = {
  compaction: (steps) => steps.some((data) => data.kind === "compaction-started" || replacesTable(data)),
  manifest: (steps) =>
    steps.some(
      ({ kind, path }) => kind === "manifest-created" || (kind.startsWith("stale-") && /MANIFEST/.test(path)),
    ) ||
    (steps.some(replacesTable) && steps.some(({ kind }) => kind === "full-sync-installed")),
  lag: (_, { harm, why }) => harm?.harm === "stale-reads" || why.kind === "read-held-back",
  partition: (steps) => steps.some(({ kind, fault }) => kind === "fault-began" && fault === "partition"),
  crash: (steps) => steps.some(({ kind }) => kind === "host-lost-power"),
  "disk-lost": (steps) => steps.some(({ kind, fault }) => kind === "host-wiped" || fault === "wipe"),
};

export function showsHazard(story: Story, records: readonly TraceRecord[], hazard: HazardId): boolean {
  return SHOWN_BY[hazard](
    story.steps.map(({ record }) => records[record].data),
    story,
  );
}
