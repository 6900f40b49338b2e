import type { Message } from "../../../host/text/message.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import type { StoryRecord } from "../../facts/events.ts";
import type { Holding, Lineage, Version } from "../../facts/lineage.ts";
import type { ToldRun } from "../told-run.ts";

/** A node shows a version of a key that lacks a change. */
export interface Miss {
  readonly lineage: Lineage;
  readonly change: RecordedOperation;
  readonly host: string;
  readonly shown: Version;
  /** The record in which it shows the version. */
  readonly at: StoryRecord;
  /** True time from which on it should have had the change: when the read began, or when replicas were compared. */
  readonly since: number;
}

/** A miss whose change some node has stored. */
export interface StoredMiss extends Miss {
  readonly run: ToldRun;
  /** Where the change was stored first. */
  readonly first: StoryRecord;
  /** The replica that the shown version was taken from; undefined if the host has no data of its own. */
  readonly source: Holding | undefined;
  /** The parameters that all sentences share. */
  readonly params: Message["params"];
}
