/** The clients of the columns C to E. All of them ask for the primary. */
import { keyName, MILLISECOND, readingFromPrimary, SECOND, TO_PRIMARY } from "../kit.ts";
import type { ClientPlan, ClientStep, Duration } from "../kit.ts";
import { busyClients, KEYS, type Streams } from "./busy-cluster.ts";
import { onLogScale, TIMERS } from "./column.ts";
import { clientOf, scattered, withShortTimeout, writeAt, type Schedule } from "./schedule.ts";
import type { TimedSchedule } from "./timed-loss.ts";

/** A little longer than a client waits for an answer. */
const RETRY_INTERVAL: Duration = 380 * MILLISECOND;
/** How often the prober tries while the primary is away. */
const PROBES = 18;
const SHARED_KEYS = Array.from({ length: KEYS }, (_, key) => keyName(key));

export function defaultClients(random: Streams, { first, lost, returns }: Schedule): ClientPlan[] {
  const busy = busyClients(random, lost, 8, 4).map(readingFromPrimary);
  const impatient = [...busy, scattered(first - 40 * MILLISECOND, lost), prober(lost, RETRY_INTERVAL)];
  const sleepers = SHARED_KEYS.map((key, place) => sleeper(place, returns + (place + 1) * 100 * MILLISECOND, [key]));
  return [earlyWriter(), ...impatient.map(withShortTimeout), ...sleepers];
}

/** Returns clients that write and read in every phase of a schedule. @param end when the last fault ends */
export function timedClients(random: Streams, schedule: TimedSchedule, end: Duration): ClientPlan[] {
  const { first, second, lost, returns } = schedule;
  const busy = busyClients(random, first + 2 * TIMERS.shortest, 8, 4).map(readingFromPrimary);
  const beforeSecond = onLogScale(MILLISECOND / 2, 20 * MILLISECOND, 2).map((time) => second - time);
  const wakings = [0, ...onLogScale(SECOND / 2, end - returns, 1.7)].map((time) => returns + 50 * MILLISECOND + time);
  const interval = Math.max(RETRY_INTERVAL, Math.floor((end - lost) / (PROBES + 1)));
  const impatient = [
    ...busy,
    phaseClient("one-away", first, second, 4),
    writingOnce("last-copied", beforeSecond.toReversed()),
    phaseClient("all-away", second, lost, 1.5),
    watcher(second, lost),
    writingOnce("interrupted", [0, lost + MILLISECOND / 10]),
    readingBack(retrying(prober(lost, interval, end + SECOND))),
    rival(second, end),
    writingOnce("returning", [0, returns + 50 * MILLISECOND]),
    ...wakings.map((waking, place) => sleeper(place, waking, SHARED_KEYS)),
  ];
  return [earlyWriter(), waitingWriter(second, lost), ...impatient.map(withShortTimeout)];
}

/**
 * Writes some keys once, long before any fault. These keys distinguish the loss of all data from the loss of the last
 * writes.
 */
function earlyWriter(): ClientPlan {
  return clientOf(
    "early",
    ["a", "i", "q", "z"].map((key, step) => writeAt(0, key, `early-${step + 1}`)),
  );
}

/** Writes before the faults, and keeps trying while the primary is away. It shows whether the design is offline. */
function prober(lost: Duration, interval: Duration, end = Infinity): ClientPlan {
  const before = Array.from({ length: KEYS }, () => 100 * MILLISECOND);
  const during = Array.from({ length: PROBES }, (_, step) => lost + (step + 1) * interval).filter((at) => at < end);
  const steps = [...before, ...during].map((at, step) => writeAt(at, keyName(step % KEYS), `prober-${step + 1}`));
  return clientOf("prober", steps);
}

/** Finds the primary before the faults, and reads again when that machine is back. It knows of no successor. */
function sleeper(place: number, waking: Duration, keys: readonly string[]): ClientPlan {
  const name = `sleeper-${place + 1}`;
  const reads = [readAt(0, keyName(place % KEYS)), ...keys.map((key) => readAt(waking, key))];
  return clientOf(name, [writeAt(0, `s${place + 1}`, `${name}-1`), ...reads]);
}

