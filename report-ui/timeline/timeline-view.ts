import { batch, computed, signal, type ReadonlySignal } from "@preact/signals";
import { ContentIndex } from "../../explain/contents/content-index.ts";
import type { Pair } from "../../explain/contents/stored-pairs.ts";
import { nameWrite, parseWrite } from "../../explain/timeline/follow.ts";
import { parseQuery } from "../../explain/timeline/query.ts";
import { positionOf } from "../../explain/timeline/row-position.ts";
import type { RunSequence } from "../../explain/timeline/run-sequence.ts";
import type {
  EventRow,
  GapRow,
  RecordRange,
  RowText,
  Sequence,
  SequenceLevel,
  SequenceRow,
} from "../../explain/timeline/sequence.ts";
import type { Message } from "../../host/text/message.ts";
import { partitionPoint } from "../../host/partition-point.ts";
import type { MessageId } from "../../messages/english.ts";
import type { Language } from "../../messages/render.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { Words } from "../picture/words.ts";
import type { RunView } from "../run/run-view.ts";
import type { Period } from "../shell/row-choice.ts";

/** What the nodes' states point out. A file comes with the story's key, to show which table answers a read of it. */
interface FollowedSubject {
  readonly key?: string | undefined;
  readonly value?: string | null;
  readonly file?: string;
}

/** The rows that the timeline shows, and what the reader can do with them. */
export class TimelineView {
  readonly run: RunView;
  readonly model: RunSequence;
  readonly contents: ContentIndex;
  readonly level: ReadonlySignal<SequenceLevel> = computed(
    () => this.run.choice.value.level ?? this.model.defaultLevel,
  );
  /** It always has a row for the selected record. */
  readonly sequence: ReadonlySignal<Sequence> = computed(() => {
    const hidden = this.hiddenSelection.value;
    return hidden === undefined ? this.chosen.value : this.selectRows([...this.pinned.value, hidden]);
  });
  /** The index of the row that has the keyboard's focus: a gap, or else the row of the selected record. */
  readonly activeRow: ReadonlySignal<number> = computed(() =>
    Math.ceil(positionOf(this.sequence.value.rows, this.activeGap.value?.first ?? this.run.cursor.value)),
  );
  readonly words: ReadonlySignal<Words> = computed(() => new Words(this.language, this.run.source.story?.names));
  /** Counts the selections, so that the list also returns to a row that is selected again after scrolling away. */
  readonly selections = signal(0);
  private readonly texts: Readonly<Record<Language, Map<number, RowText>>> = { en: new Map(), "zh-CN": new Map() };
  private readonly opened = signal<readonly RecordRange[]>([]);
  /** Hidden records that the reader has visited. They keep their rows, so that a chain of causes stays in view. */
  private readonly pinned = signal<readonly number[]>([]);
  private readonly activeGap = signal<GapRow | undefined>(undefined);
  private readonly chosen = computed(() => this.selectRows(this.pinned.value));
  /** The story and the address can select any record. */
  private readonly hiddenSelection = computed(() => {
    const record = this.run.cursor.value;
    return rowOf(this.chosen.value, record) === undefined ? record : undefined;
  });
  private readonly parsedSubject = computed((): FollowedSubject => {
    const { followed } = this.sequence.value;
    const name = parseQuery(followed?.query ?? "").tokens[0]?.values[0] ?? "";
    if (followed?.kind === "write") return parseWrite(name);
    if (followed?.kind === "key") return { key: name };
    return followed?.kind === "file" ? { key: this.run.source.story?.keys[0], file: name } : {};
  });

  constructor(run: RunView) {
    this.run = run;
    this.model = run.sequence;
    this.contents = new ContentIndex(run.records, run.source.contents);
  }

  get language(): Language {
    return this.run.language.value;
  }

  get selectedRow(): EventRow | undefined {
    return rowOf(this.sequence.value, this.run.cursor.value);
  }

  get subject(): FollowedSubject {
    return this.parsedSubject.value;
  }

  /** Whether the run is of a user's design, which keeps its data in the building blocks or in its own files. */
  get isOwnDesign(): boolean {
    return this.run.source.hasUnrelatedLogs === true;
  }

  /** Whether any row concerns what is followed. */
  get showsMatch(): boolean {
    return this.sequence.value.rows.some(isMatch);
  }

  /** Whether the reader has added rows to those of the level. */
  get isUnfolded(): boolean {
    return this.opened.value.length > 0 || this.pinned.value.length > 0;
  }

  /** Returns the number of events that a level has within the chosen period. */
  count(level: SequenceLevel): number {
    return this.model.count(level, this.run.choice.value.follow, this.scope);
  }

  /** Whether a write is the followed one, or one of the followed key. */
  follows({ key, value }: Pair): boolean {
    const { subject } = this;
    return (
      subject.file === undefined && key === subject.key && (subject.value === undefined || value === subject.value)
    );
  }

