/** The chart of what became of each write in the same failure. */

import { designName, fullName } from "../../messages/design-names.ts";
import { say, type Language } from "../../messages/render.ts";
import { hasRow, RECORDED_ENTRIES, type HazardEntry } from "../hazard-table.ts";
import { selectRows, type ShownModes } from "./charted-designs.ts";
import { hasLoss, PRIMARY_HAZARDS, type LastWrites } from "./last-writes.ts";
import type { PrimaryHazardId } from "../../scenarios/hazards/all.ts";

export type FateHazard = PrimaryHazardId;

export const FATE_HAZARDS = PRIMARY_HAZARDS.map(({ id }) => id as FateHazard);

/** What each hazard does to the primary. */
export const PRIMARY_FATES: Readonly<
  Record<FateHazard, { readonly how: "down" | "cut"; readonly keepsDisk: boolean }>
> = {
  partition: { how: "cut", keepsDisk: true },
  crash: { how: "down", keepsDisk: true },
  "disk-lost": { how: "cut", keepsDisk: false },
};

export interface FateRow extends LastWrites {
  readonly design: string;
  readonly scenario: string;
  /** Whether the run was recorded with the product, because the report has none. */
  readonly recorded: boolean;
}

/** @param entries those of the report */
export function fateRows(entries: readonly HazardEntry[], hazard: FateHazard, modes: ShownModes): FateRow[] {
  const wanted = PRIMARY_HAZARDS.find(({ id }) => id === hazard)?.column.name;
  const rows = new Map<string, FateRow>();
  for (const entry of [...RECORDED_ENTRIES, ...entries]) {
    const { scenario, topology: design, lastWrites } = entry;
    if (scenario !== wanted || entry.case !== null || !hasRow(design)) continue;
    if (lastWrites !== undefined) {
      rows.set(design, { ...lastWrites, design, scenario, recorded: RECORDED_ENTRIES.includes(entry) });
    } else if (rows.get(design)?.lost === 0 && entry.data?.harms.some(({ harm }) => harm === "lost-writes")) {
      // The recorded run would deny a loss that the report has found.
      rows.delete(design);
    }
  }
  return selectRows([...rows.values()], modes);
}

export function fateTitle(rows: readonly FateRow[], hazard: FateHazard, language: Language): string {
  const when = say(language, `chart-when-${hazard}`);
  const losers = rows.filter(hasLoss);
  const counts = { when, count: losers.length, of: rows.length };
  const unknown = rows.filter(({ lost }) => lost === null).length;
  if (unknown > 0) return say(language, "chart-fates-unknown", { ...counts, unknown });
  const [loser] = losers;
  if (loser === undefined) return say(language, "chart-fates-none", { when });
  const all = losers.filter(({ lost }) => lost === "all").length;
  if (losers.length > 1) return say(language, all > 0 ? "chart-fates-all" : "chart-fates-several", { ...counts, all });
  return say(language, "chart-fates-only", { when, design: fullName(loser.design, language) });
}

/** Names the designs that lost all their data; undefined if there are none. */
export function totalLossText(rows: readonly FateRow[], language: Language): string | undefined {
  const designs = rows.filter(({ lost }) => lost === "all").map(({ design }) => fullName(design, language));
  if (designs.length === 0) return undefined;
  return say(language, "chart-fates-everything", { designs: designs.join(say(language, "list-semicolon")) });
}

/** Says why Raft kept what asynchronous WAL streaming lost; returns no sentences unless the rows show that reason. */
export function fateReason(rows: readonly FateRow[], hazard: FateHazard, language: Language): string[] {
  const loser = rows.find(({ design }) => design === "wal-stream:async");
  const keeper = rows.find(({ design }) => design === "raft:read-index");
  if (loser === undefined || keeper?.lost !== 0) return [];
  const anyWithoutReplicas = ({ faults: [, second = 0] }: FateRow, sent: readonly number[]): boolean =>
    sent.some((before) => before < second);
  const { waiting, kept, unchecked } = keeper.sent;
  const hasWaited = anyWithoutReplicas(keeper, waiting) && !anyWithoutReplicas(keeper, [...kept, ...unchecked]);
  if (!hasWaited || !anyWithoutReplicas(loser, loser.sent.lost)) return [];
  const isLostByPromotion = PRIMARY_FATES[hazard].keepsDisk && loser.resumed === "by-operator";
  return [
    say(language, "chart-fates-reason"),
    ...(isLostByPromotion ? [say(language, "chart-fates-promoted")] : []),
    say(language, "chart-fates-majority", { keeper: designName(keeper.design, language) }),
  ];
}

/** Sums up a row: "5 acknowledged, then lost". */
export function fateSummary({ lost, sent }: LastWrites, language: Language): string {
  if (lost === null) return say(language, "chart-outcome-unknown");
  if (lost === "all") return say(language, "chart-outcome-all");
  const shown = sent.lost.length;
  if (lost > 0) return say(language, shown < lost ? "chart-outcome-lost-more" : "chart-outcome-lost", { lost, shown });
  const waiting = sent.waiting.length;
  return say(language, waiting > 0 ? "chart-outcome-waiting" : "chart-outcome-kept", { waiting });
}
