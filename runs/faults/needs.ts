/** The scale by which a hunt orders its checklist and ranks its findings. */
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import { definitionOf } from "./fault-table.ts";
import type { Fault } from "./fault.ts";

/**
 * What a failure needs, from what production meets most often to what only a standard allows.
 *
 * - `kill-or-network`: a process is killed or paused, a clock is wrong, a disk is slow, or the network fails.
 * - `power-loss`: a power loss on Linux with ext4.
 * - `disk-error`: any error of a disk other than a lack of space.
 * - `strict-posix`: something that POSIX allows, and that Linux with ext4 never does.
 */
export const NEEDS = ["no-fault", "kill-or-network", "full-disk", "power-loss", "disk-error", "strict-posix"] as const;

/** What a failure needs, as one of {@link NEEDS}. */
export type Need = (typeof NEEDS)[number];

/** Sorts the needs that production meets more often first. */
export function compareNeeds(one: Need, other: Need): number {
  return NEEDS.indexOf(one) - NEEDS.indexOf(other);
}

/** What a hunt has found out about the need of a finding. */
export interface FindingNeed {
  /** The last need on the scale in the mildest run that had the finding. */
  readonly needs: Need;
  /** Present if the finding depends so much on chance that its absence from milder runs shows nothing. */
  readonly mayNeedLess?: true;
}

/** Returns the last of some needs on the scale. */
export function findRarestNeed(needs: readonly Need[]): Need {
  return NEEDS.findLast((need) => needs.includes(need)) ?? "no-fault";
}

/** Returns the place of a fault on the scale. What a power loss needs also depends on the disk; see plan-needs.ts. */
export function needOfFault(fault: Fault): Need {
  // Linux returns a short count when the disk fills up during a write.
  if (fault.kind === "short-transfer" && fault.followsLinux === true) return "full-disk";
  if (fault.kind === "disk-error" && fault.code === "ENOSPC") return "full-disk";
  return needOfKind(fault.kind);
}

/** Returns the last place on the scale that a fault of a kind can have, whatever its settings are. */
export function needOfKind(kind: FaultKind): Need {
  switch (kind) {
    // An operator's action is a part of normal operation.
    case "operator":
      return "no-fault";
    case "disk-full":
      return "full-disk";
    case "short-transfer":
      return "strict-posix";
    case "power-loss":
    case "disk-server-crash":
      return "power-loss";
    default: {
      const { damage, failsCalls } = definitionOf(kind);
      return damage !== undefined || failsCalls === true ? "disk-error" : "kill-or-network";
    }
  }
}
