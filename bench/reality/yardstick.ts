/** What real and simulated systems have in common when they are compared. */
import { MILLISECOND, type Duration } from "../../host/time.ts";

export const VALUE = "v".repeat(256);
/** The defaults of etcd. Simulated Raft gets the same. */
export const ELECTION_TIMEOUT: Duration = 1_000 * MILLISECOND;
export const HEARTBEAT: Duration = 100 * MILLISECOND;
/**
 * After a kill, a new write starts at this interval without waiting for earlier writes, so that the failover time does
 * not include a client's timeout.
 */
export const PROBE_INTERVAL: Duration = 10 * MILLISECOND;
/** The pause after each write, which lets replicas outside the quorum catch up. */
export const PAUSE: Duration = 2 * MILLISECOND;

/**
 * In each round: the writes whose latency is measured, the clients that write at once for the throughput, and the
 * kills.
 */
export const WRITES = 300;
export const CLIENTS = 32;
export const FAILOVERS = 5;

export function keyOf(number: number): string {
  return `key-${number % 2_000}`;
}

/** What the simulator learns about this machine: how long each of many calls took. */
export interface Hardware {
  readonly syncs: readonly Duration[];
  readonly roundTrips: readonly Duration[];
}

/** The writes that were answered in a time, and the CPU time that the leader used in it. */
export interface Throughput {
  readonly writes: number;
  readonly duration: Duration;
  readonly leaderTime: Duration;
}

/** What a round has measured of one variant of a system. */
export interface Sample extends Throughput {
  readonly latencies: readonly Duration[];
}
