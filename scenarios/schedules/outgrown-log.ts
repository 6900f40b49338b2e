import type { TraceKind } from "../../runs/events.ts";
import { MILLISECOND, SECOND, type ClientPlan, type Duration, type RandomStream } from "../kit.ts";
import { anyOf, PRIMARY, inject, type Schedule, type Scheduled } from "./schedule.ts";

const BEGINS: Duration = 400 * MILLISECOND;
const KEY = "k01";
/** How many writes only the former primary receives. Its successor adds fewer entries than this. */
const TAIL = 160;

/**
 * A node gets a copy of all data, because the primary no longer keeps the log that it seems to need. But its own log is ahead
 * of that copy: it is a former primary with a long tail, or a replica whose acknowledgements are late.
 */
export const outgrownLog: Schedule = (random, { takeover }) => ({
  ...(random.chance(1, 2) ? longTail(takeover) : lateAcknowledgements(random)),
  settings: { keptBytes: 512, mostKeptBytes: 2_048, segmentBytes: 256 },
});

/** Returns clients that all write at the time `at`. They give up before they would retry on the next primary. */
export function tailWriters(count: number, at: Duration): ClientPlan[] {
  return Array.from({ length: count }, (_, place) => ({
    // The clients share a machine, so they can write without delay over the connection that the first one opened.
    ...writer(`tail-${place + 1}`, place === 0 ? [0, at] : [at], 0),
    machine: "tail-1",
    patience: 300 * MILLISECOND,
  }));
}

function longTail(takeover: Duration): Scheduled {
  const back = BEGINS + takeover + SECOND / 2;
  const large = Array.from({ length: 6 }, (_, step) => BEGINS + takeover + step * 20 * MILLISECOND);
  return {
    span: back + SECOND,
    clients: [...tailWriters(TAIL, BEGINS), writer("large", large, 1_000)],
    faults: [
      inject(BEGINS - MILLISECOND, back - BEGINS, PRIMARY, { kind: "partition", shape: "from-nodes" }),
      inject(BEGINS + 50 * MILLISECOND, back - BEGINS, PRIMARY, { kind: "partition", shape: "isolate" }),
    ],
  };
}

function lateAcknowledgements(random: RandomStream): Scheduled {
  const replica = anyOf(random, "replica");
  const lasts = random.between(300, 900) * MILLISECOND;
  const span = BEGINS + lasts + SECOND;
  const times = Array.from({ length: 30 }, (_, step) => BEGINS + Math.floor((step * lasts) / 20));
  return {
    span,
    clients: [writer("large", [0, ...times], 500)],
    faults: [
      inject(BEGINS, lasts, replica, { kind: "disk-stall" }),
      // The reset makes the primary forget which entries it has already sent to the replica.
      inject(BEGINS + random.between(Math.floor(lasts / 2), lasts), 0, replica, { kind: "connection-reset" }),
      // The replica takes so long to install its copy that it is sent another one, which arrives after it has caught up.
      inject(BEGINS + lasts, SECOND / 2, replica, { kind: "disk-slow", factor: 100 }),
      {
        ...inject(BEGINS, 700 * MILLISECOND, replica, { kind: "held-messages", message: "InstallSnapshot" }),
        trigger: { step: { event: "full-sync-received" satisfies TraceKind }, nth: 1 },
      },
    ],
  };
}

function writer(name: string, times: readonly Duration[], bytes: number): ClientPlan {
  return {
    name,
    workload: "register",
    steps: times.map((at, step) => ({
      wait: 0,
      at,
      operation: { op: "write", key: `${KEY}-${name}`, value: `${name}-${step}`, bytes },
    })),
  };
}
