import { buildArrows, type Arrows } from "../../explain/timeline/arrows.ts";
import { causalFuture, causalPast, type CausalGraph } from "../../explain/timeline/causality.ts";
import { buildLanes, type Lanes, type Machines } from "../../explain/timeline/lanes.ts";
import { greatestLag, lagsOf, type Lag } from "../../explain/timeline/lag.ts";
import { isHandshake } from "../../explain/timeline/message-name.ts";
import type { StateChange } from "../../explain/timeline/state-change.ts";
import type { Duration } from "../../host/time.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { MarkTree } from "./mark-tree.ts";
import { Scales, type ScaleKind } from "./scales.ts";
import { arrowTrees, stripsOf, type Strip } from "./strips.ts";

/** How a mark or message is related to the selection and the search. Flags are combined with OR. */
export const Flag = { PAST: 1, FUTURE: 2, SELECTED: 4, FOUND: 8 } as const;

/** With more clients than this, only the story's clients are drawn above the nodes, so that the nodes stay in view. */
const MAX_ABOVE = 4;

/** The data that the timeline shows. */
export interface Shown {
  readonly records: readonly TraceRecord[];
  readonly machines: Machines;
  readonly causes: CausalGraph;
  /** The record that shows the violation. */
  readonly violation: TraceRecord | undefined;
  /** The changes of node states, in order. Without them, no lag is shown. */
  readonly states?: readonly StateChange[];
}

/** A run prepared for drawing. Only its flags change later. */
export class TimelineModel {
  readonly records: readonly TraceRecord[];
  readonly lanes: Lanes;
  readonly arrows: Arrows;
  readonly scales: Scales;
  /** The strips of each lane. */
  readonly strips: readonly (readonly Strip[])[];
  readonly arrowTrees: Readonly<Record<ScaleKind, MarkTree>>;
  /**
   * The times at which messages were sent, and at which messages were lost, in order. Their density is computed from
   * them.
   */
  readonly sent: Readonly<Record<ScaleKind, Float64Array>>;
  readonly lost: Readonly<Record<ScaleKind, Float64Array>>;
  /** How far each replica is behind, by host, and the greatest of all lags. */
  readonly lags: ReadonlyMap<string, Lag>;
  readonly greatestLag: Duration;
  private readonly causes: CausalGraph;

  /** @param explained the machines that the story is about */
  constructor({ records, machines, causes, violation, states = [] }: Shown, explained: readonly string[] = []) {
    this.records = records;
    this.causes = causes;
    const { clients } = machines;
    const above = clients.length <= MAX_ABOVE ? clients : clients.filter((client) => explained.includes(client));
    this.lanes = buildLanes(records, machines, violation, above);
    this.arrows = buildArrows(records, isHandshake);
    this.scales = new Scales(Float64Array.from(records, ({ time }) => time));
    this.strips = this.lanes.lanes.map(stripsOf);
    this.arrowTrees = arrowTrees(this.arrows);
    const { start, startRank, fate } = this.arrows;
    this.sent = { time: start, rank: startRank };
    const lost = (places: Float64Array): Float64Array => places.filter((_place, arrow) => fate[arrow] === 1);
    this.lost = { time: lost(start), rank: lost(startRank) };
    this.lags = lagsOf(records, states);
    this.greatestLag = Math.max(1, ...[...this.lags.values()].map((lag) => greatestLag(lag, records)));
  }

  /**
   * Returns the flags of all records: the causal past and future of the selected one, and the matches of the search.
   *
   * @param found contains 1 for each matching record; undefined without a search
   */
  flagsOf(selected: number | undefined, found: Uint8Array | undefined): Uint8Array {
    const flags = new Uint8Array(this.records.length);
    const chosen = selected === undefined ? undefined : this.records[selected];
    const past = chosen === undefined ? undefined : causalPast(this.causes, chosen.event);
    const future = chosen === undefined ? undefined : causalFuture(this.causes, chosen.event);
    for (const { index, event } of this.records) {
      let flag = found?.[index] === 1 ? Flag.FOUND : 0;
      if (chosen !== undefined) {
        if (index === selected) flag |= Flag.SELECTED;
        // Within a kernel event, records are in causal order.
        else if (event === chosen.event) flag |= index < chosen.index ? Flag.PAST : Flag.FUTURE;
        else if (past?.[event] === 1) flag |= Flag.PAST;
        else if (future?.[event] === 1) flag |= Flag.FUTURE;
      }
      flags[index] = flag;
    }
    return flags;
  }

  /** Copies the flags of records to the marks and messages that show them. */
  applyFlags(flags: Uint8Array): void {
    this.lanes.lanes.forEach(({ marks }, lane) => {
      for (const strip of this.strips[lane] ?? []) {
        const of = (at: number): number => {
          const mark = strip.marks[at] as number;
          return (flags[marks.startRank[mark] as number] as number) | (flags[marks.endRank[mark] as number] as number);
        };
        strip.trees.time.flag(of);
        strip.trees.rank.flag(of);
      }
    });
    const { startRank, endRank } = this.arrows;
    const of = (arrow: number): number => {
      const sent = flags[startRank[arrow] as number] as number;
      const ended = flags[endRank[arrow] as number] as number;
      // A message belongs to the past or future only if both its ends do, or if one of them is selected.
      const way = Flag.PAST | Flag.FUTURE;
      const both = sent & ended & way;
      const chosen = (sent | ended) & Flag.SELECTED;
      const beside = chosen === 0 ? 0 : (sent | ended) & way;
      return both | beside | chosen | ((sent | ended) & Flag.FOUND);
    };
    this.arrowTrees.time.flag(of);
    this.arrowTrees.rank.flag(of);
  }

  /**
   * Returns the previous or next record of the same lane, or undefined at its ends. Records without a lane count as one
   * lane.
   */
  neighbour(rank: number, step: 1 | -1): number | undefined {
    const lane = this.lanes.laneOf[rank] ?? -1;
    for (let at = rank + step; at >= 0 && at < this.records.length; at += step) {
      if (this.lanes.laneOf[at] === lane) return at;
    }
    return undefined;
  }

  /** Returns the record of a lane that is nearest to another record in the trace. */
  nearestIn(lane: number, rank: number): number | undefined {
    for (let away = 0; away < this.records.length; away++) {
      if (this.lanes.laneOf[rank - away] === lane) return rank - away;
      if (this.lanes.laneOf[rank + away] === lane) return rank + away;
    }
    return undefined;
  }
}
