/** The four charts of the first screen as data. A title states only what the figures under it show. */

import type { Message } from "../../checkers/message.ts";
import type { FigureId } from "../../evaluation/figures/definitions.ts";
import { compareFigures, MIN_SEEDS, type Figure } from "../../evaluation/figures/figures.ts";
import { render, type Language } from "../messages/render.ts";
import { figureIn, type DesignRow } from "./design-rows.ts";
import { familyOf } from "./family.ts";
import { cellText, format, formatIn } from "./format-figure.ts";
import { shortName } from "./names.ts";

export const CHARTED = [
  "write-under-load",
  "writes-back",
  "lost-time",
  "highest-rate",
] as const satisfies readonly FigureId[];

type Charted = (typeof CHARTED)[number];

export interface Bar {
  readonly design: string;
  /** undefined if there is none: the label says why. */
  readonly figure: Figure | undefined;
  readonly label: string;
}

export interface Chart {
  readonly id: Charted;
  readonly title: string;
  /** The best first, and those without a figure last. */
  readonly bars: readonly Bar[];
}

type Measured = Bar & { readonly figure: Figure };

export function chartsOf(rows: readonly DesignRow[], language: Language): Chart[] {
  return CHARTED.map((id) => {
    const bars = rows.map((row) => barOf(row, id, language));
    const measured = bars
      .filter((bar): bar is Measured => bar.figure !== undefined)
      .sort((a, b) => (a.figure.value === b.figure.value ? 0 : isAhead(a.figure, b.figure) ? -1 : 1));
    const missing = bars.filter(({ figure }) => figure === undefined);
    const title = new Titles(measured, language).of(id);
    const isPartial = missing.length > 0 && measured.length > 1;
    return {
      id,
      title: isPartial ? render({ id: "chart-partial", params: { title } }, language) : title,
      bars: [...measured, ...missing],
    };
  });
}

function isAhead(one: Figure, other: Figure): boolean {
  return one.better === "lower" ? one.value < other.value : one.value > other.value;
}

function barOf(row: DesignRow, id: FigureId, language: Language): Bar {
  const { design, mayLose, unverified } = row;
  const figure = figureIn(row, id);
  if (id !== "lost-time" || figure?.value !== 0) return { design, figure, label: cellText(row, id, language).value };
  const doubt = unverified.length > 0 ? "-unverified" : mayLose ? "-unpromised" : "";
  return { design, figure, label: render({ id: `chart-no-loss${doubt}`, params: {} }, language) };
}

class Titles {
  private readonly bars: readonly Measured[];
  private readonly language: Language;

  /** @param bars the best first */
  constructor(bars: readonly Measured[], language: Language) {
    this.bars = bars;
    this.language = language;
  }

  of(id: Charted): string {
    if (this.bars.length < 2) return this.say("chart-too-few-designs");
    // One run proves a loss, whereas a difference in speed takes several seeds.
    if (id === "lost-time") return this.losses();
    if (this.bars.some(({ figure }) => figure.seeds.length < MIN_SEEDS)) return this.say("chart-too-few-seeds");
    return (id === "writes-back" ? this.raftOrStreaming() : undefined) ?? this.ranking(id);
  }

  private ranking(id: Charted): string {
    const [best, worst] = [this.bars[0] as Measured, this.bars.at(-1) as Measured];
    const comparisons = this.bars.map((bar) => (bar === best ? "same" : compareFigures(bar.figure, best.figure).is));
    if (comparisons.includes("open")) return this.say("chart-too-few-seeds");
    const leaders = this.bars.filter((_, place) => comparisons[place] !== "worse");
    if (leaders.length === this.bars.length) return this.say(`chart-tie-${id}`);
    const lead = this.say(`chart-best-${id}`, { designs: this.names(leaders) });
    const [low, high] = [best.figure.value, worst.figure.value].sort((a, b) => a - b) as [number, number];
    if (leaders.includes(worst) || low === 0) return lead;
    return this.say(`chart-gap-${id}`, { lead, worst: this.names([worst]), times: format(high / low, "count") });
  }

  /** Compares the quickest mode of each; undefined if one of the two has none. */
  private raftOrStreaming(): string | undefined {
    const [raft, wal] = ["raft", "wal-stream"].map((family) =>
      this.bars.find(({ design }) => familyOf(design) === family),
    );
    if (raft === undefined || wal === undefined) return undefined;
    const { is } = compareFigures(raft.figure, wal.figure);
    if (is === "open") return this.say("chart-too-few-seeds");
    return this.say(`chart-raft-${is}`, { raft: raft.label, wal: wal.label });
  }

  private losses(): string {
    const all = this.bars.filter(({ figure }) => figure.value === Infinity);
    const some = this.bars.filter(({ figure }) => figure.value > 0 && figure.value < Infinity);
    const worst = some.at(-1);
    if (all.length === 0 && worst === undefined) return this.say("chart-lost-nothing");
    const time = formatIn(worst?.figure.value ?? 0, "ns", this.language);
    const lost = [
      ...(all.length === 0 ? [] : [this.say("chart-lost-all", { designs: this.names(all) })]),
      ...(worst === undefined ? [] : [this.say("chart-lost-some", { designs: this.names(some), time })]),
    ];
    return lost.join(this.say("list-semicolon"));
  }

  private names(bars: readonly Bar[]): string {
    const [one = "", other] = bars.map(({ design }) => shortName(design, this.language));
    if (bars.length > 2) return this.say("chart-designs", { count: bars.length });
    return other === undefined ? one : this.say("chart-both", { one, other });
  }

  private say(id: string, params: Message["params"] = {}): string {
    return render({ id, params }, this.language);
  }
}
