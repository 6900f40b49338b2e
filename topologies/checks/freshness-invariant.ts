import type { TraceEvent, TraceValue } from "../../host/trace.ts";
import type { CommonFields } from "../definition/fields.ts";
import type { FreshReader } from "../operations/position.ts";
import type { StepInvariant } from "../definition/step-invariant.ts";
import type { NodeState } from "../definition/topology.ts";

/** Where a design's nodes report what the invariant compares. */
export interface FreshnessFields<Fields> {
  /** Returns a replica's reader, if any. It must stay the same object until the node's clock or knowledge is reset. */
  readonly readerOf: (state: NodeState) => FreshReader | undefined;
  /** The names of the fields that hold the last entry visible on a primary, and the last one applied on a replica. */
  readonly published: keyof Fields & string;
  readonly applied: keyof Fields & string;
}

/** What a primary had published when a node's clock showed a time. */
interface Published {
  readonly clock: number;
  readonly lsn: number;
}

/** The history of what the primaries have published, timed by the clock of one incarnation of a replica. */
interface Witness {
  readonly reader: FreshReader;
  /** By epoch, in order of time. Includes epochs that the node does not follow yet. */
  readonly published: Map<number, Published[]>;
}

/**
 * A replica that claims to be up to date as of some time must have every entry that its primary had published by then.
 * This includes entries that were published before the replica connected.
 */
export const freshnessIsTrue = <Fields>({ readerOf, ...names }: FreshnessFields<Fields>): StepInvariant => ({
  name: "freshness-is-true",
  watch() {
    const published = new Map<number, { readonly copy: TraceValue; readonly lsn: number }>();
    const witnesses = new Map<string, Witness>();
    return {
      check(nodes): TraceEvent | undefined {
        const risen: number[] = [];
        for (const { role, fields } of nodes.values()) {
          const { epoch, copy } = fields as CommonFields;
          const lsn = fields[names.published];
          if (role !== "primary" || typeof epoch !== "number" || typeof lsn !== "number") continue;
          const known = published.get(epoch);
          // The number of an epoch is used again if only its primary knew of it and has lost its disk.
          const isAnother = known !== undefined && known.copy !== copy;
          if (isAnother) for (const witness of witnesses.values()) witness.published.delete(epoch);
          if (known !== undefined && !isAnother && lsn <= known.lsn) continue;
          published.set(epoch, { copy, lsn });
          risen.push(epoch);
        }
        for (const [host, state] of nodes) {
          const reader = state.role === "replica" ? readerOf(state) : undefined;
          if (reader === undefined) continue;
          const { epoch } = state.fields as CommonFields;
          const applied = state.fields[names.applied];
          let witness = witnesses.get(host);
          const isNew = witness?.reader !== reader;
          if (witness === undefined || isNew) witnesses.set(host, (witness = { reader, published: new Map() }));
          const { asOf } = reader;
          if (asOf !== undefined && typeof epoch === "number" && typeof applied === "number") {
            const needed = publishedBefore(asOf, witness.published.get(epoch) ?? []);
            if (applied < needed) return { kind: "invariant-not-fresh", host, epoch, applied, needed };
          }
          for (const each of isNew ? published.keys() : risen) {
            const entry = { clock: reader.now, lsn: published.get(each)?.lsn ?? 0 };
            const earlier = witness.published.get(each);
            if (earlier === undefined) witness.published.set(each, [entry]);
            else earlier.push(entry);
          }
        }
        return undefined;
      },
    };
  },
});

/** Returns the last LSN published before `time`. Drops older records, since a replica never claims an earlier time. */
function publishedBefore(time: number, published: Published[]): number {
  const later = published.findIndex(({ clock }) => clock >= time);
  const proved = later < 0 ? published.length : later;
  if (proved > 1) published.splice(0, proved - 1);
  return proved === 0 ? 0 : (published[0]?.lsn ?? 0);
}
