import type { NodeState, StepInvariant } from "../../topology.ts";
import type { SupervisedNodeState } from "../supervised/node.ts";
import type { LeaseState } from "../supervised/supervisor.ts";

function leaseOf(state: NodeState): LeaseState | undefined {
  return (state as SupervisedNodeState).lease;
}

/** The latest renewal of the lease. */
interface Renewal {
  readonly holder: string;
  /** When the holder asked for it, on the clock of each supervisor that ran. See {@link clockOf}. */
  readonly at: ReadonlyMap<string, number>;
}

/**
 * The part of the term that must have passed before another node takes the lease. The rest allows for clocks that
 * drift.
 */
const PART = 0.9;

/** A node takes the lease of another one only after its term, and carries out a failover only with the lease. */
export const leaseExcludesOthers: StepInvariant = {
  name: "lease-excludes-others",
  watch() {
    const acting = new Set<string>();
    let latest: Renewal | undefined;
    return {
      check(nodes) {
        const holder = nodes.get(latest?.holder ?? "");
        if (holder !== undefined && leaseOf(holder)?.released === true) latest = undefined;
        for (const [host, state] of nodes) {
          const lease = leaseOf(state);
          if (lease === undefined) continue;
          const { renewed, acts, now, term } = lease;
          const begins = acts && !acting.has(host);
          if (begins) acting.add(host);
          else if (!acts) acting.delete(host);
          if (begins && (renewed === undefined || now - renewed > term)) return { kind: "invariant-no-lease", host };
          const passed = (renewed ?? -Infinity) - (latest?.at.get(clockOf(host, lease)) ?? -Infinity);
          // Otherwise the node still has the lease, or does not know yet that it has lost it.
          if (renewed === undefined || passed <= 0) continue;
          if (latest !== undefined && latest.holder !== host && passed < PART * term)
            return { kind: "invariant-lease-shared", host, other: latest.holder };
          latest = { holder: host, at: timesOf(nodes, now - renewed) };
        }
        return undefined;
      },
    };
  },
};

/**
 * Names a supervisor's clock. Times from before a restart cannot be compared with later ones: a power loss resets the
 * clock.
 */
function clockOf(host: string, { incarnation }: LeaseState): string {
  return `${host}/${incarnation}`;
}

/** Returns the time that was `age` ago on the clock of each supervisor. */
function timesOf(nodes: ReadonlyMap<string, NodeState>, age: number): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  for (const [host, state] of nodes) {
    const lease = leaseOf(state);
    if (lease !== undefined) times.set(clockOf(host, lease), lease.now - age);
  }
  return times;
}

/**
 * At no true moment do two nodes rely on the lease, each by its own clock. So the margin between the end of its use and
 * its expiry covers the drift of their clocks.
 */
export const leaseHasOneUser: StepInvariant = {
  name: "lease-has-one-user",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>) {
      let other: string | undefined;
      for (const [host, state] of nodes) {
        const lease = leaseOf(state);
        if (lease?.renewed === undefined || lease.now - lease.renewed > lease.usable) continue;
        if (other !== undefined) return { kind: "invariant-lease-shared", host, other };
        other = host;
      }
      return undefined;
    },
  }),
};

/**
 * A lease counts from when its holder asked for it. If it counted from the answer, it would last longer here than for
 * the others.
 */
export const leaseCountsFromRequest: StepInvariant = {
  name: "lease-counts-from-request",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>) {
      for (const [host, state] of nodes) {
        const { renewed = 0, requested = renewed } = leaseOf(state) ?? {};
        if (renewed > requested) return { kind: "invariant-lease-too-long", host, time: renewed - requested };
      }
      return undefined;
    },
  }),
};

/** A primary that cannot renew its lease stops before another node may take it. */
export const leaseEndsPrimary: StepInvariant = {
  name: "lease-ends-primary",
  watch() {
    /**
     * How often a primary has done its periodic work since its lease was found to have expired, and when last, by host.
     */
    const late = new Map<string, { readonly ticked: number; readonly ticks: number }>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const { now = 0, renewed = now, term = Infinity } = leaseOf(state) ?? {};
          const age = now - renewed;
          if (state.role !== "primary" || !state.ready || age <= term) {
            late.delete(host);
            continue;
          }
          const { ticked } = state as SupervisedNodeState;
          const before = late.get(host);
          if (before?.ticked === ticked) continue;
          // A process that was stopped first does all its overdue work at once.
          const ticks = (before?.ticks ?? -1) + 1;
          if (ticks > 1) return { kind: "invariant-lease-over", host, age, term };
          late.set(host, { ticked, ticks });
        }
        return undefined;
      },
    };
  },
};

/**
 * A primary renews its lease in good time. Otherwise it would give its role up again and again, although nothing fails.
 */
export const leaseIsRenewed: StepInvariant = {
  name: "lease-is-renewed",
  watch() {
    /**
     * How often a primary has done its periodic work since its renewal was found to be late, and when last, by host.
     */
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
