import type { MessageId } from "../../messages/english.ts";
import type { Scene } from "../../explain/picture/scene.ts";
import type { Network } from "./network.ts";
import { ringsOf } from "./rings.ts";
import type { Stage } from "./stage.ts";

/** A mark: the classes that make it, its explanation, and the text in its sample. */
export type LegendEntry = readonly [look: string, id: MessageId, sample?: string];

/** The legend explains the marks that are too small to have their own label. */
const LEGEND: readonly LegendEntry[] = [
  ["chip cell in-term", "picture-legend-term", "5·t2"],
  ["chip cell committed", "picture-cell-committed"],
  ["chip cell durable uncommitted", "picture-legend-uncommitted"],
  ["chip cell unsynced", "picture-cell-unsynced"],
  ["chip cell uncertain", "picture-cell-uncertain"],
  ["chip cell acknowledged", "picture-acknowledged", "✓"],
  ["chip badge open", "picture-unacknowledged", "?"],
  ["chip cell lost", "picture-cell-lost"],
  ["chip cell stranded", "picture-cell-stranded"],
  ["chip cell harmed", "picture-legend-harmed"],
  ["chip badge replaces", "picture-replaces", "✕"],
  ["chip cell empty", "picture-legend-empty", "–"],
  ["chip cell absent", "picture-legend-absent"],
  ["chip cell trimmed", "picture-legend-trimmed", "·"],
  ["label skip", "picture-legend-skip", "⋮"],
  ["chip outdated", "picture-outdated"],
  ["shadowed", "picture-outdated", "x = 1"],
  ["chip table held", "picture-legend-held", "r1"],
  ["chip table writing", "picture-table-writing"],
  ["chip table unfinished", "picture-table-unfinished"],
  ["chip table merging", "picture-table-merging"],
  ["chip table obsolete", "picture-table-obsolete"],
  ["chip table deleted", "picture-table-deleted"],
  ["chip table missing", "picture-table-missing"],
  ["chip tag ballots", "picture-legend-ballots", "●○"],
  ["chip group replica", "picture-legend-group", "g1"],
  ["chip group leads", "picture-legend-leads", "★"],
  ["chip group closed", "picture-legend-closed"],
  ["chip moving", "picture-legend-moving"],
  ["timer election", "picture-timer-election"],
  ["timer lease", "picture-timer-lease"],
  ["link pressable", "picture-legend-pressable"],
];

/** Returns the CSS classes of all shapes in a frame. */
export function looksOf(scene: Scene, stage: Stage, { links }: Network): string[] {
  const shapes = stage.cards.flatMap((card) => card.shapes);
  return [
    ...[...shapes, ...links, ...ringsOf(scene, stage, 0)].map(({ look }) => look),
    ...shapes.flatMap(({ lines = [] }) => lines.map(({ look = "" }) => look)),
  ];
}

/** Returns the entries that explain some marks, in the order of the legend. */
export function legendOf(looks: Iterable<string>): LegendEntry[] {
  const marks = [...new Set(looks)].map((look) => look.split(" "));
  return LEGEND.filter(([look]) => marks.some((classes) => look.split(" ").every((name) => classes.includes(name))));
}
