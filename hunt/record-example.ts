/** Records the run that the page of a hunt without findings shows. The command line does that on a worker thread. */
import { recordRun } from "../explain/recording/record-run.ts";
import type { RunOutcome } from "../explain/recording/run-outcome.ts";
import { savedRunText } from "../explain/recording/saved-run.ts";
import { build } from "../files/build.ts";
import { packForPage } from "../files/pack-for-page.js";
import { callLocatorOf } from "../loading/user-frames.ts";
import { overviewOf, type ShownRun } from "../report/hunt/shown-run.ts";
import type { Plan } from "../runs/plans/plan.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { thisThread } from "./plan-runner.ts";

/** A longer trace would not fit into a page, so no time is spent on packing it. */
const MAX_RECORDS = 200_000;

/** What a page keeps of a recorded run. It can be sent between threads. */
export interface PageRun extends Pick<ShownRun, "overview"> {
  readonly fingerprint: string;
  /** Undefined if the trace is too long. */
  readonly packed: string | undefined;
}

/** Resolves with undefined if the user has interrupted the recording. */
export type ExampleRecorder = (plan: Plan) => Promise<PageRun | undefined>;

export async function recordExample(design: Topology, plan: Plan): Promise<PageRun> {
  const { outcome } = await recordRun(plan, "recording", {
    design,
    drain: thisThread.drain,
    build,
    now: () => performance.now(),
    onProgress: () => undefined,
    locateCall: callLocatorOf(plan.topology),
    // An example is no finding, so the hunt spends no further runs on its story.
    reruns: { searchEvents: 0 },
  });
  return toPageRun(outcome);
}

export function toPageRun(outcome: RunOutcome): PageRun {
  const { fingerprint, recording } = outcome;
  const fits = recording !== undefined && recording.records.length <= MAX_RECORDS;
  const packed = fits ? packForPage(savedRunText({ outcome, stories: [] })) : undefined;
  return { fingerprint, overview: overviewOf(outcome), packed };
}
