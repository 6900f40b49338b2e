import type { MonotonicTime } from "../../../host/time.ts";
import type { TraceEvent } from "../../../host/trace.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { WalStreamNodeState } from "../node.ts";
import { rolesOf } from "./invariants.ts";
import { isLogTooLong } from "./leftovers.ts";
import type { LocalCopy } from "../local-copy.ts";
import type { NodeRoles } from "../node-roles.ts";
import { longestSearch, type Replica } from "../replica.ts";

/**
 * How many ticks a node may take to trim a log that is too long. A tick counts only if the node has synced new entries
 * since the previous one. A time limit would blame the node for a slow or stalled disk.
 */
const MAX_TICKS = 4;

/** Returns a function that reports whether a node has done its periodic work since the last call. */
function tickWatch(): (host: string, ticked: MonotonicTime) => boolean {
  const seen = new Map<string, MonotonicTime>();
  return (host, ticked) => {
    if (seen.get(host) === ticked) return false;
    seen.set(host, ticked);
    return true;
  };
}

/** A log that is too long. */
interface LongLog {
  readonly copy: LocalCopy;
  readonly base: number;
  readonly synced: number;
  readonly ticks: number;
}

/**
 * A node soon deletes what it need not keep of its log. Otherwise its disk fills up, however slow or lost a replica is.
 */
export const logsAreTrimmed: StepInvariant = {
  name: "logs-are-trimmed",
  watch() {
    const hasTicked = tickWatch();
    const long = new Map<string, LongLog>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const roles = rolesOf(state);
          if (roles === undefined || !hasTicked(host, (state as WalStreamNodeState).ticked)) continue;
          const { copy } = roles;
          if (copy === undefined || !isLogTooLong(roles) || isHindered(roles)) {
            long.delete(host);
            continue;
          }
          // The node has begun to trim, and how long that takes depends on its disk alone.
          if (copy.inspect().isBecomingDurable || copy.log.inspect().isDropping) continue;
          const { log } = copy;
          const { base, synced } = { base: log.base.lsn, synced: log.synced };
          const before = long.get(host);
          const ticks = before?.copy === copy && before.base === base ? before.ticks : 0;
          if (ticks > MAX_TICKS) return { kind: "invariant-log-untrimmed", host, bytes: log.bytes };
          if (ticks === 0 || synced > (before?.synced ?? 0)) long.set(host, { copy, base, synced, ticks: ticks + 1 });
        }
        return undefined;
      },
    };
  },
};

/** Reports whether a node cannot trim its log now. */
function isHindered({ copy, rewinding }: NodeRoles): boolean {
  return rewinding || copy?.store.fullDisk !== undefined;
}

/** A replica that follows no primary looks for one again and again, even if a node answers late or never. */
export const searchesGoOn: StepInvariant = {
  name: "searches-go-on",
  watch() {
    const hasTicked = tickWatch();
    const searches = new Map<string, { readonly replica: Replica; readonly search: number; readonly ticks: number }>();
    return {
      check(nodes): TraceEvent | undefined {
        for (const [host, state] of nodes) {
          const roles = rolesOf(state);
          if (roles === undefined || !hasTicked(host, (state as WalStreamNodeState).ticked)) continue;
          const { replica, context } = roles;
          const search = state.role === "replica" ? replica?.search : undefined;
          if (replica === undefined || search === undefined) {
            searches.delete(host);
            continue;
          }
          const before = searches.get(host);
          const ticks = before?.replica === replica && before.search === search ? before.ticks + 1 : 0;
          // Measure the search in ticks, because the clock also advances while a process is paused. A node ticks twice
          // per heartbeat interval.
          if ((ticks * context.settings.heartbeat) / 2 > 2 * longestSearch(context.config))
            return { kind: "invariant-search-stuck", host };
          searches.set(host, { replica, search, ticks });
        }
        return undefined;
      },
    };
  },
};
