/** Measures etcd or PostgreSQL by the method of bench/README.md. */
import { setTimeout as sleep } from "node:timers/promises";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { machineTime } from "./machine-time.ts";
import { watchOthers } from "./process-times.ts";
import type { Testbed } from "./programs.ts";
import { timeInTurns } from "./turns.ts";
import { CLIENTS, FAILOVERS, type Hardware, type Sample, type Throughput } from "./yardstick.ts";

const ROUNDS = 3;
const WARM_UP: Duration = 500 * MILLISECOND;
const LOAD: Duration = 2_500 * MILLISECOND;

/** A connection to the leader. */
export interface Writer {
  write(number: number): Promise<unknown>;
  close(): void;
}

/** One way to run a system, such as on three nodes. */
export interface RealVariant {
  connect(): Promise<Writer>;
  /** Returns the CPU time that the leader has used so far. */
  leaderTime(): Duration;
}

/** A system that runs in all its variants. */
export interface RunningPeer {
  readonly variants: readonly RealVariant[];
  /** Kills a leader. @returns the time until a write is acknowledged */
  readonly failOver?: () => Promise<Duration>;
  close(): void;
}

export interface Round extends Hardware {
  /** One for each variant. */
  readonly samples: readonly Sample[];
  readonly failovers: readonly Duration[];
  /** The share of the processors that the benchmark did not use itself, and that was not idle. */
  readonly others: number;
}

export async function measureRounds(place: Testbed, peer: RunningPeer): Promise<Round[]> {
  const rounds: Round[] = [];
  try {
    while (rounds.length < ROUNDS) rounds.push(await measureRound(place, peer));
  } finally {
    peer.close();
  }
  return rounds;
}

async function measureRound(place: Testbed, { variants, failOver }: RunningPeer): Promise<Round> {
  const others = watchOthers();
  const writers = await Promise.all(variants.map((variant) => variant.connect()));
  const { times, ...hardware } = await timeInTurns(
    place,
    writers.map((writer) => (number) => writer.write(number)),
  );
  for (const writer of writers) writer.close();
  const samples: Sample[] = [];
  for (const [at, variant] of variants.entries()) {
    samples.push({ latencies: times[at] ?? [], ...(await measureThroughput(variant)) });
  }
  const failovers: Duration[] = [];
  if (failOver !== undefined) while (failovers.length < FAILOVERS) failovers.push(await failOver());
  return { ...hardware, samples, failovers, others: others() };
}

async function measureThroughput(variant: RealVariant): Promise<Throughput> {
  const writers = await Promise.all(Array.from({ length: CLIENTS }, () => variant.connect()));
  const load = { begun: 0, answered: 0, over: false };
  const writing = writers.map(async (writer) => {
    for (; !load.over; load.answered++) await writer.write(load.begun++);
  });
  const read = (): Throughput => ({ writes: load.answered, duration: machineTime(), leaderTime: variant.leaderTime() });
  const watch = async (): Promise<Throughput> => {
    await sleep(WARM_UP / MILLISECOND);
    const first = read();
    await sleep(LOAD / MILLISECOND);
    const { writes, duration, leaderTime } = read();
    load.over = true;
    return {
      writes: writes - first.writes,
      duration: duration - first.duration,
      leaderTime: leaderTime - first.leaderTime,
    };
  };
  try {
    return (await Promise.all([watch(), ...writing]))[0];
  } finally {
    for (const writer of writers) writer.close();
  }
}
