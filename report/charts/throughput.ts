/** The chart of peak throughput, with reads from the primary and with reads from replicas. */

import { readPromiseOf } from "../../evaluation/choice/guarantees.ts";
import { concurrencyOf } from "../../evaluation/figures/concurrency.ts";
import { FACTOR_THAT_MATTERS, type Figure } from "../../evaluation/figures/figures.ts";
import type { Measurements } from "../../evaluation/saved/measurements.ts";
import { say, type Language } from "../../messages/render.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { designRows, figureIn } from "../designs/design-rows.ts";
import { formatRange, selectRows, type ShownModes } from "./charted-designs.ts";

export interface ThroughputRow {
  readonly design: string;
  readonly topology: Topology;
  readonly primary: Figure;
  readonly replicas: Figure | undefined;
  /** What the mode promises of reads from replicas. */
  readonly replicaReads: "fresh" | "stale";
  /** The requests in progress for which the peak holds. */
  readonly concurrency: number | undefined;
}

export function throughputRows(measurements: Measurements, modes: ShownModes): ThroughputRow[] {
  const rows = selectRows(designRows(measurements, ["highest-rate", "replica-rate"]), modes);
  return rows.flatMap((row): ThroughputRow | [] => {
    const { design, topology } = row;
    const primary = figureIn(row, "highest-rate");
    if (topology === undefined || primary === undefined) return [];
    return {
      design,
      topology,
      primary,
      replicas: figureIn(row, "replica-rate"),
      replicaReads: readPromiseOf(topology, "replica") === "linearizable" ? "fresh" : "stale",
      concurrency: concurrencyOf(topology, measurements),
    };
  });
}

export function throughputTitle(rows: readonly ThroughputRow[], language: Language): string {
  const stale = highestGain(rows.filter(({ replicaReads }) => replicaReads === "stale"));
  const fresh = highestGain(rows.filter(({ replicaReads }) => replicaReads === "fresh"));
  if (stale !== undefined && fresh !== undefined && Math.max(stale, fresh) >= FACTOR_THAT_MATTERS)
    return say(language, "chart-throughput-gain", { stale: stale.toFixed(1), fresh: fresh.toFixed(1) });
  const values = rows.map(({ primary }) => primary.value);
  return say(language, "chart-throughput-range", { range: formatRange(values, "per-second", language) });
}

/** Says why shards lose throughput if replicas answer the reads; undefined unless they do. */
export function throughputReason(rows: readonly ThroughputRow[], language: Language): string | undefined {
  const gain = highestGain(rows.filter(({ design }) => design === "sharded:read-index"));
  return gain !== undefined && gain < 1 ? say(language, "chart-throughput-shards") : undefined;
}

/** Returns the largest factor by which reads from replicas change the throughput of one design. */
function highestGain(rows: readonly ThroughputRow[]): number | undefined {
  const gains = rows.flatMap(({ primary, replicas }) =>
    replicas === undefined || primary.value === 0 ? [] : replicas.value / primary.value,
  );
  return gains.length === 0 ? undefined : Math.max(...gains);
}
