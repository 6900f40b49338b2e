/** Finds the needs that a design misses according to its promises and its number of machines, without running it. */

import { SECOND } from "../../host/time.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { requestCostOf } from "../costs.ts";
import {
  bytesPerMachine,
  copiesOf,
  exposureOf,
  isSharded,
  machinesOf,
  readsAtAnyNode,
  replicasOf,
  protocolOn,
  storageOf,
} from "../deployment.ts";
import { siteLossNeedsOf } from "../sites/sites.ts";
import { consistencyOf, type System } from "../system.ts";
import {
  durabilityOf,
  judgedReaderOf,
  mayReadAtReplicas,
  promisesConsistency,
  effortStepOf,
  type Reader,
} from "./guarantees.ts";
import { HEADROOM } from "./judge-limit.ts";
import type { Need, StorageJudgement } from "./judgements.ts";
import { harmOfFailures } from "./several-failures.ts";
import { hasSiteLimit } from "./sites/judge-sites.ts";
import { estimateLatencies, slowestOf } from "./sites/latency.ts";
import { impactOfLeader, listImpacts, type Impact } from "./sites/losses.ts";

const NEED_OF = {
  "one-copy": "lost",
  "loses-tail": "lost",
  "one-zone": "lost",
  "old-reads": "consistency",
  repair: "writesBackWithin",
  person: "writesBackWithin",
  "machine-majority": "writesBackWithin",
  "zone-majority": "writesBackWithin",
  "site-outage": "writesBackWithin",
  "no-copy-left": "failures",
  "too-many-disks": "failures",
  "too-few-left": "failures",
  processors: "rate",
  distance: "writeP99",
  "slow-store": "writeP99",
  "read-distance": "readP99",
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
  const { needs, repair, load, prices } = system;
  const failures = exposureOf(topology, system);
  const [step, copies, durability] = [
    effortStepOf(topology, system),
    copiesOf(topology, system),
    durabilityOf(topology, failures),
  ];
  const allowsNoLoss = failures.length > 0 && needs.lost === 0 && needs.lostTime === 0;
  const outlastsRto = failures.includes("machine") && repair.machine > needs.writesBackWithin;
  const storage = storageOf(topology, system);
  const waitsForStore = storage.keeper === "service" && storage.isAwaited;
  const isReplaced = step !== "single" && protocolOn(topology, system).failover !== "none";
  const ofPlaces = findObstaclesOfPlaces(topology, system, durability === "keeps-writes" && !waitsForStore);
  const harm = harmOfFailures(topology, system, needs.failures);
  const found: Readonly<Record<Obstacle["kind"], boolean>> = {
    "one-copy": durability === "one-copy" && copies === 1,
    "loses-tail": allowsNoLoss && durability === "loses-tail",
    "one-zone": ofPlaces["one-zone"],
    "old-reads": !promisesConsistency(
      topology,
      judgedReaderOf(topology, "primary"),
      consistencyOf(system),
      needs.readAge,
    ),
    repair: !isReplaced && outlastsRto,
    person: isReplaced && step === "manual" && outlastsRto && repair.person > needs.writesBackWithin,
    "machine-majority": outlastsRto && impactOfLeader(topology, system).blocker === "no-majority",
    "zone-majority": ofPlaces["zone-majority"],
    "site-outage": ofPlaces["site-outage"],
    "no-copy-left": harm === "no-copy-left",
    "too-many-disks": harm === "too-many-disks",
    "too-few-left": harm === "too-few-left",
    processors: exceedsProcessors(topology, system),
    distance: ofPlaces.distance,
    "read-distance": ofPlaces["read-distance"],
    "slow-store": waitsForStore && load.reads < 1 && storage.sync.p50 > needs.writeP99,
    machines: needs.budget > 0 && machinesOf(topology, system) * prices.machineMonth > needs.budget,
  };
  const obstacles = (Object.keys(found) as Obstacle["kind"][])
    .filter((kind) => found[kind])
    .map((kind): Obstacle => {
      const need = NEED_OF[kind];
      const isStated = !unstated.includes(need) || (kind in ofPlaces && hasSiteLimit(system, need));
      return { kind, need, is: isStated ? "missed" : "waived" };
    });
  return [...judgeStorage(topology, system).filter(({ is }) => is === "missed"), ...obstacles];
}

/**
 * Finds the obstacles that follow from where the machines and the clients are, by the formula. Only a system with sites
 * says enough about that to rule out a design by its reads, or by writes that wait for no other zone.
 *
 * @param replicates whether the design keeps acknowledged writes by copying them to other machines
 */
function findObstaclesOfPlaces(topology: Topology, system: System, replicates: boolean) {
  const { sites, needs, repair, load } = system;
  const { lost, lostTime, writesBackWithin } = siteLossNeedsOf(system);
  const losses = listImpacts(topology, system);
  const inOneZone = replicates && losses.some(({ loses }) => loses !== "nothing");
  const outlastsRto = ({ recovery }: Impact): boolean =>
    repair.zone > writesBackWithin &&
    (recovery === "repair" || (recovery === "person" && repair.person > writesBackWithin));
  const lacksMajority = losses.some((each) => each.blocker === "no-majority" && outlastsRto(each));
  const medianOf = (operation: "write" | "read", reader: Reader): number =>
    slowestOf(estimateLatencies(topology, system, reader), operation).p50;
  const isFarWrite = sites !== undefined || (losses.length > 0 && replicates && !inOneZone);
  const readers: Reader[] = mayReadAtReplicas(topology, consistencyOf(system)) ? ["primary", "replica"] : ["primary"];
  const limitsReads = sites !== undefined && needs.readP99 > 0 && load.reads > 0;
  return {
    "one-zone": inOneZone && lost === 0 && lostTime === 0,
    "zone-majority": lacksMajority,
    "site-outage": sites !== undefined && !lacksMajority && losses.some(outlastsRto),
    distance: isFarWrite && load.reads < 1 && medianOf("write", "primary") > needs.writeP99,
    "read-distance": limitsReads && readers.every((reader) => medianOf("read", reader) > needs.readP99),
  };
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

/** Whether the requests alone take more CPU time than the primary or its replicas have, with either routing. */
function exceedsProcessors(design: Topology, system: System): boolean {
  if (isSharded(design) || readsAtAnyNode(design)) return false;
  const { load } = system;
  const busyMachines = countBusyMachines(system);
  const replicas = replicasOf(design, system);
  if (replicas < 2) return busyMachines > 1;
  return busyMachines * (1 - load.reads) > 1 || busyMachines * load.reads > replicas;
}
