/** Finds the property of a system that keeps every design from meeting its needs. */

import { MINUTE, type Duration } from "../../host/time.ts";
import { lossesOf, placedMembersOf, siteLossNeedsOf, sitesOf, tripsFromLeader } from "../sites/sites.ts";
import type { System } from "../system.ts";
import { findMostCopies, isRuledOut, type Choice } from "./choose.ts";
import type { Need } from "./judgements.ts";

/** The message `physical-KIND` explains it. */
export interface PhysicalLimit {
  readonly kind:
    | "own-sync"
    | "round-trip"
    | "disk-read"
    | "only-disk"
    | "only-machine"
    | "majority"
    | "two-machines"
    | "detection"
    | "only-zone";
  /** Times in nanoseconds, by the names that the message gives them. */
  readonly times?: Readonly<Record<string, Duration>>;
  readonly counts?: Readonly<Record<string, number>>;
}

interface Suspect extends PhysicalLimit {
  /** The limit explains the result only if each design misses at least one of these needs. */
  readonly needs: readonly Need[];
  /** Whether the numbers of the system exceed what the needs allow. */
  readonly applies: boolean;
}

/** Returns undefined if a design fits or may fit, or if the designs fail for reasons of their own. */
export function findPhysicalLimit(choice: Choice): PhysicalLimit | undefined {
  const { standings } = choice;
  if (standings.length === 0 || !standings.every(isRuledOut)) return undefined;
  return listSuspects(choice).find(
    ({ needs, applies }) =>
      applies && standings.every(({ flaws }) => flaws.some(({ is, need }) => is === "missed" && needs.includes(need))),
  );
}

/** Returns the round trip from the leader to the nearest copy that outlives it in each failure that may lose no write. */
function tripToSafeCopy(system: System): Duration {
  const [leader, ...others] = placedMembersOf(system, system.machines.count).filter(({ role }) => role !== "witness");
  if (leader === undefined) return 0;
  const { lost, lostTime } = siteLossNeedsOf(system);
  const losses = lost === 0 && lostTime === 0 ? lossesOf(system).filter((sites) => sites.includes(leader.site)) : [];
  const safe = others.filter(({ site }) => !losses.some((sites) => sites.includes(site)));
  return tripsFromLeader(sitesOf(system), leader.site, [leader, ...safe])[0] ?? 0;
}

function listSuspects(choice: Choice): Suspect[] {
  const { machines, roundTrip, disk, needs, load, timeouts, repair, failuresAYear, objectStore } = choice.system;
  const [toPrimary, toReplica, sync] = [roundTrip["client-primary"], tripToSafeCopy(choice.system), disk.sync.p99];
  const isAlone = machines.count === 1;
  const zoneMinutes = (failuresAYear.zone * repair.zone) / MINUTE;
  const copies = findMostCopies(choice);
  return [
    {
      kind: "own-sync",
      needs: ["writeP99"],
      applies: toPrimary + sync > needs.writeP99,
      times: { roundTrip: toPrimary, sync, limit: needs.writeP99 },
    },
    {
      kind: "round-trip",
      needs: ["lost", "writeP99"],
      applies: !isAlone && needs.lost === 0 && needs.lostTime === 0 && toPrimary + toReplica + sync > needs.writeP99,
      times: { roundTrip: toPrimary + toReplica, sync, limit: needs.writeP99 },
    },
    {
      kind: "disk-read",
      needs: ["readP99"],
      applies: needs.readP99 > 0 && load.cached < 1 && toPrimary + disk.read.p99 > needs.readP99,
      times: { roundTrip: toPrimary, read: disk.read.p99, limit: needs.readP99 },
    },
    {
      kind: "only-disk",
      needs: ["lost", "writeP99"],
      applies: isAlone && needs.lost === 0 && needs.lostTime < objectStore.write.p50,
    },
    {
      kind: "only-machine",
      needs: ["lost", "writesBackWithin", "failures"],
      applies: isAlone && repair.machine > needs.writesBackWithin,
      times: { repair: repair.machine, limit: needs.writesBackWithin },
    },
    {
      kind: "majority",
      // A design on an object store needs no majority, but its writes are either slow or not yet uploaded.
      needs: ["failures", "lost", "writeP99"],
      applies: needs.failures > 1 && copies <= 2 * needs.failures,
      counts: { failures: needs.failures, needed: 2 * needs.failures + 1, copies },
    },
    {
      kind: "detection",
      needs: ["writesBackWithin"],
      applies: !isAlone && timeouts.detection >= needs.writesBackWithin,
      times: { timeout: timeouts.detection, limit: needs.writesBackWithin },
    },
    {
      kind: "two-machines",
      needs: ["writesBackWithin", "writeP99"],
      applies: machines.count === 2 && repair.person > needs.writesBackWithin,
      times: { person: repair.person, store: objectStore.write.p99 },
    },
    {
      kind: "only-zone",
      needs: ["minutesAYear"],
      applies: machines.zones === 1 && zoneMinutes > needs.minutesAYear,
      times: { outage: zoneMinutes * MINUTE, limit: needs.minutesAYear * MINUTE },
    },
  ];
}
