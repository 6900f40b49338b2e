import { drawTarget, machines, MILLISECOND, reader, registerClients, SECOND, writer } from "../kit.ts";
import type { ClientPlan, ClientStep, DrawnPlan, Duration, PlannedFault, RandomStream, ReadRole } from "../kit.ts";

/** Gives a separate stream for each purpose. */
export type Streams = (purpose: string) => RandomStream;

/** With so few keys, a read from an outdated copy soon meets a newer write. */
export const KEYS = 3;

/** The roles that random faults hit. */
export const ANY_ROLE = ["primary", "replica", "node", "disk", "client"] as const;

/** A supervisor's default lease of 30 s would outlast every fault, so that it would never replace a primary. */
const SHORT_LEASE = {
  leaseTerm: 1500 * MILLISECOND,
  leaseInterval: 400 * MILLISECOND,
  leasePatience: 400 * MILLISECOND,
};
/** With such short logs, a replica that has been away needs a copy of all files. */
const SHORT_LOGS = { keptBytes: 256, mostKeptBytes: 512, segmentBytes: 256, chunkBytes: 256 };

/**
 * Returns the plan that all hazards share: three nodes whose memtables fill every few writes, and an operator on call.
 */
export function busyCluster(
  random: Streams,
  clients: readonly ClientPlan[],
  faults: readonly PlannedFault[],
  engine: DrawnPlan["cluster"]["engine"] = {},
): DrawnPlan {
  const limits = random("limits");
  return {
    cluster: {
      replicas: 2,
      engine: {
        writeBufferBytes: limits.pick([256, 384]),
        tableBytes: limits.pick([1024, 8192]),
        level0CompactionTrigger: 2,
        blockCacheBytes: 0,
        maxOpenTables: limits.pick([1, 1, 64]),
        manifestBytes: limits.pick([512, 65_536]),
        ...engine,
      },
      settings: { ...SHORT_LOGS, ...SHORT_LEASE, shards: 2 },
    },
    ...machines("ssd"),
    clients,
    faults: [...faults].sort((a, b) => a.at - b.at),
    onCall: { reaction: 200 * MILLISECOND },
    healing: { after: 15 * SECOND, core: limits.choice() },
    limit: 300 * SECOND,
  };
}

/**
 * Returns clients that work on the same few keys for about this long. The writer reads each value back from a replica
 * at once, which shows whether replicas lag. The others read from any replica, within a session, and from the primary.
 */
export function busyClients(random: Streams, span: Duration, writes: number, reads: number): ClientPlan[] {
  const paced = (steps: number) =>
    ({ keys: KEYS, steps, pause: [0, Math.floor((2 * span) / steps)], bytes: [100, 250] }) as const;
  const mixed = (name: string, readFrom: ReadRole): ClientPlan[] =>
    registerClients(random(name), {
      ...paced(4),
      name,
      clients: 1,
      weights: { read: 2, write: 1, delete: 0 },
      readFrom,
    });
  return [
    readingBack(random("read-back"), writer("writer", random("writer"), { ...paced(writes), deleteOneIn: 10 })),
    reader("reader", random("reader"), { keys: KEYS, steps: reads, pause: paced(reads).pause }),
    ...mixed("session", { role: "replica", fresh: "session" }),
    ...mixed("client", "primary"),
  ];
}

function readingBack(random: RandomStream, client: ClientPlan): ClientPlan {
  const steps = client.steps.flatMap((step): ClientStep[] =>
    "key" in step.operation
      ? [step, { wait: 0, operation: { op: "read", key: step.operation.key }, target: drawTarget(random, "replica") }]
      : [step],
  );
  return { ...client, steps };
}

/**
 * Slows the primary's own disk, so that it takes longer to replace tables and manifest. It hits even a single node.
 */
export function slowPrimary(lasts: Duration): PlannedFault {
  return {
    at: 0,
    lasts,
    duringWrite: false,
    on: { role: "primary", choice: 0, mount: "local" },
    fault: { kind: "disk-slow", factor: 3 },
  };
}

/** Returns a client that fills a memtable with nearly every write, and never waits for a read from a slow replica. */
export function eagerWriter(random: Streams, span: Duration, steps: number): ClientPlan {
  const pause = [0, Math.floor((2 * span) / steps)] as const;
  return writer("eager-writer", random("eager-writer"), {
    keys: KEYS,
    steps,
    pause,
    bytes: [300, 600],
    deleteOneIn: 0,
  });
}
