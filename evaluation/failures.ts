import { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import type { Fault } from "../runs/faults/fault.ts";
import type { Plan } from "../runs/plan.ts";
import type { FailureKind, System } from "./system.ts";
import { planOf, quantileOf, sumOf, type Procedure, type RunOutcome, type SeedValues, type Trial } from "./trial.ts";

/** Writes per second before and long after the failure. Clients repeat each of them many times if nobody answers. */
const QUIET = 5;
/** Writes per second soon after the failure: enough to tell an automatic failover of half a second from one of a second. */
const WATCHED = 20;
/** How long the system's own rate lasts before the failure, so that some writes are under way. */
const BUSY: Duration = 300 * MILLISECOND;

/**
 * The failure strikes at a different moment in each seed, between 5 and 15 s after the start: whoever has to notice it does
 * so at regular times, such as a supervisor that renews a lease every ten seconds.
 */
const FIRST: Duration = 5 * SECOND;
const SPREAD: Duration = 10 * SECOND;

/**
 * How long a run goes on after the failure. First a short time, which is enough for most automatic failovers, or for a
 * person who reacts at once.
 */
const SOON: Duration = 3 * SECOND;
const SOON_WITH_PERSON: Duration = 8 * SECOND;
const LATER: Duration = 60 * SECOND;

/** How fast the person on call reacts in a run. Afterwards, `repair.person` takes its place. */
const REACTION: Duration = SECOND;

const FAULTS: Readonly<Record<FailureKind, Fault>> = {
  process: { kind: "kill" },
  machine: { kind: "power-loss" },
  disk: { kind: "wipe" },
  link: { kind: "partition", shape: "isolate" },
  storageServer: { kind: "disk-server-crash" },
};

/**
 * Lets the machine that accepts writes fail once, and measures how long writes do not work, and which are lost. Values:
 *
 * - `down`: nanoseconds until writes work again. Up to 60 s are simulated. A longer failure lasts until it is repaired, or
 *   until a person on call has replaced the machine if that is sooner.
 * - `person`: 1 if a person had to act.
 * - `lost`: acknowledged writes that are gone, at the system's rate.
 * - `lostTime`: the age of the oldest of them when the failure struck.
 * - `everything`: 1 if data from before the run is gone too, so that only a backup helps.
 */
export function* measureFailure(trial: Trial, kind: FailureKind): Procedure {
  const repair = repairOf(kind, trial.system);
  const { person } = trial.system.repair;
  // Only where a person is faster than the repair does it make sense to call one.
  const attended = trial.topology.onCall !== undefined && person < repair;
  const outcomes: RunOutcome[] = [];
  for (const after of [attended ? SOON_WITH_PERSON : SOON, LATER]) {
    const outcome = yield planWith(trial, kind, { after, repair, attended });
    outcomes.push(outcome);
    const back = quantileOf(outcome, "write-return-time", 1);
    if (back === undefined) continue;
    // A design that needs no person for this failure is back before the person reacts.
    const helped = attended && back >= REACTION;
    return { down: helped ? back - REACTION + person : back, person: Number(helped), ...lossesIn(outcomes) };
  }
  return { down: repair, person: 0, ...lossesIn(outcomes) };
}

/** Returns how long a failure lasts if the design does nothing about it. */
function repairOf(kind: FailureKind, { repair }: System): Duration {
  return kind === "disk" ? repair.machine : repair[kind];
}

interface Course {
  /** How long the run goes on after the failure. */
  readonly after: Duration;
  readonly repair: Duration;
  readonly attended: boolean;
}

function planWith(trial: Trial, kind: FailureKind, { after, repair, attended }: Course): Plan {
  const { rate, reads } = trial.system.load;
  // 373 has no divisor in common with 1,000, so the moments of many seeds are spread evenly.
  const at = FIRST + (((trial.seed * 373) % 1_000) * SPREAD) / 1_000;
  const busy = Math.max(QUIET, Math.round(rate * (1 - reads)));
  const plan = planOf(trial, `failure-of-${kind}`, {
    rate: QUIET,
    changes: [
      { from: at - BUSY, rate: busy },
      { from: at, rate: WATCHED },
      { from: at + SOON, rate: QUIET },
    ],
    reads: 0,
    warmUp: at - BUSY,
    duration: BUSY + after,
  });
  return {
    ...plan,
    faults: [{ at, lasts: repair, duringWrite: false, on: { role: "primary", choice: 0 }, fault: FAULTS[kind] }],
    // Designs meet every failure, whether or not they claim to survive it.
    unbounded: true,
    ...(attended ? { onCall: { reaction: REACTION } } : {}),
    healing: { after: at + after + 5 * SECOND, core: 0 },
  };
}

function lossesIn(outcomes: readonly RunOutcome[]): SeedValues {
  const max = (name: string): number => Math.max(...outcomes.map((outcome) => sumOf(outcome, name)));
  const old = max("lost-old-values");
  return {
    lost: max("lost-writes") - old,
    lostTime: Math.max(...outcomes.map((outcome) => quantileOf(outcome, "lost-time", 1) ?? 0)),
    everything: Number(old > 0),
  };
}
