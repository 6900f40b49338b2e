import { signal } from "@preact/signals";
import type { Recording } from "../../../explain/recording/run-outcome.ts";
import type { SequenceSource } from "../../../explain/timeline/sequence.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Language } from "../../../messages/render.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { RunView } from "../../../report-ui/run/run-view.ts";
import { TimelineView } from "../../../report-ui/timeline/timeline-view.ts";

/** Records a run as the page's worker does. */
export async function record(scenario: string, topology: string, seed: number): Promise<Recording> {
  const { recording } = await carryOut(
    { subject: { scenario, topology, seed }, wanted: "recording" },
    { drain: new NodeDrain(), now: () => 0, build: "0", onProgress: () => undefined },
  );
  return recording as Recording;
}

export function openTimeline(source: SequenceSource, language: Language = "en"): TimelineView {
  return new TimelineView(new RunView(source, signal(language)));
}