  say(id: MessageId, params: Message["params"] = {}): string {
    return this.run.say(id, params);
  }

  describe(record: number): RowText {
    const texts = this.texts[this.language];
    const text = texts.get(record) ?? this.model.describe(record, this.language);
    texts.set(record, text);
    return text;
  }

  /** Selects a record, and gives it a row if it has none. */
  select(record: number | undefined): void {
    if (record === undefined) return;
    batch(() => {
      if (rowOf(this.chosen.value, record) === undefined) this.pinned.value = [...this.pinned.value, record];
      this.glanceAt(record);
    });
  }

  /** Selects a record. If it is hidden, it has a row only while it is selected, so that no rows are left behind. */
  glanceAt(record: number): void {
    batch(() => {
      this.activeGap.value = undefined;
      this.selections.value++;
      this.run.moveTo(record);
    });
  }

  /** Moves the focus to the row with this index, or to the first or last row if there is none. */
  goToRow(index: number): void {
    const { rows } = this.sequence.value;
    const row = rows[Math.max(0, Math.min(index, rows.length - 1))];
    if (row?.kind === "gap") this.activeGap.value = row;
    else this.select(row?.record);
  }

  /** Goes to the next or previous row that concerns what is followed, and wraps around at the ends. */
  goToMatch(step: 1 | -1): void {
    const matches = this.sequence.value.rows.filter(isMatch);
    const cursor = this.run.cursor.value;
    const next =
      step === 1
        ? (matches.find(({ record }) => record > cursor) ?? matches[0])
        : (matches.findLast(({ record }) => record < cursor) ?? matches.at(-1));
    this.select(next?.record);
  }

  /** Selects an event, or opens a gap. */
  activate(row: SequenceRow): void {
    if (row.kind === "event") return this.select(row.record);
    batch(() => {
      this.opened.value = [...this.opened.value, row];
      this.select(row.first);
    });
  }

  /** Removes the rows that the reader has added. A selection that loses its row moves to the next row. */
  fold(): void {
    batch(() => {
      this.forgetAddedRows();
      const events = this.chosen.value.rows.filter((row) => row.kind === "event");
      const cursor = this.run.cursor.value;
      this.select((events.find(({ record }) => record >= cursor) ?? events.at(-1))?.record);
    });
  }

  setLevel(level: SequenceLevel): void {
    batch(() => {
      this.forgetAddedRows();
      // The first view is about the story alone, so it ends a query and a period.
      this.run.choice.value = level === "story" ? {} : { ...this.run.choice.value, level };
    });
  }

  /** Shows only the events of a period, or again those of the whole run. */
  setPeriod(period: Period | undefined): void {
    batch(() => {
      const choice = this.run.choice.value;
      // The few rows of the first view would leave most periods empty.
      this.run.choice.value = { ...choice, level: choice.level ?? (period && "distinct"), period };
      if (period !== undefined) this.run.moveTo(partitionPoint(this.run.records, ({ time }) => time < period[0]));
      this.fold();
    });
  }

  /** Shows the events that are related to a query, within the chosen period. Without one, it shows those from before. */
  follow(query: string | undefined): void {
    batch(() => {
      const isCausal = parseQuery(query ?? "").tokens.some(({ field }) => field === "status");
      const origin = isCausal ? this.run.cursor.value : undefined;
      const { period } = this.run.choice.value;
      const unfollowed = period === undefined ? {} : ({ level: "distinct", period } as const);
      this.run.choice.value = query === undefined ? unfollowed : { follow: query, level: "related", origin, period };
      this.fold();
      if (query !== undefined && !isMatch(this.selectedRow)) this.goToMatch(1);
    });
  }

  followName(field: "write" | "file" | "node" | "kind", ...names: readonly string[]): void {
    const value = names.length === 1 && /[\s,]/.test(names.join()) ? `"${names.join()}"` : names.join();
    this.follow(`${field}:${value}`);
  }

  followWrite(write: Pair): void {
    this.followName("write", nameWrite(write));
  }

  private forgetAddedRows(): void {
    this.opened.value = [];
    this.pinned.value = [];
    this.activeGap.value = undefined;
  }

  private selectRows(pinned: readonly number[]): Sequence {
    const { follow, origin } = this.run.choice.value;
    const [level, opened] = [this.level.value, this.opened.value];
    return this.model.select({ follow, selected: origin, level, opened, pinned, scope: this.scope });
  }

  private get scope(): ((record: TraceRecord) => boolean) | undefined {
    const { period } = this.run.choice.value;
    return period && (({ time }) => time >= period[0] && time <= period[1]);
  }
}

function rowOf({ rows }: Sequence, record: number): EventRow | undefined {
  const row = rows[positionOf(rows, record)];
  return row?.kind === "event" && row.record === record ? row : undefined;
}

function isMatch(row: SequenceRow | undefined): row is EventRow {
  return row?.kind === "event" && row.tone === "followed";
}
