import type { TraceEvent, TraceValue } from "../../../host/trace.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { WalStreamFields } from "../events.ts";
import type { NodeRoles } from "../node-roles.ts";
import type { WalStreamNodeState } from "../node.ts";
import type { Primary } from "../primary.ts";

/** Returns a node's internal state, or undefined if the node runs another protocol. */
export function rolesOf(state: NodeState): NodeRoles | undefined {
  return (state as Partial<WalStreamNodeState>).roles;
}

/**
 * A node keeps what it has acknowledged: durable entries survive every crash, and what clients have seen is never
 * undone, as long as the node keeps its copy of the data and its timeline. When it follows the primary of a later
 * epoch, its diverged entries may be removed, and a new copy may start anywhere.
 */
export const positionsNeverRegress: StepInvariant = {
  name: "positions-never-regress",
  watch() {
    const durable = new Map<string, { readonly copy: number; readonly branch: number; readonly flushed: number }>();
    const published = new Map<number, number>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, { ready, role, fields }] of nodes) {
          const { copy, epoch, branch, flushed, published: shown } = fields as WalStreamFields;
          if (typeof copy !== "number" || typeof branch !== "number" || typeof flushed !== "number") continue;
          const before = durable.get(host);
          // Compare with the timeline on which the entries were written: a node switches to another timeline before it
          // truncates its log.
          if (before?.copy === copy && flushed < before.flushed && branch === before.branch) {
            return { kind: "invariant-position-regressed", host, before: before.flushed, now: flushed };
          }
          if (before?.copy !== copy || flushed !== before.flushed) durable.set(host, { copy, branch, flushed });
          if (role !== "primary" || !ready || typeof shown !== "number" || typeof epoch !== "number") continue;
          const seen = published.get(epoch) ?? 0;
          if (shown < seen) return { kind: "invariant-position-regressed", host, before: seen, now: shown };
          if (shown > seen) published.set(epoch, shown);
        }
        return undefined;
      },
    };
  },
};

/**
 * Entries are durable in a node's log before they are applied to its data. Otherwise a crash could leave the data ahead
 * of the log. Also, the position up to which a node considers its data durable never exceeds the applied position, even
 * after a rewind. Otherwise the node could drop a part of its log that it still needs.
 */
export const appliedIsDurable: StepInvariant = {
  name: "applied-is-durable",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, state] of nodes) {
        const { applied, flushed } = state.fields as WalStreamFields;
        if (typeof applied !== "number" || typeof flushed !== "number") continue;
        if (applied > flushed) return { kind: "invariant-applied-not-durable", host, applied, flushed };
        const durable = rolesOf(state)?.copy?.durableLsn ?? 0;
        if (durable > applied) return { kind: "invariant-durable-not-applied", host, applied, durable };
      }
      return undefined;
    },
  }),
};

/**
 * The log keeps all entries that a connected replica, or one being copied to, still needs, and those that a crash could
 * remove from the data. For disconnected replicas, it keeps as much as the settings say.
 */
export const logIsKept: StepInvariant = {
  name: "log-is-kept",
  watch() {
    const bases = new Map<string, { readonly copy: TraceValue; readonly base: number }>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const { base, needed, copy } = state.fields as WalStreamFields;
          if (typeof base !== "number") continue;
          if (typeof needed === "number" && base > needed)
            return { kind: "invariant-log-not-kept", host, base, needed };
          const before = bases.get(host);
          if (before !== undefined && before.copy === copy && before.base === base) continue;
          bases.set(host, { copy, base });
          const roles = rolesOf(state);
          if (roles?.copy === undefined) continue;
          const { durableLsn: durable, log } = roles.copy;
          if (base > durable) return { kind: "invariant-log-ahead-of-data", host, base, durable };
          const { keptBytes, mostKeptBytes: maxKeptBytes } = roles.context.settings;
          const min = Math.min(keptBytes, maxKeptBytes);
          if (before?.copy === copy && log.bytes < min)
            return { kind: "invariant-log-too-short", host, bytes: log.bytes, least: min };
        }
        return undefined;
      },
    };
  },
};

