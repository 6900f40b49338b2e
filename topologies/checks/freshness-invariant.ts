import type { TraceEvent, TraceValue } from "../../host/trace.ts";
import type { CommonFields } from "../fields.ts";
import type { FreshReader } from "../position.ts";
import type { NodeState, StepInvariant } from "../topology.ts";

/** Where a design's nodes report what the invariant compares. */
export interface FreshnessFields<Fields> {
  /** Returns the same object for a node as long as its clock and its knowledge go on; undefined if it is no replica. */
  readonly readerOf: (state: NodeState) => FreshReader | undefined;
  /** The field with the last entry that a primary shows, and the one with the last that a replica does. */
  readonly published: keyof Fields & string;
  readonly applied: keyof Fields & string;
}

/** What a primary had published when a node's clock showed a time. */
interface Published {
  readonly clock: number;
  readonly lsn: number;
}

/** What all primaries had published, as one incarnation of a node could know. */
interface Witness {
  readonly reader: FreshReader;
  /** By epoch, in order of time. Includes epochs that the node does not follow yet. */
  readonly published: Map<number, Published[]>;
}

/**
 * A replica that says how recent its data is has everything that its primary had published by then, even before they
 * met.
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

/** Returns the last LSN that was published before a time, and forgets what is older: claims never go back in time. */
function publishedBefore(time: number, published: Published[]): number {
  const later = published.findIndex(({ clock }) => clock >= time);
  const proved = later < 0 ? published.length : later;
  if (proved > 1) published.splice(0, proved - 1);
  return proved === 0 ? 0 : (published[0]?.lsn ?? 0);
}
