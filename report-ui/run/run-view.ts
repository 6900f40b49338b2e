import { computed, signal, type ReadonlySignal, type Signal } from "@preact/signals";
import { decisiveStep } from "../../explain/story/story.ts";
import type { RowChoice } from "../shell/row-choice.ts";
import { RunSequence } from "../../explain/timeline/run-sequence.ts";
import type { SequenceSource } from "../../explain/timeline/sequence.ts";
import type { Message } from "../../host/text/message.ts";
import type { MessageId } from "../../messages/english.ts";
import { say, type Language } from "../../messages/render.ts";
import type { TraceRecord } from "../../sim/trace.ts";

/** The state that the screens of a run share, and that the address holds. */
export class RunView {
  readonly source: SequenceSource;
  readonly language: ReadonlySignal<Language>;
  /** The index of the last record that has happened. The timeline shows this record as selected. */
  readonly cursor: ReadonlySignal<number> = computed(() => Math.floor(this.moment));
  readonly choice = signal<RowChoice>({});
  private readonly current: Signal<number>;
  private hasMoved = false;
  private readonly indexed = computed(() => new RunSequence(this.source));

  constructor(source: SequenceSource, language: ReadonlySignal<Language>) {
    this.source = source;
    this.language = language;
    this.current = signal(decisiveStep(source.story)?.record ?? source.failure ?? 0);
  }

  get records(): readonly TraceRecord[] {
    return this.source.records;
  }

  /** The run is indexed on first use, so that a reader of the story does not wait for it. */
  get sequence(): RunSequence {
    return this.indexed.value;
  }

  /** The cursor with its fraction; see explain/facts/history.ts. */
  get moment(): number {
    return this.current.value;
  }

  /** Whether neither the reader nor an address has chosen a moment yet. */
  get isAtOpening(): boolean {
    return !this.hasMoved;
  }

  /** Goes to a record, or to a moment between two records. */
  moveTo(moment: number): void {
    this.hasMoved = true;
    this.current.value = Math.max(0, moment < this.records.length ? moment : this.records.length - 1);
  }

  /** Renders a message in the language of the page. */
  say(id: MessageId, params: Message["params"] = {}): string {
    return say(this.language.value, id, params);
  }
}
