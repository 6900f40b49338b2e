import type { TraceEvent } from "../../../host/trace.ts";
import { freshnessIsTrue } from "../../checks/freshness-invariant.ts";
import type { StepInvariant } from "../../definition/step-invariant.ts";
import type { NodeState } from "../../definition/topology.ts";
import type { SharedDiskFields } from "../events.ts";
import type { ClaimantState } from "../node.ts";
import type { ReaderState } from "../replica.ts";

/**
 * A node replaces another one as the primary only if an operator asks for it. Otherwise a former primary would take its
 * role back, which loses no data, but ends what clients are doing.
 */
export const successorsArePromoted: StepInvariant = {
  name: "successors-are-promoted",
  watch() {
    const owners = new Map<string, string>();
    return {
      check(nodes) {
        for (const [host, state] of nodes) {
          const { claimed: epoch = 0, promoting = false, fields } = state as Partial<ClaimantState>;
          const place = (number: number): string => `${fields?.group ?? ""}/${number}`;
          if (epoch === 0 || owners.has(place(epoch))) continue;
          owners.set(place(epoch), host);
          const other = owners.get(place(epoch - 1)) ?? host;
          if (other !== host && !promoting) return { kind: "invariant-not-promoted", host, other, epoch };
        }
        return undefined;
      },
    };
  },
};

/**
 * Only replicas that read the primary's log report a position that can be compared. Two groups use the same numbers for
 * their epochs, so nodes of several groups are not compared.
 */
export const replicasAreFresh = freshnessIsTrue<SharedDiskFields>({
  readerOf: (state) =>
    (state.fields as SharedDiskFields).group === undefined ? (state as Partial<ReaderState>).reader : undefined,
  published: "sequence",
  applied: "sequence",
});

/** Within an epoch, a primary's position never decreases, because every visible write is durable. */
export const positionsRiseWithinEpoch: StepInvariant = {
  name: "positions-rise-within-epoch",
  watch() {
    const highest = new Map<string, number>();
    return {
      check(nodes) {
        for (const [host, { role, fields }] of nodes) {
          const { sequence, epoch = 0 } = fields as SharedDiskFields;
          if (role !== "primary" || typeof sequence !== "number") continue;
          const key = `${host}/${String(epoch)}`;
          const before = highest.get(key) ?? 0;
          if (sequence < before) return { kind: "invariant-position-regressed", host, before, now: sequence };
          highest.set(key, sequence);
        }
        return undefined;
      },
    };
  },
};

/**
 * A replica leases tables only for its current version, and for reads in progress. Otherwise the primary could never
 * delete them.
 */
export const readsReleaseTables: StepInvariant = {
  name: "reads-release-tables",
  watch: () => ({
    check(nodes: ReadonlyMap<string, NodeState>): TraceEvent | undefined {
      for (const [host, { fields }] of nodes) {
        const versions = (fields as SharedDiskFields).forgotten ?? 0;
        if (versions > 0) return { kind: "invariant-tables-held", host, versions };
      }
      return undefined;
    },
  }),
};
