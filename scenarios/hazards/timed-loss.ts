/** The runs of the columns C to E in which the faults have other lengths than in the default schedule. */
import { MILLISECOND, SECOND } from "../kit.ts";
import type { Duration, Fault, FaultSubject, PlannedFault } from "../kit.ts";
import { ALL, FROM_NODES, PRIMARY, inject } from "../schedules/schedule.ts";
import { outlast, TIMERS, type DesignTraits } from "./column.ts";
import type { Schedule } from "./schedule.ts";

/** The lengths of the phases of a schedule. */
interface Lengths {
  /** The first replica is away. */
  readonly one: Duration;
  /** All replicas are away. */
  readonly all: Duration;
  /** The primary is away. */
  readonly away: Duration;
  /** How much later than the first replica the others return, which have more writes. Default 0. */
  readonly late?: Duration;
  /** After a partition: how long only clients reach the primary. Default 1 s. */
  readonly apart?: Duration;
}

export interface TimedSchedule extends Schedule {
  readonly late: Duration;
  readonly apart: Duration;
  readonly replicas: number;
}

/** Shorter than every timer, also together with the time that a node needs to start. */
const BRIEF: Duration = TIMERS.shortest / 2;
/** The replicas return this long after the loss of the primary, so that it sends them nothing more. */
const GAP: Duration = 20 * MILLISECOND;

/**
 * Returns the lengths of a seed; undefined if it has the default schedule. Five seeds, which every cell gets, cover both ends
 * and the middle of the range. No primary is away for 5 s to 15 s, because a real cluster may need that long to fail over,
 * and would count as offline.
 */
function chooseLengths(seed: number, long: Duration): Lengths | undefined {
  const turns: readonly (Lengths | undefined)[] = [
    undefined,
    undefined,
    { one: BRIEF, all: 3 * SECOND, away: 4 * SECOND },
    { one: BRIEF, all: BRIEF, away: BRIEF, late: 3 * SECOND, apart: long },
    { one: BRIEF, all: long, away: long },
    { one: long, all: BRIEF, away: long + 3 * SECOND, late: long },
    { one: 2 * SECOND, all: 600 * MILLISECOND, away: 16 * SECOND, late: 4 * SECOND },
    { one: BRIEF, all: 11 * SECOND, away: 16 * SECOND },
    { one: BRIEF, all: BRIEF, away: 1500 * MILLISECOND },
    { one: BRIEF, all: long, away: 200 * MILLISECOND, apart: 0 },
  ];
  return turns.at((seed - 1) % turns.length);
}

export function hasDefaultSchedule(seed: number): boolean {
  return chooseLengths(seed, TIMERS.longest) === undefined;
}

/** Returns the schedule of a seed; undefined if that is the usual one. @param first when the first replica drops out */
export function chooseSchedule(seed: number, first: Duration, traits: DesignTraits): TimedSchedule | undefined {
  const lengths = chooseLengths(seed, outlast(traits));
  if (lengths === undefined) return undefined;
  const { one, all, away, late = 0, apart = SECOND } = lengths;
  const [second, lost] = [first + one, first + one + all];
  return { first, second, lost, returns: lost + away, late, apart, replicas: traits.replicas };
}

/** Plans the faults of one way to lose the primary. The last one hits the primary. */
export type TimedLoss = (schedule: TimedSchedule) => PlannedFault[];

export const timedPartition: TimedLoss = (schedule) => {
  const { lost, returns, apart } = schedule;
  // A late replica would delay the failover until the lease of the primary has ended, while clients could still ask it.
  const late = apart > SECOND ? 0 : schedule.late;
  return [
    ...cutReplicas({ ...schedule, late }),
    inject(lost, returns + apart - lost, PRIMARY, FROM_NODES),
    losePrimary(schedule, PRIMARY, { kind: "partition", shape: "isolate" }),
  ];
};

export const timedCrash: TimedLoss = (schedule) => {
  const { second, replicas } = schedule;
  const others: FaultSubject = { role: "replica", choice: 0, count: ALL };
  // The last writes must reach the replicas without reaching their disks, in case they acknowledge before they sync.
  const slowDisks = inject(second - GAP, GAP, { ...others, mount: "local" }, { kind: "disk-slow", factor: 200 });
  return [
    ...takeReplicas(schedule, { kind: "power-loss" }, [others]),
    ...(replicas > 0 ? [slowDisks] : []),
    { ...losePrimary(schedule, PRIMARY, { kind: "power-loss" }), duringWrite: true },
  ];
};

export const timedDiskLoss: TimedLoss = (schedule) => [
  ...cutReplicas(schedule),
  losePrimary(schedule, { role: "disk", choice: 0 }, { kind: "wipe" }),
];

/** The primary still reaches its coordinator, so it may decide to go on alone. No replica reaches another. */
function cutReplicas(schedule: TimedSchedule): PlannedFault[] {
  const others = Array.from({ length: Math.max(1, schedule.replicas - 1) }, (_, place) => place + 1);
  return takeReplicas(
    schedule,
    FROM_NODES,
    others.map((choice) => ({ role: "replica", choice })),
  );
}

/** A fault for a replica that does not exist would hit the primary, so a single replica counts as the second. */
function takeReplicas(schedule: TimedSchedule, fault: Fault, others: readonly FaultSubject[]): PlannedFault[] {
  const { first, second, lost, late, replicas } = schedule;
  return [
    ...(replicas > 1 ? [inject(first, lost + GAP - first, { role: "replica", choice: 0 }, fault)] : []),
    ...(replicas > 0 ? others.map((on) => inject(second, lost + GAP + late - second, on, fault)) : []),
  ];
}

function losePrimary({ lost, returns }: Schedule, on: FaultSubject, fault: Fault): PlannedFault {
  return inject(lost, returns - lost, on, fault);
}
