/** The public module "faultline/checkers": functions that read histories and check them. */
export { BoundError } from "./support/bound.ts";
export { judge } from "./judge-history.ts";
export {
  consistencyModels,
  models,
  type Allowed,
  type CheckOptions,
  type CountedCheckResult,
  type HistoryModel,
} from "./catalogue.ts";
export { HistoryFormatError } from "./formats/format-error.ts";
export type { HistoryFormat } from "./formats/history-format.ts";
export { HistoryReader, parseHistory, type ParsedHistory, type ReadOptions } from "./formats/history-reader.ts";
export { findHarms, type HarmsResult, type HistoryHarm } from "./harms.ts";
export { HistoryError, operationsOf, type HistoryEntry, type HistoryValue, type Operation } from "./history.ts";
export type { LinearizabilityOptions, LinearizabilityResult } from "./linearizability/check-linearizable.ts";
export { ModelError, type LinearizabilityModel } from "./linearizability/model.ts";
export type { Message } from "../host/text/message.ts";
export type { ControlName } from "./controls/control.ts";
export type { Row } from "./results/ledger.ts";
export type { ReadBack } from "./results/read-back.ts";
export type { Evidence } from "./results/require-evidence.ts";
export { OptionError } from "./support/option-error.ts";
export { checkLinearizable, checkListAppend } from "./single-checks.ts";
export type { ListAppendOptions, ListAppendResult } from "./transactions/list-append.ts";
export type { CheckResult, Violation } from "./verdict.ts";
