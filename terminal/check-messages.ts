import type { Allowed, CheckOptions } from "../checkers/catalogue.ts";
import type { CycleStep } from "../checkers/cycle.ts";
import type { HistoryFormat } from "../checkers/formats/history-format.ts";
import type { ParsedHistory } from "../checkers/formats/history-reader.ts";
import type { HistoryHarm } from "../checkers/harms.ts";
import type { HistoryValue } from "../checkers/history.ts";
import type { Message } from "../host/text/message.ts";
import type { Evidence } from "../checkers/results/require-evidence.ts";
import type { CheckResult } from "../checkers/verdict.ts";
import type { Text } from "./usage-error.ts";

/** A history to judge, and the options for it. */
export interface CheckRequest {
  /** The path of the file, or "-" for standard input. */
  readonly file: string;
  readonly model: string;
  readonly keyed: boolean;
  /** Functions to leave out. */
  readonly skip?: readonly string[];
  /** Whether an ok read of null means that its result is unknown. */
  readonly nilUnknown?: boolean;
  /** Maps the standard name of a field to its name in the file, where the two differ. */
  readonly columns?: Readonly<Record<string, string>>;
  readonly options: CheckOptions;
  /** For each consistency model that was asked for and cannot be checked: the weaker one that `options` has instead. */
  readonly checkedAs?: Readonly<Record<string, string>>;
}

/** An operation that is part of the evidence for a violation. */
export interface WitnessOperation {
  readonly index: number;
  readonly process: number;
  /** The name of the process in the file, if it is not a number. */
  readonly processName: string | undefined;
  readonly f: string;
  readonly key: string | undefined;
  readonly input: HistoryValue | undefined;
  readonly value: HistoryValue | undefined;
  readonly outcome: "ok" | "fail" | "info";
  /**
   * In nanoseconds, or the position of the entry if the history has no times. `completed` is undefined if it never
   * ended.
   */
  readonly invoked: number;
  readonly completed: number | undefined;
  /** The lines of the file on which the operation begins and ends. */
  readonly line: number;
  readonly endLine: number | undefined;
}

export interface Witness {
  readonly kind: string;
  readonly operations: readonly WitnessOperation[];
  readonly message: Message;
  readonly cycle: readonly CycleStep[] | undefined;
}

export interface WitnessedHarm extends Omit<HistoryHarm, "operations"> {
  readonly operations: readonly WitnessOperation[];
}

/** The result for a history that could be read. */
export interface HistoryJudgement extends Evidence {
  readonly format: HistoryFormat;
  readonly operations: number;
  /** The number of operations that completed as ok. */
  readonly succeeded: number;
  readonly clients: number;
  /** The number of keys; undefined if operations have none. */
  readonly keys: number | undefined;
  /** Whether the history has times. */
  readonly timed: boolean;
  /** For a history without times, the line of each entry whose position a message uses as a time. */
  readonly lineOf: ReadonlyMap<number, number>;
  /** The number of entries that were ignored because their processes are not clients. */
  readonly ignored: number;
  /** The first line whose time goes backwards. A line that goes backwards within one process is preferred. */
  readonly outOfOrder: number | undefined;
  /** Whether operations are ordered by time rather than by line. */
  readonly orderedByTime: boolean;
  /** True if an ascending index has overruled times that go backwards. */
  readonly orderedByIndex: true | undefined;
  /** The number of entries that were skipped on request. */
  readonly skipped: number;
  /** The number of changes whose results were not judged; undefined if there are none. */
  readonly ignoredResults: number | undefined;
  /** Completed operations in a log that were not read, because they have another form. */
  readonly leftOut: ParsedHistory["leftOut"];
  /** The number of scans, which are judged key by key; undefined if none completed as ok. */
  readonly scans: number | undefined;
  /** The number of completions without an invocation. */
  readonly uninvoked: number;
  /** The assumed names of the columns, if the table has no header line. */
  readonly assumedColumns: readonly string[] | undefined;
  /** A field that may name the key, if the operations contradict each other and have no key. */
  readonly possibleKey: string | undefined;
  readonly verdict: CheckResult["verdict"];
  readonly unknown: Message | undefined;
  /** How often the history shows each anomaly that the model allows; undefined if it shows none. */
  readonly allowed: Allowed | undefined;
  /** What happened to the data, the worst first; undefined if the model cannot tell. */
  readonly harms: readonly WitnessedHarm[] | undefined;
  /** The number of reads that ended with an error of any kind; undefined if there are none. */
  readonly failedReads: number | undefined;
  /** The first violations. */
  readonly violations: readonly Witness[];
  /** The number of all violations. */
  readonly violationCount: number;
  /** The given consistency models that the history violates; undefined if there was only one to satisfy. */
  readonly brokenModels: readonly string[] | undefined;
  /** The time for reading and judging, in milliseconds. */
  readonly elapsed: number;
}

/** Why a history cannot be judged: it cannot be parsed, or is inconsistent. */
export interface Unusable {
  /** The line with the error; undefined if the error has no single line. */
  readonly line: number | undefined;
  readonly reason: Text;
}

export type FromChecker =
  | { readonly type: "read"; readonly operations: number }
  | { readonly type: "judged"; readonly judgement: HistoryJudgement }
  | { readonly type: "unusable"; readonly problem: Unusable };
