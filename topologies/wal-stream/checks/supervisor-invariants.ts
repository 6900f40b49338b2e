import { limitedRight, type Holding } from "../../checks/limited-right.ts";
import { ofStatements } from "../../checks/statements.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { SupervisedNodeState } from "../supervised/node.ts";
import type { LeaseState } from "../supervised/supervisor.ts";
import type { StreamStatement } from "../statement.ts";

function leaseOf(state: NodeState): LeaseState | undefined {
  return (state as SupervisedNodeState).lease;
}

/**
 * Only one node at a time relies on the lease, and for less time than the others wait before they take it. The holder
 * must count the lease from before its request. Counted from the answer, the lease could outlast the others' wait.
 */
export const primaryLease = limitedRight<Holding & Pick<LeaseState, "seen">, SupervisedNodeState>({
  name: "lease-excludes-others",
  exclusive: "at-a-time",
  held: ({ lease }) =>
    lease?.renewed === undefined ? undefined : [{ until: lease.renewed + lease.usable, seen: lease.seen }],
  // A node that has not seen the lease's current value cannot take it, so its wait begins now at the earliest.
  promised: ({ lease }, { seen }) =>
    lease && lease.wait + (lease.seen.value === seen.value ? lease.seen.since : lease.now),
  checked: ({ lease }) =>
    lease?.renewed === undefined ? undefined : { used: lease.renewed, covered: lease.requested },
  describeOverlap: ({ host: other }, { host }) => ({ kind: "invariant-lease-shared", host, other }),
  describeUnchecked: (host, _, { used, covered }) => ({ kind: "invariant-lease-too-long", host, time: used - covered }),
});

/** A node begins a failover only with the lease. */
export const failoversHaveLease: StepInvariant = {
  name: "failovers-have-lease",
  watch() {
    const acting = new Set<string>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const lease = leaseOf(state);
          if (lease === undefined) continue;
          const { renewed, acts, now, term } = lease;
          const begins = acts && !acting.has(host);
          if (begins) acting.add(host);
          else if (!acts) acting.delete(host);
          if (begins && (renewed === undefined || now - renewed > term)) return { kind: "invariant-no-lease", host };
        }
        return undefined;
      },
    };
  },
};

/** A primary reads and accepts changes only within a term that the store has granted to it. */
export const leaseEndsPrimary = ofStatements<StreamStatement>("lease-ends-primary", () => {
  const ends = new Map<string, number>();
  return (statement, { host }) => {
    if (statement.kind === "lease-changed") ends.set(host, statement.until);
    const isLate = statement.kind === "stream-served" && statement.now > (ends.get(host) ?? -Infinity);
    return isLate ? { kind: "invariant-served-without-lease", host } : undefined;
  };
});

/**
 * A primary renews its lease in good time. Otherwise it would give its role up again and again, although nothing fails.
 */
export const leaseIsRenewed: StepInvariant = {
  name: "lease-is-renewed",
  watch() {
    /** By host, the time of a primary's last tick, and the number of ticks since its renewal became overdue. */
    const late = new Map<string, { readonly ticked: number; readonly ticks: number }>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const { now = 0, renewed = now, asked = 0, due = Infinity, acts = false } = leaseOf(state) ?? {};
          const age = now - renewed;
          // During a failover, the node renews its lease in another way.
          if (state.role !== "primary" || acts || asked > renewed || age <= due) {
            late.delete(host);
            continue;
          }
          const { ticked } = state as SupervisedNodeState;
          const before = late.get(host);
          if (before?.ticked === ticked) continue;
          const ticks = (before?.ticks ?? -1) + 1;
          if (ticks > 1) return { kind: "invariant-lease-unrenewed", host, age };
          late.set(host, { ticked, ticks });
        }
        return undefined;
      },
    };
  },
};
