import type { TraceEvent } from "../../../host/trace.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { EpochHistory } from "../epoch-history.ts";
import { rolesOf } from "./invariants.ts";
import type { Metadata } from "../metadata.ts";
import type { NodeRoles } from "../node-roles.ts";

/**
 * A node that begins an epoch keeps the earlier epochs of its data in its history, and no node drops any on its own.
 * Otherwise it would refuse sessions whose positions its data includes, and matching logs would seem to diverge.
 */
export const epochsAreRemembered: StepInvariant = {
  name: "epochs-are-remembered",
  watch() {
    const known = new Map<string, Metadata>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const metadata = rolesOf(state)?.data.metadata;
          const before = known.get(host);
          if (metadata === undefined || metadata === before) continue;
          known.set(host, metadata);
          if (before?.copy !== metadata.copy || before.history === metadata.history) continue;
          const { history, role } = metadata;
          const isNext = history.last !== before.history.last;
          // A replica takes over the history of the primary that it follows.
          if (isNext && role === "replica") continue;
          const lost = before.history.starts.find(({ epoch, after }) => {
            return (!isNext || after <= history.lastStart) && !includes(history, epoch, after);
          });
          if (lost !== undefined)
            return { kind: "invariant-epoch-forgotten", host, epoch: history.last, lost: lost.epoch };
        }
        return undefined;
      },
    };
  },
};

/**
 * An operator never uses one epoch number for two failovers, even if no node that knows the number answers. Otherwise
 * the changes of a lost primary would share their positions with other changes. Each operator is checked separately,
 * because two operators may not know of each other.
 */
export const roundsAreNew: StepInvariant = {
  name: "rounds-are-new",
  watch() {
    const known = new Map<string, Metadata>();
    /** The failover that first used each pair of operator and epoch. */
    const begun = new Map<string, string>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const metadata = rolesOf(state)?.data.metadata;
          if (metadata === undefined || known.get(host) === metadata) continue;
          known.set(host, metadata);
          const { promised: epoch, promisedTo } = metadata;
          if (promisedTo === "") continue;
          const operator = promisedTo.slice(0, promisedTo.lastIndexOf("/"));
          const round = `${operator}/${epoch}`;
          const failover = begun.get(round);
          if (failover === undefined) begun.set(round, promisedTo);
          else if (failover !== promisedTo)
            return { kind: "invariant-round-reused", host: operator, other: host, epoch };
        }
        return undefined;
      },
    };
  },
};

function includes({ starts }: EpochHistory, epoch: number, after: number): boolean {
  return starts.some((start) => start.epoch === epoch && start.after === after);
}

/** A restarted primary resumes its role unless a later epoch exists. Otherwise each restart would need a failover. */
export const restartedGoOn: StepInvariant = {
  name: "restarted-go-on",
  watch() {
    /** By host, the last metadata that named the node as primary, and whether that incarnation has acted as one. */
    const terms = new Map<string, { readonly roles: NodeRoles; readonly metadata: Metadata; readonly led: boolean }>();
    return {
      check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const roles = rolesOf(state);
          const metadata = roles?.data.metadata;
          if (roles === undefined || metadata === undefined) continue;
          const term = terms.get(host);
          const led = state.role === "primary" || (term?.roles === roles && term.led);
          if (metadata.role === "primary") {
            if (term?.metadata !== metadata || term.led !== led) terms.set(host, { roles, metadata, led });
            continue;
          }
          if (term === undefined) continue;
          terms.delete(host);
          const { copy, history, promised } = metadata;
          const epoch = history.last;
          const isSame = copy === term.metadata.copy && epoch === term.metadata.history.last;
          // A primary may stop for other reasons while it runs, for example because it cannot renew its lease.
          if (isSame && promised === epoch && !led) return { kind: "invariant-gave-up", host, epoch };
        }
        return undefined;
      },
    };
  },
};

/**
 * A power loss can undo what a replica had applied since a rewind. If its log has the entries that make its data
 * consistent, it must apply them when it restarts, because only a consistent node can be promoted.
 */
export const restartsAreWhole: StepInvariant = {
  name: "restarts-are-whole",
  watch() {
    const checked = new WeakSet<NodeRoles>();
    return {
      check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const roles = rolesOf(state);
          // Check each incarnation only once. Later, its log may have unpublished entries, which it must not apply.
          if (state.role !== "replica" || roles === undefined || checked.has(roles)) continue;
          checked.add(roles);
          const { copy, history, replica } = roles;
          if (copy === undefined || copy.consistent || replica?.receiver !== undefined) continue;
          const { epoch, lsn: needed } = copy.consistentFrom;
          const { applied } = copy.store;
          if (copy.log.last.lsn >= needed && history.contains(epoch, needed) === true)
            return { kind: "invariant-not-completed", host, applied: applied.lsn, needed };
        }
        return undefined;
      },
    };
  },
};
