/** Lets the verifier work on after the end of a run. The trace, the history, the counters and the fingerprint end before. */
import type { Duration } from "../../host/time.ts";
import { DeadlockFailure, EventLimitFailure } from "../../sim/failure.ts";
import type { NodeCrash } from "../../sim/machine.ts";
import { VERIFIER } from "../plans/machine-names.ts";
import { clientFailure, runFailure, type RunFailure, type SimulatePlanOptions } from "../simulate-plan.ts";
import type { World } from "../world.ts";
import type { VerifierTask } from "./verification.ts";

/** A design may never let a task end. The task gets as many events as the run had, and at least this many. */
const MIN_EVENTS = 200_000;
/** By this factor a task may take longer than expected, and the design may be busier than it was in the run. */
const MARGIN = 2;

/** How a task of the verifier has ended. */
interface TaskEnd {
  /** False if the task has thrown, has used up its events, or waits for something that can no longer happen. */
  readonly isComplete: boolean;
  /** An error that would have failed the run before its end, such as one that the design's client has thrown. */
  readonly failure: RunFailure | undefined;
}

/**
 * Continues the simulation until a task of the verifier has ended, in whichever way.
 *
 * @param duration how long the task may have to wait. A busy design gets further events to fill that time
 */
export async function runAfterEnd(
  { simulation, cluster, resumeVerifier }: World,
  { drain, onEvent, onEnd }: SimulatePlanOptions,
  task: VerifierTask,
  duration: Duration = 0,
): Promise<TaskEnd> {
  const { kernel } = simulation;
  kernel.endRecording();
  let isComplete = false;
  const thrown: Omit<NodeCrash, "incarnation">[] = [];
  resumeVerifier(task).then(
    () => (isComplete = true),
    (error: unknown) => thrown.push({ host: VERIFIER, task: "main", error, time: kernel.now, event: kernel.event }),
  );
  const { event: events, now } = kernel;
  const defaultLimit = events + Math.max(events, MIN_EVENTS);
  const maxEvents = Math.max(defaultLimit, events + Math.ceil((MARGIN * events * duration) / now));
  const until = (): boolean => {
    // The design's code runs again, so a watchdog must follow it again.
    onEvent?.(kernel.event);
    cluster.stepped(kernel.current);
    return isComplete || thrown.length > 0 || (kernel.event >= defaultLimit && kernel.now >= now + MARGIN * duration);
  };
  const result = await simulation.run({ drain, until, maxEvents });
  onEnd?.([]);
  const wasWaiting = result.failure instanceof EventLimitFailure || result.failure instanceof DeadlockFailure;
  const crash = clientFailure([...thrown, ...result.crashes], cluster);
  return { isComplete, failure: crash ?? (wasWaiting ? undefined : runFailure(result)) };
}
