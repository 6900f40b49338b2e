/**
 * Draws the clients of scenario `storage-faults`. Each run has its own blend of keys, sizes and operations, because
 * what shows one bug hides another: an overwrite, for example, hides the loss of the older value.
 */

import { supportedWorkloads } from "../../runs/plans/supported-operations.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import type { ClientPlan, ClientStep, PlannedOperation, RandomStream, WorkloadKind } from "../kit.ts";
import { keyedOperations } from "../../runs/plans/workload-table.ts";
import { type StorageSchedule, READS_PER_ROUND } from "./rounds.ts";

/** Sizes at which engines begin a new page or block, or at which a length no longer fits into 16 bits. */
const BOUNDARIES = [4096, 8192, 32_768, 65_536];
/** The largest of the default values. It still fits into a datagram. */
const LARGE = 3000;
/** Lists are short, so only a batch of many appends crosses a sector. */
const BATCH_SIZES = [2, 3, 5, 20];

type DrawOperation = (key: string) => PlannedOperation;

/** @param crossesPages whether most values must cross the boundary of a page, which is where Linux cuts a write */
export function storageClients(
  random: RandomStream,
  design: ProfiledDesign,
  profile: DesignProfile,
  schedule: StorageSchedule,
  crossesPages = false,
): ClientPlan[] {
  const workload = drawWorkload(random, design);
  const nextKey = drawKeys(random);
  const plain = keyedOperations(workload);
  let { change, read } = plain;
  if (workload === "list-append") change = drawBatches(random, nextKey);
  if (workload === "register") {
    const nextSize = crossesPages ? () => random.between(LARGE / 2, LARGE) : drawSizes(random, profile, schedule);
    change = drawChanges(random, design, nextSize);
    if ((design.operations?.includes("scan") ?? true) && random.chance(1, 2))
      read = (key) => (random.chance(1, 3) ? { op: "scan", from: key, limit: random.between(1, 20) } : plain.read(key));
  }
  const writers = Array.from({ length: random.pick([1, 1, 1, 2, 4]) }, (): ClientStep[] => []);
  const readsInEight = random.pick([0, 1, 4]);
  const used: string[] = [];
  for (const round of schedule.rounds) {
    for (let place = 0; place < round.writes; place++) {
      // All writers begin at the same time, so that a store can commit their changes as a group.
      const writer = place % writers.length;
      const at = round.at + (place - writer) * schedule.period;
      const key = nextKey();
      if (used.includes(key) && random.chance(readsInEight, 8))
        writers[writer]?.push({ at, wait: 0, operation: read(key) });
      writers[writer]?.push({ at, wait: 0, operation: change(key) });
      used.push(key);
    }
    const latest = used.slice(-READS_PER_ROUND / 2);
    for (const key of new Set([...latest, ...latest.map(() => random.pick(used))]))
      writers[0]?.push({ at: round.readsAt, wait: 0, operation: read(key) });
  }
  // The healing begins when all clients are done, so this read keeps it from coming before the last crash.
  writers[0]?.push({ at: schedule.end, wait: 0, operation: read(random.pick(used)) });
  return writers
    .filter((steps) => steps.length > 0)
    .map((steps, at) => ({ name: `writer-${at + 1}`, workload, patience: schedule.patience, keepAlive: true, steps }));
}

/** Prefers registers and batches. The other workloads show a change that a recovery applies twice. */
function drawWorkload(random: RandomStream, design: ProfiledDesign): WorkloadKind {
  const supported = supportedWorkloads(design);
  const wanted = random.pick<WorkloadKind>(["list-append", "list-append", "counter"]);
  return supported.includes(wanted) && random.chance(1, 2) ? wanted : (supported[0] ?? "register");
}

/** Returns a source of keys. If its range moves, old keys are left alone, and sink into the oldest files. */
function drawKeys(random: RandomStream): () => string {
  const range = random.pick([3, 10, 30, 60]);
  const movesInEight = random.pick([0, 1, 1, 3]);
  let first = 0;
  return () => {
    if (random.chance(movesInEight, 8)) first++;
    return `k${random.chance(1, 8) ? random.below(first + range) : first + random.below(range)}`;
  };
}

function drawSizes(random: RandomStream, { nodes, storage }: DesignProfile, schedule: StorageSchedule): () => number {
  const profiled = schedule.reachesCleanup ? 2 * storage.valueBytes : 100;
  const largest = random.pick([20, profiled, profiled, LARGE]);
  // A cluster may send each value in one datagram, which is a limit of its protocol and no bug of its storage.
  const hasHuge = nodes === 1 && random.chance(1, 4);
  return () =>
    hasHuge && random.chance(1, 25) ? random.pick(BOUNDARIES) + random.between(-64, 64) : random.between(8, largest);
}

function drawChanges(random: RandomStream, { operations }: ProfiledDesign, nextSize: () => number): DrawOperation {
  const deletesInEight = (operations?.includes("delete") ?? true) ? random.pick([0, 1, 2, 5]) : 0;
  const present = new Set<string>();
  let serial = 0;
  return (key) => {
    if (random.chance(deletesInEight, 8) && present.delete(key)) return { op: "delete", key };
    present.add(key);
    return { op: "write", key, value: `v${++serial}`, bytes: nextSize() };
  };
}

function drawBatches(random: RandomStream, nextKey: () => string): DrawOperation {
  const largest = random.pick(BATCH_SIZES);
  let serial = 0;
  return (key) => {
    const keys = new Set([key, ...Array.from({ length: random.between(1, largest - 1) }, nextKey)]);
    return { op: "txn", steps: [...keys].map((each) => ["append", each, ++serial]) };
  };
}
