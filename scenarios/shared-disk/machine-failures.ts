import { drawTarget, keyName, LINUX_MOUNT, MILLISECOND, SECOND } from "../kit.ts";
import type { ClientPlan, ClientStep, DrawnPlan, Duration, RandomStream, ReadTarget, Scenario } from "../kit.ts";
import { FOR_GOOD, type Fault, type FaultSubject, type PlannedFault } from "../../runs/faults/fault.ts";
import type { EngineOptions } from "../../engine/base/options.ts";
import { NO_COMPACTION_ENGINE } from "./no-compaction-engine.ts";

const SPAN: Duration = 8 * SECOND;

/**
 * Small memtables and no block cache, so that replicas and the primary soon read from tables. Since clients use few
 * keys, memtables, open tables and the machines' page caches may still hold all of them.
 */
const SMALL_ENGINE: Partial<EngineOptions> = { ...NO_COMPACTION_ENGINE, writeBufferBytes: 512, blockCacheBytes: 0 };

/** The same with a single open table, so that older data must be read from the disk. */
const SINGLE_TABLE_ENGINE: Partial<EngineOptions> = { ...SMALL_ENGINE, maxOpenTables: 1 };

/**
 * The number of keys that are loaded once and never written again. Loading takes one client about a second, which is
 * over before the first fault.
 */
const OLD_KEYS = 200;
/** The number of these keys that are certainly flushed. The rest may still be in the memtable. */
const FLUSHED = OLD_KEYS - 20;

/** How long mounts cache attributes in runs that do not use the defaults of Linux. */
const BRIEF: readonly Duration[] = [50 * MILLISECOND, 100 * MILLISECOND, 200 * MILLISECOND];

/** By this time, a failure that began within the first 2.5 s has exceeded the staleness bound of the careful mode. */
export const BOUND_PASSED: Duration = 4 * SECOND;

/**
 * The number of steps of each client. It is small, because a client that waits for an answer sends no other requests.
 */
const CLIENT_STEPS = 4;

interface SteadyOptions {
  /** The time over which requests are spread. */
  readonly span: Duration;
  /** The number of requests per second. */
  readonly writes: number;
  readonly reads: number;
  readonly readFrom: ReadTarget["role"];
  /** When readers may start. They then take as long as the writers. Default: at once. */
  readonly readsBegin?: Duration;
  readonly keys: number;
}

export interface FailureOptions extends Partial<Pick<SteadyOptions, "span" | "readFrom" | "readsBegin">> {
  /** Default: 2. */
  readonly replicas?: number;
  /**
   * Whether clients read old data that was loaded at the start, rather than keys that are being written. Default:
   * false.
   */
  readonly old?: boolean;
  /**
   * Whether mounts cache attributes as long as Linux does by default, rather than for a fraction of a second. Default:
   * false.
   */
  readonly linuxMount?: boolean;
}

/** Draws a fault that starts while clients are active and lasts until they have finished. */
export function lastingFailure(random: RandomStream, fault: Fault, role: FaultSubject["role"]): PlannedFault {
  return failure(random, fault, role, FOR_GOOD);
}

/** Draws a fault that lasts for some seconds. */
export function retryableFailure(random: RandomStream, fault: Fault, role: FaultSubject["role"]): PlannedFault {
  return failure(random, fault, role, random.between(5_000, 7_000) * MILLISECOND);
}

function failure(random: RandomStream, fault: Fault, role: FaultSubject["role"], lasts: Duration): PlannedFault {
  const at = random.between(1_500, 2_500) * MILLISECOND;
  return { at, lasts, duringWrite: false, on: { role, choice: random.choice() }, fault };
}

/**
 * Draws a plan in which clients read and write at a steady rate while something fails. Of these faults, the evaluated
 * document's shared disk tolerates only the end of a process. The others hit nevertheless, so that their effects can
 * be measured.
 */
export function underFailure(
  random: Parameters<Scenario["plan"]>[0],
  faults: readonly PlannedFault[],
  {
    replicas = 2,
    span = SPAN,
    readFrom = "replica",
    readsBegin = 0,
    old = false,
    linuxMount = false,
  }: FailureOptions = {},
): DrawnPlan {
  const limits = random("limits");
  const attributes = limits.pick(BRIEF);
  const clients = steadyClients(random("clients"), {
    span,
    writes: 4,
    reads: 8,
    readFrom,
    readsBegin,
    keys: limits.between(4, 12),
  });
  return {
    cluster: { replicas, engine: old ? SINGLE_TABLE_ENGINE : SMALL_ENGINE },
    disks: { local: "ssd", shared: "network" },
    network: "rack",
    mount: linuxMount ? LINUX_MOUNT : { attributeCacheMin: attributes, attributeCacheMax: attributes },
    clients: old ? [loader(), ...clients.map((client) => ofOldKeys(client, random("old-keys")))] : clients,
    faults,
    unbounded: true,
    healing: { after: 3 * span + 10 * SECOND, core: 0 },
    limit: 300 * SECOND,
  };
}

/**
 * Writes the old keys in order. Keys that are flushed together are then in the same table, and a read needs no other
 * one.
 */
function loader(): ClientPlan {
  const steps = Array.from({ length: OLD_KEYS }, (_, index) => ({
    wait: 0,
    operation: { op: "write", key: oldKey(index), value: `loader-${index + 1}`, bytes: 100 } as const,
  }));
  return { name: "loader", workload: "register", steps };
}

/** Changes a client to read old keys. */
function ofOldKeys(client: ClientPlan, random: RandomStream): ClientPlan {
  return {
    ...client,
    steps: client.steps.map((step) =>
      step.operation.op === "read" ? { ...step, operation: { op: "read", key: oldKey(random.below(FLUSHED)) } } : step,
    ),
  };
}

function oldKey(index: number): string {
  return `old-${String(index).padStart(3, "0")}`;
}

/**
 * Creates so many clients that the request rate hardly drops during an outage. The share of requests answered then
 * equals the share of time in which the cluster was available.
 */
function steadyClients(random: RandomStream, options: SteadyOptions): ClientPlan[] {
  const { span, writes, reads, readFrom, readsBegin = 0, keys } = options;
  const pause = Math.floor((2 * span) / CLIENT_STEPS);
  const clients = (
    kind: string,
    perSecond: number,
    begin: Duration,
    step: (name: string, at: number) => Omit<ClientStep, "wait">,
  ) =>
    Array.from({ length: Math.ceil((perSecond * span) / (CLIENT_STEPS * SECOND)) }, (_, index): ClientPlan => {
      const name = `${kind}-${index + 1}`;
      const steps = Array.from({ length: CLIENT_STEPS }, (_each, at) => ({
        wait: random.below(pause) + (at === 0 ? begin : 0),
        ...step(name, at + 1),
      }));
      return { name, workload: "register", steps };
    });
  return [
    ...clients("writer", writes, 0, (name, at) => ({
      operation: { op: "write", key: keyName(random.below(keys)), value: `${name}-${at}`, bytes: 100 },
    })),
    ...clients("reader", reads, readsBegin, () => ({
      operation: { op: "read", key: keyName(random.below(keys)) },
      target: drawTarget(random, readFrom),
    })),
  ];
}