/**
 * A change that is over, or was given up, no longer locks its keys, nor counts as waiting. Otherwise nobody could
 * change them any more, or the primary would refuse all changes sooner or later.
 */
export const changesUnlock: StepInvariant = {
  name: "changes-unlock",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, state] of nodes) {
        const { executor, primary } = rolesOf(state) ?? {};
        const keys = executor?.inspect().forgottenKeys ?? 0;
        if (keys > 0) return { kind: "invariant-keys-locked", host, keys };
        const { isPublishing = true, unpublishedBytes: bytes = 0 } = primary?.publication ?? {};
        if (!isPublishing && bytes !== 0) return { kind: "invariant-bytes-waiting", host, bytes };
      }
      return undefined;
    },
  }),
};

/** A replica has only entries that are durable on its primary, and shows only those that may be read there. */
export const replicasStayBehind: StepInvariant = {
  name: "replicas-stay-behind",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [primary, { ready, role, fields: limits }] of nodes) {
        // A primary that has just restarted does not know yet what it had published.
        if (role !== "primary" || !ready) continue;
        const { epoch, flushed, shown } = limits as WalStreamFields;
        if (typeof epoch !== "number" || typeof flushed !== "number" || typeof shown !== "number") continue;
        for (const [host, { role: other, fields }] of nodes) {
          if (other !== "replica" || (fields as WalStreamFields).epoch !== epoch) continue;
          const ahead = [
            [(fields as WalStreamFields).flushed, flushed],
            [(fields as WalStreamFields).applied, shown],
          ].find(([place, limit]) => typeof place === "number" && place > (limit as number));
          if (ahead === undefined) continue;
          const [place, limit] = ahead as [number, number];
          return { kind: "invariant-ahead-of-primary", host, other: primary, epoch, place, limit };
        }
      }
      return undefined;
    },
  }),
};

/** A primary stores its new role before it acts as a replica. Otherwise a crash would make it the primary again. */
export const endedTermsStayOver: StepInvariant = {
  name: "ended-terms-stay-over",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, state] of nodes) {
        const metadata = state.role === "replica" ? rolesOf(state)?.data.metadata : undefined;
        if (metadata?.role !== "primary") continue;
        return { kind: "invariant-term-not-over", host, epoch: metadata.history.last };
      }
      return undefined;
    },
  }),
};

/**
 * A node that has heard of a later epoch does not begin to lead an earlier one: another node may be the primary by now.
 */
export const replacedStayReplaced: StepInvariant = {
  name: "replaced-stay-replaced",
  watch() {
    const known = new WeakSet<Primary>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const roles = state.role === "primary" ? rolesOf(state) : undefined;
          const primary = roles?.primary;
          if (roles === undefined || primary === undefined || known.has(primary)) continue;
          known.add(primary);
          const { heardEpoch: later } = roles.inspect();
          if (later > primary.epoch) return { kind: "invariant-leads-again", host, epoch: primary.epoch, later };
        }
        return undefined;
      },
    };
  },
};

/**
 * A node that has promised an epoch never follows or serves an earlier one, even after a crash. A node must have
 * promised an epoch by the time it switches to that epoch's timeline.
 */
export const promisesAreKept: StepInvariant = {
  name: "promises-are-kept",
  watch() {
    const made = new Map<string, { readonly copy: number; readonly promised: number }>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, { ready, fields }] of nodes) {
          const { copy, epoch, promised, branch = 0 } = fields as WalStreamFields;
          if (typeof copy !== "number" || typeof epoch !== "number" || typeof promised !== "number") continue;
          // Switching timelines may remove entries that the node acknowledged to earlier primaries, so it needs the
          // promise.
          if (branch > promised) {
            return { kind: "invariant-promise-broken", host, before: branch, now: promised };
          }
          const before = made.get(host);
          const kept = before?.copy === copy ? before.promised : 0;
          if (promised < kept) return { kind: "invariant-promise-broken", host, before: kept, now: promised };
          if (ready && epoch < promised)
            return { kind: "invariant-promise-broken", host, before: promised, now: epoch };
          if (before?.copy !== copy || promised > kept) made.set(host, { copy, promised });
        }
        return undefined;
      },
    };
  },
};
