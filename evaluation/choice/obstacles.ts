/** Finds the needs that a design misses according to its promises and its number of machines, without running it. */

import { SECOND } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { usesObjectStore } from "../../topologies/definition/uses-object-store.ts";
import { requestCostOf } from "../costs.ts";
import {
  bytesPerMachine,
  copiesOf,
  exposureOf,
  isSharded,
  machinesOf,
  readsAtAnyNode,
  replicasOf,
} from "../deployment.ts";
import { consistencyOf, type System } from "../system.ts";
import {
  acknowledgesInOneZone,
  copiesInZone,
  durabilityOf,
  judgedReaderOf,
  promisesConsistency,
  effortStepOf,
} from "./guarantees.ts";
import { HEADROOM } from "./judge-limit.ts";
import type { Need, StorageJudgement } from "./judgements.ts";
import { harmOfFailures } from "./several-failures.ts";

const NEED_OF = {
  "one-copy": "lost",
  "loses-tail": "lost",
  "one-zone": "lost",
  "old-reads": "consistency",
  repair: "writesBackWithin",
  person: "writesBackWithin",
  "machine-majority": "writesBackWithin",
  "zone-majority": "writesBackWithin",
  "no-copy-left": "failures",
  "too-many-disks": "failures",
  "too-few-left": "failures",
  processors: "rate",
  distance: "writeP99",
  "slow-store": "writeP99",
  machines: "budget",
} as const satisfies Readonly<Record<string, Need>>;

export interface Obstacle {
  readonly kind: keyof typeof NEED_OF;
  readonly need: Need;
  /** "waived" if the user left the need to its default. */
  readonly is: "missed" | "waived";
}

/** Returns why a design cannot meet the needs of a system, whatever its runs show. */
export function obstaclesOf(
  topology: Topology,
  system: System,
  unstated: readonly Need[],
): (Obstacle | StorageJudgement)[] {
  const { needs, repair, machines, objectStore, roundTrip, load, prices } = system;
  const failures = exposureOf(topology, system);
  const [step, copies, durability] = [
    effortStepOf(topology, system),
    copiesOf(topology, system),
    durabilityOf(topology, failures),
  ];
  const allowsNoLoss = failures.length > 0 && needs.lost === 0 && needs.lostTime === 0;
  const outlastsRto = (kind: "machine" | "zone"): boolean =>
    failures.includes(kind) && repair[kind] > needs.writesBackWithin;
  const waitsForStore = usesObjectStore(topology) && durability === "keeps-writes";
  const votes = !waitsForStore && copies > 1 && (step === "automatic" || step === "shards");
  const hasZones = machines.zones > 1 && failures.includes("zone");
  const inOneZone = acknowledgesInOneZone(topology, system);
  const waitsForZone = hasZones && durability === "keeps-writes" && !inOneZone && load.reads < 1;
  const harm = harmOfFailures(topology, system, needs.failures);
  const found: Readonly<Record<Obstacle["kind"], boolean>> = {
    "one-copy": durability === "one-copy" && copies === 1,
    "loses-tail": allowsNoLoss && durability === "loses-tail",
    "one-zone": allowsNoLoss && inOneZone,
    "old-reads": !promisesConsistency(
      topology,
      judgedReaderOf(topology, "primary"),
      consistencyOf(system),
      needs.readAge,
    ),
    repair: step === "single" && outlastsRto("machine"),
    person: step === "manual" && outlastsRto("machine") && repair.person > needs.writesBackWithin,
    "machine-majority": votes && copies === 2 && outlastsRto("machine"),
    "zone-majority": votes && hasZones && 2 * copiesInZone(topology, system) >= copies && outlastsRto("zone"),
    "no-copy-left": harm === "no-copy-left",
    "too-many-disks": harm === "too-many-disks",
    "too-few-left": harm === "too-few-left",
    processors: exceedsProcessors(topology, system),
    distance: waitsForZone && roundTrip["node-node"] > needs.writeP99,
    "slow-store": waitsForStore && load.reads < 1 && objectStore.write.p50 > needs.writeP99,
    machines: needs.budget > 0 && machinesOf(topology, system) * prices.machineMonth > needs.budget,
  };
  const obstacles = (Object.keys(found) as Obstacle["kind"][])
    .filter((kind) => found[kind])
    .map((kind): Obstacle => ({
      kind,
      need: NEED_OF[kind],
      is: unstated.includes(NEED_OF[kind]) ? "waived" : "missed",
    }));
  return [...judgeStorage(topology, system).filter(({ is }) => is === "missed"), ...obstacles];
}

/** Judges the size of the data, unless one machine can hold all of it. */
export function judgeStorage(topology: Topology, system: System): StorageJudgement[] {
  const limit = system.machines.storage;
  if (system.load.keys * system.load.bytes <= limit) return [];
  const bytes = bytesPerMachine(topology, system);
  return [{ need: "storage", is: bytes <= limit ? "met" : "missed", bytes, limit, proven: false }];
}

/** Returns how many machines the requests alone keep busy at a peak of the load. */
export function countBusyMachines(system: System): number {
  return (HEADROOM * system.load.rate * requestCostOf(system)) / SECOND / system.machines.cores;
}

/** Whether the requests alone take more processor time than the primary or its replicas have, with either routing. */
function exceedsProcessors(design: Topology, system: System): boolean {
  if (isSharded(design) || readsAtAnyNode(design)) return false;
  const { load } = system;
  const busyMachines = countBusyMachines(system);
  const replicas = replicasOf(design, system);
  if (replicas < 2) return busyMachines > 1;
  return busyMachines * (1 - load.reads) > 1 || busyMachines * load.reads > replicas;
}
