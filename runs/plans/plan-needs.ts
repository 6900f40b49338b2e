/** Says which needs the faults of a plan meet, and takes one of them out. */
import type { Topology } from "../../topologies/definition/topology.ts";
import { definitionOf } from "../faults/fault-table.ts";
import type { PlannedFault } from "../faults/fault.ts";
import { needOfFault, NEEDS, type Need } from "../faults/needs.ts";
import type { Plan } from "./plan.ts";

type DesignDisk = Pick<Topology, "fileSystem">;

/**
 * Lists the needs that a run has met, in the order of the scale.
 *
 * @param idleFaults the places in the plan of the faults that made no difference
 */
export function listNeeds(plan: Plan, design: DesignDisk, idleFaults: readonly number[] = []): Need[] {
  const met = new Set(listNeedsOfFaults(plan).filter((_, place) => !idleFaults.includes(place)));
  if (met.has("power-loss") && hasStrictDisk(plan, design)) met.add("strict-posix");
  return NEEDS.filter((need) => need !== "no-fault" && met.has(need));
}

/** Returns the most similar plan that cannot meet a need. That is the plan itself if it never could. */
export function removeNeed(plan: Plan, design: DesignDisk, need: Need): Plan {
  return listNeeds(plan, design).includes(need) ? softenPlan(plan, need) : plan;
}

/** Replaces the faults that meet a need by milder ones. Without strict POSIX, the plan also runs on ext4. */
export function softenPlan(plan: Plan, need: Need): Plan {
  const needs = listNeedsOfFaults(plan);
  const faults = plan.faults.flatMap((planned, place) => (needs[place] === need ? soften(planned, need) : planned));
  return { ...plan, faults, ...(need === "strict-posix" && { disks: { ...plan.disks, fileSystem: "ext4" } }) };
}

/** A write that is cut between pages and followed by a crash is a part of that crash, and needs no full disk. */
function listNeedsOfFaults({ faults }: Plan): Need[] {
  return faults.map(({ fault }, place) => {
    const need = needOfFault(fault);
    const next = faults[place + 1];
    const endsInCrash = next?.afterPrevious === true && definitionOf(next.fault.kind).crash === true;
    return fault.kind === "short-transfer" && need === "full-disk" && endsInCrash ? "kill-or-network" : need;
  });
}

function hasStrictDisk({ disks }: Plan, design: DesignDisk): boolean {
  return (disks.fileSystem ?? design.fileSystem) !== "ext4";
}

/**
 * A node may stop on an error of its disk, so a kill takes the place of such an error too. Otherwise a flaw that any
 * restart shows would seem to need the error.
 */
function soften(planned: PlannedFault, need: Need): PlannedFault[] {
  if (planned.fault.kind === "short-transfer" && need === "strict-posix")
    return [{ ...planned, fault: { ...planned.fault, followsLinux: true } }];
  const { crash, failsCalls, injections } = definitionOf(planned.fault.kind);
  const mayEndNode = (crash === true || failsCalls === true) && injections !== "disk-server";
  if (need === "kill-or-network" || !mayEndNode) return [];
  const { mount: _, ...on } = planned.on;
  return [{ ...planned, on, fault: { kind: "kill" } }];
}
