import type { Message } from "../../../host/text/message.ts";
import type { IdAfter } from "../../../messages/english.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { Trail } from "../clues.ts";
import type { StoryRecord } from "../../facts/events.ts";
import type { Lineage } from "../../facts/lineage.ts";
import type { QualifiedKey } from "../../facts/observations.ts";
import type { ToldRun } from "../told-run.ts";

/** A moment at which data was at risk, and what the design did about it. One of its clues has `protects`. */
export interface Protection extends Trail {
  /** The names of the titles that may fit, the most exact first. */
  readonly titles: readonly IdAfter<"story-title-">[];
  readonly why: Message;
  /** The write that was at risk. The record of its copies supplies the steps that lead to its acknowledgement. */
  readonly acknowledged?: RecordedOperation | undefined;
  /** The read which shows that no harm was done. */
  readonly read?: RecordedOperation;
  /** If the acknowledging node failed, the node whose copy outlived the failure. */
  readonly keeper?: string;
}

/** A safe run, and the lineages of its keys, which all searches share. */
export interface SafeRun extends ToldRun {
  lineageOf(place: QualifiedKey): Lineage;
}

/** Says whether a search may use a read that a store answered, given a record of that store. */
export type ReadFilter = (read: RecordedOperation, ofStore: StoryRecord) => boolean;

/** Following a key reads the whole trace, and a run under load has thousands. A search tries this many operations. */
export const MAX_TRIED = 60;
