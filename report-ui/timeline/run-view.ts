import { batch, computed, effect, signal, untracked, type ReadonlySignal, type Signal } from "@preact/signals";
import type { Message } from "../../host/text/message.ts";
import { Weight } from "../../explain/timeline/glyph.ts";
import type { LaneKind } from "../../explain/timeline/lanes.ts";
import { messageOf } from "../../explain/timeline/record-message.ts";
import type { MessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";
import { isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { matcherOf, type Matcher } from "./search/match.ts";
import { parseQuery, type Query, type Status } from "./search/query.ts";
import { fitInto, including, lengthOf, panned, zoomed, type Range } from "./range.ts";
import type { ScaleKind } from "./scales.ts";
import type { RunSource } from "./run-source.ts";
import { Flag, TimelineModel } from "./timeline-model.ts";

const isCausal = (status: string): boolean => status === "past" || status === "future";

/** The groups of lanes that the reader can hide. */
export const LAYERS = ["faults", "client", "lsm", "network", "messages"] as const;

export type Layer = (typeof LAYERS)[number];

/** With more nodes than this, most LSM trees are folded at first. */
const MAX_TREES = 4;

/** The space to show before and after the steps of an explanation, as a share of their length. */
const MARGIN = 0.12;

/** The state that the screens of a run share: the current moment, the selection and the search. */
export class RunView {
  readonly source: RunSource;
  readonly model: TimelineModel;
  readonly language: ReadonlySignal<Language>;
  /** The current moment: the rank of the last record that has happened. */
  readonly cursor: Signal<number>;
  /**
   * How far the moment is on the way to the next record, from 0 to 1. Only the picture shows what happens in between.
   */
  private readonly beyond = signal(0);
  private hasMoved = false;
  readonly selected = signal<number | undefined>(undefined);
  /** The position up to which the run has been played; undefined while it is not playing. */
  readonly playhead = signal<number | undefined>(undefined);
  /** The last notable event before the playhead. */
  readonly latest: ReadonlySignal<TraceRecord | undefined> = computed(() => {
    if (this.playhead.value === undefined) return undefined;
    return this.records.slice(0, this.cursor.value + 1).findLast(({ index }) => this.weightOf(index) >= Weight.NOTABLE);
  });
  readonly scale = signal<ScaleKind>("time");
  readonly range: Signal<Range>;
  readonly hidden = signal<ReadonlySet<Layer>>(new Set());
  /** The nodes whose LSM tree is not shown below them. */
  readonly folded: Signal<ReadonlySet<string>>;
  readonly search = signal("");
  readonly query: ReadonlySignal<Query> = computed(() => parseQuery(this.search.value));
  /** Contains 1 for each record that matches the search so far; undefined without a search. */
  readonly found = signal<Uint8Array | undefined>(undefined);
  /** The number of matching records. */
  readonly matches = computed(() => this.found.value?.reduce((count, match) => count + match, 0) ?? 0);
  /** Whether the search is still running. */
  readonly searching = signal(false);
  /** The flags of each record; see Flag. */
  readonly flags: ReadonlySignal<Uint8Array>;
  /** The causal past and future of the selection. They are computed only if a search needs them. */
  private readonly causal = computed(() => this.model.flagsOf(this.selected.value, undefined));
  /** Cancels the search. */
  readonly dispose: () => void;

  constructor(source: RunSource, language: ReadonlySignal<Language>) {
    this.source = source;
    this.language = language;
    this.model = new TimelineModel(source, this.explained);
    this.cursor = signal(source.story?.record?.index ?? Math.max(0, source.records.length - 1));
    this.range = signal(this.openingRange());
    this.folded = signal(this.foldedAtFirst());
    this.selected.value = source.violation?.index;
    this.flags = computed(() => this.model.flagsOf(this.selected.value, this.found.value));
    this.dispose = effect(() => this.runSearch());
  }

  /** Returns the part of a violating run that its explanation is about, and otherwise the whole run. */
  private openingRange(): Range {
    const { scales } = this.model;
    const whole = scales.whole("time");
    const { story, violation } = this.source;
    if (story === undefined || violation === undefined) return whole;
    const places = [violation, ...story.context].map(({ index }) => scales.placeOf(index, "time"));
    const [from, to] = [Math.min(...places), Math.max(...places)];
    const margin = Math.max((to - from) * MARGIN, scales.least("time"));
    return zoomed({ from: from - margin, to: to + margin }, whole, scales.least("time"), 1, from);
  }

  /** With many nodes, opens only the LSM trees that the explanation is about, so that all nodes fit on a screen. */
  private foldedAtFirst(): ReadonlySet<string> {
    const { machines } = this.source;
    if (machines.nodes.length <= MAX_TREES) return new Set();
    return new Set(machines.nodes.filter((node) => !this.explained.includes(node)));
  }

  /** The machines that the explanation is about. */
  private get explained(): string[] {
    const { story } = this.source;
    return [story?.record, ...(story?.context ?? [])].flatMap((record) => record?.host ?? []);
  }

  /** The cursor with its fraction; see explain/picture/history.ts. */
  get moment(): number {
    return this.cursor.value + this.beyond.value;
  }

  /** Whether neither the reader nor an address has chosen a moment yet. */
  get isAtOpening(): boolean {
    return !this.hasMoved;
  }

  moveToMoment(moment: number): void {
    untracked(() =>
      batch(() => {
        this.moveTo(Math.floor(moment));
        this.beyond.value = moment - Math.floor(moment);
      }),
    );
  }

  get records(): readonly TraceRecord[] {
    return this.source.records;
  }

  get whole(): Range {
    return this.model.scales.whole(this.scale.value);
  }

  get least(): number {
    return this.model.scales.least(this.scale.value);
  }

  /** The cursor's position on the current scale. */
  get place(): number {
    return this.model.scales.placeOf(this.cursor.value, this.scale.value);
  }

  shows(kind: LaneKind): boolean {
    return !this.hidden.value.has(kind as Layer);
  }

  /** Selects a record, moves the cursor to it, and scrolls to it if it is outside the window. */
  select(rank: number): void {
    if (this.records[rank] === undefined) return;
    batch(() => {
      this.selected.value = rank;
      this.moveTo(rank);
    });
  }

  /**
   * Selects the record of a mark that the reader has clicked. The window stays where it is: a long mark can be seen in
   * it although its record is far away.
   */
  pick(rank: number): void {
    const range = this.range.peek();
    batch(() => {
      this.select(rank);
      this.range.value = range;
    });
  }

  /** Moves the cursor without changing the selection. */
  moveTo(rank: number): void {
    batch(() => {
      this.hasMoved = true;
      this.beyond.value = 0;
      this.cursor.value = Math.min(Math.max(rank, 0), Math.max(0, this.records.length - 1));
      this.range.value = including(this.range.peek(), this.whole, this.place);
    });
  }

  /** Shows what has happened up to a position. */
  playTo(place: number): void {
    batch(() => {
      this.clear();
      this.playhead.value = place;
      this.hasMoved = true;
      this.beyond.value = 0;
      this.cursor.value = Math.max(0, this.model.scales.rankAt(place, this.scale.peek()));
    });
  }

  clear(): void {
    this.selected.value = undefined;
  }

  /** Zooms in on a record. */
  focus(rank: number): void {
    batch(() => {
      this.select(rank);
      const { whole, least: min, place } = this;
      const length = Math.max(lengthOf(whole) / 40, min);
      if (lengthOf(this.range.peek()) <= length * 1.01) return;
      this.range.value = zoomed({ from: place - length / 2, to: place + length / 2 }, whole, min, 1, place);
    });
  }

  setScale(scale: ScaleKind): void {
    const before = this.scale.peek();
    if (scale === before) return;
    batch(() => {
      const { scales } = this.model;
      const range = scales.convert(this.range.peek(), before, scale);
      const playhead = this.playhead.peek();
      if (playhead !== undefined)
        this.playhead.value = scales.convert({ from: playhead, to: playhead }, before, scale).from;
      this.scale.value = scale;
      this.setRange(range);
    });
  }

  setRange(range: Range): void {
    this.range.value = fitInto(range, this.whole, this.least);
  }

  /** Shifts the window by a share of its length. */
  pan(share: number): void {
    const range = this.range.peek();
    this.range.value = panned(range, this.whole, share * lengthOf(range));
  }

  /**
   * Zooms around the anchor. By default, this is the cursor if it is visible, and otherwise the middle of the window.
   */
  zoom(factor: number, anchor?: number): void {
    const range = this.range.peek();
    const { place } = this;
    const inside = place >= range.from && place <= range.to;
    const around = anchor ?? (inside ? place : (range.from + range.to) / 2);
    this.range.value = zoomed(range, this.whole, this.least, factor, around);
  }

  fit(): void {
    this.range.value = this.whole;
  }

  toggle(layer: Layer): void {
    const hidden = new Set(this.hidden.peek());
    if (!hidden.delete(layer)) hidden.add(layer);
    this.hidden.value = hidden;
  }

  /** Shows or hides the LSM tree of a node. */
  fold(host: string): void {
    const folded = new Set(this.folded.peek());
    if (!folded.delete(host)) folded.add(host);
    this.folded.value = folded;
  }

  /** Returns the next or previous match, and wraps around at the ends. */
  nextMatch(step: 1 | -1): number | undefined {
    const found = this.found.peek();
    const count = this.records.length;
    if (found === undefined) return undefined;
    const from = this.cursor.peek();
    for (let away = 1; away <= count; away++) {
      const at = (from + step * away + count * 2) % count;
      if (found[at] === 1) return at;
    }
    return undefined;
  }

  /** Renders a message in the language of the page. */
  say(id: MessageId, params: Message["params"] = {}): string {
    return render({ id, params }, this.language.value);
  }

  /** Returns the sentence of a record in the language of the page. */
  sentence(record: TraceRecord): string {
    return render(messageOf(record.data), this.language.value);
  }

  hasStatus(record: TraceRecord, status: Status): boolean {
    const { kind } = record.data;
    switch (status) {
      case "ok":
        return kind === "client-answered";
      case "failed":
        return isEvent(record.data, "client-refused") && record.data.outcome === "failed";
      case "unknown":
        return isEvent(record.data, "client-refused") && record.data.outcome !== "failed";
      case "wrong":
        return this.weightOf(record.index) >= Weight.WRONG;
      case "violation":
        return record === this.source.violation;
      case "past":
        return ((this.causal.value[record.index] ?? 0) & (Flag.PAST | Flag.SELECTED)) !== 0;
      case "future":
        return ((this.causal.value[record.index] ?? 0) & (Flag.FUTURE | Flag.SELECTED)) !== 0;
    }
  }

  /** Returns the greatest weight of a record's marks; see Weight. */
  weightOf(rank: number): number {
    const { laneOf, markOf, lanes } = this.model.lanes;
    return lanes[laneOf[rank] ?? -1]?.marks.weight[markOf[rank] ?? 0] ?? 0;
  }

  /** Searches the records in slices, so that the page stays responsive. @returns a function that cancels the search */
  private runSearch(): () => void {
    const query = this.query.value;
    // Search again if the language changes, which affects sentences, or the selection, which affects past and future.
    void this.language.value;
    const causal = query.tokens.some(({ field, values }) => field === "status" && values.some(isCausal));
    if (causal) void this.selected.value;
    if (query.tokens.length === 0) {
      batch(() => {
        this.found.value = undefined;
        this.searching.value = false;
      });
      return () => undefined;
    }
    const matches = matcherOf(query, {
      sentence: (record) => this.sentence(record),
      has: (record, status) => this.hasStatus(record, status),
    });
    this.searching.value = true;
    return findRecords(this.records, matches, (marks) =>
      batch(() => {
        this.found.value = marks;
        this.searching.value = false;
      }),
    );
  }
}

/** The number of records to test at a time, which takes about one frame. */
const SLICE = 4000;

/**
 * Tests all records in slices, so that the page stays responsive.
 *
 * @param done called once after the last slice, with 1 at the index of each matching record
 * @returns a function that cancels the search
 */
function findRecords(records: readonly TraceRecord[], matches: Matcher, done: (marks: Uint8Array) => void): () => void {
  const marks = new Uint8Array(records.length);
  let next = 0;
  let timer = setTimeout(poll, 0);
  function poll(): void {
    const end = Math.min(next + SLICE, records.length);
    for (; next < end; next++) {
      if (matches(records[next] as TraceRecord)) marks[next] = 1;
    }
    if (next < records.length) timer = setTimeout(poll, 0);
    else done(marks);
  }
  return () => clearTimeout(timer);
}