/** Writes each key only once, so that no later write hides a lost one. */
function writingOnce(name: string, times: readonly Duration[]): ClientPlan {
  return clientOf(
    name,
    times.map((at, step) => writeAt(at, `${name}-${step + 1}`, `${name}-${step + 1}`)),
  );
}

/**
 * Lets a client try again at once if a write fails and there is time. After a long wait, a client of a leaderless design
 * has forgotten which node is away, and would ask that node every time.
 */
function retrying(client: ClientPlan): ClientPlan {
  const steps = client.steps.flatMap((step, place) => {
    const { at = 0, operation } = step;
    if (!hasTimeAfter(client, place) || operation.op !== "write") return [step];
    return [step, { ...writeAt(at, operation.key, `${operation.value}-again`), untilSuccess: true }];
  });
  return { ...client, steps };
}

/** Lets a client read each key that it has written, if there is time until its next write. */
function readingBack(client: ClientPlan): ClientPlan {
  const steps = client.steps.flatMap((step, place) => {
    const { at = 0, operation } = step;
    return hasTimeAfter(client, place) && "key" in operation ? [step, readAt(at, operation.key)] : [step];
  });
  return { ...client, steps };
}

function hasTimeAfter({ steps }: ClientPlan, place: number): boolean {
  return (steps[place + 1]?.at ?? Infinity) - (steps[place]?.at ?? 0) > 3 * RETRY_INTERVAL;
}

/** Writes and reads throughout a phase, so that it meets the time between any two timers that differ by `ratio`. */
function phaseClient(name: string, from: Duration, until: Duration, ratio: number): ClientPlan {
  const waits = [5 * MILLISECOND, ...onLogScale(RETRY_INTERVAL, until - from - SECOND, ratio)];
  const last = until - from > SECOND ? [until - SECOND, until - SECOND / 2, until - 20 * MILLISECOND] : [];
  return readingBack(writingOnce(name, [0, ...waits.map((wait) => from + wait), ...last]));
}

/** Sends a write that reaches no replica, and waits for its answer however long the primary waits for them. */
function waitingWriter(alone: Duration, lost: Duration): ClientPlan {
  const steps = [0, alone + 5 * MILLISECOND].map((at, step) => writeAt(at, "x", `waiting-${step + 1}`));
  return { ...clientOf("waiting", steps), patience: lost - alone + RETRY_INTERVAL };
}

/** Asks the primary for the write that waits. */
function watcher(alone: Duration, lost: Duration): ClientPlan {
  const waits = [25 * MILLISECOND, ...onLogScale(RETRY_INTERVAL, lost - alone, 2), lost - alone - 10 * MILLISECOND];
  const reads = waits.map((wait) => atPrimary(0, readAt(alone + wait, "x"), lost));
  return clientOf("watcher", [readAt(0, "x"), readAt(alone + 15 * MILLISECOND, "x"), ...reads]);
}

/** Writes as soon as a successor takes over, and then asks both primaries, however briefly their terms overlap. */
function rival(from: Duration, end: Duration): ClientPlan {
  const write: ClientStep = { ...writeAt(from, "y", "rival-2"), aim: { node: "next-primary", until: end } };
  const both = [0, 1].flatMap((choice) => [
    atPrimary(choice, readAt(from, "y"), end),
    atPrimary(choice, writeAt(from, `rival-${choice + 3}`, `rival-${choice + 3}`), end),
  ]);
  return clientOf("rival", [writeAt(0, "y", "rival-1"), write, ...both]);
}

/** Sends a step straight to one of the nodes that act as the primary. */
function atPrimary(choice: number, step: ClientStep, until: Duration): ClientStep {
  return { ...step, aim: { node: "primary", choice, until } };
}

function readAt(at: Duration, key: string): ClientStep {
  return { at, wait: 0, operation: { op: "read", key }, target: TO_PRIMARY };
}
