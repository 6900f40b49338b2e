/** What a profile learns about the procedures of a design, such as a snapshot or the move of a shard. It is plain data. */

import type { Step } from "../../runs/faults/trigger.ts";
import type { Duration } from "../kit.ts";
import type { DesignProfile } from "../profile/design-profile.ts";

/** The state of a cluster when a procedure begins. Its subject is the node that it is about. */
const STATES = ["healthy", "subject-lags", "after-failover", "bare-quorum", "subject-away"] as const;
export type ClusterState = (typeof STATES)[number];

/** What makes a design begin a procedure. */
export type Occasion = {
  /** The place of the subject among the nodes. */
  readonly subject: number;
  /** Whether the design has its smallest limits, so that logs are short and copies have several parts. */
  readonly hasSmallLimits: boolean;
} & (
  | { readonly kind: "change" | "failover" | "catch-up" | "rejoin" | "restart" }
  | { readonly kind: "action"; readonly action: string }
);

/** An occasion in a state. All runs of a situation are alike until the procedure begins. */
export interface Situation {
  readonly occasion: Occasion;
  readonly state: ClusterState;
  /** The place of the node that is the primary at first. */
  readonly primary: number;
}

/** A node by its place, or a host of another kind. An "operator" carries out an action of the plan. */
export type Party = number | "client" | "operator" | "on-call" | "service";

/** A kind of message that a procedure sends, or of event that it traces. */
export interface ProcedureStep {
  readonly step: Step;
  /** The first host that took it. */
  readonly by: Party;
  /** The receiver of the first message. */
  readonly to?: Party;
  /** The times at which any host took it, counted from the beginning of the procedure. */
  readonly times: readonly Duration[];
}

/** A procedure, as it went in one situation. */
export interface Procedure extends Situation {
  readonly lasts: Duration;
  /** The steps that a fault-free cluster does not take, in their order. */
  readonly steps: readonly ProcedureStep[];
}

export interface ProcedureProfile {
  /** The messages of a fault-free cluster and its clients. Their times count from when the cluster is ready. */
  readonly calm: Procedure;
  /** The procedures of a healthy cluster. */
  readonly healthy: readonly Procedure[];
  /** The same in the other states, each with the steps that it lacks in a healthy cluster. A later part of the profile adds them. */
  readonly troubled?: readonly Procedure[];
}

/** Lists the states in which a procedure can begin. */
export function listStates({ kind }: Occasion, { movesPrimary, nodes }: DesignProfile): ClusterState[] {
  // These occasions need all other nodes, and take their subject away by themselves.
  const isReturn = kind === "catch-up" || kind === "rejoin";
  const isPossible: Readonly<Record<ClusterState, boolean>> = {
    healthy: true,
    "subject-lags": nodes > 1 && !isReturn,
    "after-failover": movesPrimary && kind !== "rejoin",
    "bare-quorum": nodes > 2 && kind !== "rejoin",
    "subject-away": nodes > 1 && kind === "action",
  };
  return STATES.filter((state) => isPossible[state]);
}

export function nameProcedure({ occasion }: Situation): string {
  return occasion.kind === "action" ? occasion.action : occasion.kind;
}

export function nameStep(step: Step): string {
  if ("message" in step) return step.message;
  return "event" in step ? step.event : step.call;
}
