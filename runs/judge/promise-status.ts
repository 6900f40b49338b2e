import { WEAKER_SUBSTITUTES } from "../../checkers/transactions/consistency-model.ts";
import type { ModePromise } from "../../topologies/definition/promises.ts";
import { isEvent } from "../events.ts";
import type { RecordedOperation } from "../clients/operation-log.ts";
import type { PromiseCount, PromiseStatus } from "../results/tested.ts";
import { testsLossBound } from "./durability/bounded-loss.ts";
import type { Evidence } from "./evidence.ts";
import { isJudgedByLevel, resolveLevel } from "./consistency/isolation.ts";
import { attemptsAfterTakeover } from "./availability/lone-outage.ts";
import { definitionOfOperation } from "../plans/operation-table.ts";
import type { WorkloadJudgement } from "../workloads/workload-judgement.ts";

/** The promises that a node can break just by stopping. */
const OF_PROGRESS: ReadonlySet<ModePromise["property"]> = new Set([
  "reads-answered",
  "converges",
  "progress",
  "serves-when-calm",
  "answers-in-time",
  "cleans-up",
]);

/** The promises whose checkers know only the built-in operations, and therefore see nothing of a user's workload. */
const OF_BUILT_IN_DATA: ReadonlySet<ModePromise["property"]> = new Set([
  "linearizable",
  "isolation",
  "durable",
  "loss-bounded",
]);

/** Whether a promise binds a design under the faults of a run. */
export function isBinding(promise: ModePromise, { excuse, suspended = false, operations }: Evidence): boolean {
  const needsReplicas = promise.property === "linearizable" && promise.unless === "async";
  if (needsReplicas && operations.some(({ sync }) => sync === "async")) return false;
  if (suspended && promise.property === "fresh-as-asked" && promise.unless === "suspend") return false;
  if (excuse === "harm") return promise.property === "values-written";
  if (excuse === "outage" && promise.property === "progress") return true;
  return excuse === "nothing" || !OF_PROGRESS.has(promise.property);
}

/** Says for each promise of a design whether a run gave its checker anything to judge. */
export function promiseStatuses(evidence: Evidence, custom: WorkloadJudgement): PromiseCount[] {
  const rows = new Map<string, PromiseCount>();
  for (const promise of evidence.topology.promises) {
    const { property } = promise;
    const scope = scopeOf(promise);
    const status = isBinding(promise, evidence) ? statusOf(promise, evidence, custom) : "beyond-model";
    // A design may promise one property twice with different bounds, but the run must be counted only once.
    const key = `${property} ${JSON.stringify(scope)}`;
    if (rows.get(key)?.status !== "judged") rows.set(key, { property, ...scope, status, runs: 1 });
  }
  return [...rows.values()];
}

function scopeOf(promise: ModePromise): Pick<PromiseCount, "of" | "between" | "level" | "promisedLevel"> {
  if (promise.property !== "linearizable" && promise.property !== "isolation") return {};
  const ofPrimary = promise.of === "primary" && { of: promise.of };
  if (promise.property === "isolation") {
    const ofWeaker = WEAKER_SUBSTITUTES.has(promise.level) && { promisedLevel: promise.level };
    return { ...ofPrimary, level: resolveLevel(promise), ...ofWeaker };
  }
  return { ...ofPrimary, ...(promise.between !== undefined && { between: promise.between }) };
}

// oxlint-disable-next-line complexity
function statusOf(promise: ModePromise, evidence: Evidence, custom: WorkloadJudgement): PromiseStatus {
  const { operations, observed, healing, faultFreeUntil, clientsPaused } = evidence;
  const judgedIf = (condition: boolean): PromiseStatus => (condition ? "judged" : "no-occasion");
  const succeeded = (matches: (operation: RecordedOperation) => boolean): boolean =>
    operations.some((operation) => operation.outcome === "ok" && operation.by !== "preparation" && matches(operation));
  const isRegisterRead = ({ workload, readOnly }: RecordedOperation): boolean => workload === "register" && readOnly;
  const isListed = ({ by, request }: RecordedOperation): boolean => by === "client" && request === undefined;
  const byFinalReads = (hasOccasion: boolean): PromiseStatus => {
    if (healing === undefined || !hasOccasion) return "no-occasion";
    const isRead = healing.unread === undefined && succeeded(({ by, readOnly }) => by === "verifier" && readOnly);
    return isRead && healing.reads?.differing === undefined ? "judged" : "no-final-reads";
  };
  if (evidence.topology.workload !== undefined && OF_BUILT_IN_DATA.has(promise.property)) return "no-occasion";
  switch (promise.property) {
    case "workload": {
      const { blindSpot } = custom.resultOf(promise);
      return blindSpot === "no-final-reads" ? blindSpot : judgedIf(blindSpot === undefined);
    }
    case "reads-answered":
      return judgedIf(operations.some(({ readOnly, node }) => readOnly && node !== undefined));
    case "values-written":
    case "staleness-bounded":
      return judgedIf(succeeded(isRegisterRead));
    case "version-current":
    case "acknowledged-readable":
      return judgedIf(succeeded(isRegisterRead) && observed.some(({ data }) => isEvent(data, "version-installed")));
    case "linearizable":
      return judgedIf(succeeded((each) => !isJudgedByLevel(each, evidence.topology) && showsOrder(each, promise)));
    case "isolation":
      return judgedIf(succeeded((each) => isJudgedByLevel(each, evidence.topology) && showsOrder(each, promise)));
    case "durable":
      return byFinalReads(succeeded(({ by, readOnly }) => by === "client" && !readOnly));
    case "loss-bounded":
      return byFinalReads(testsLossBound(promise, evidence));
    case "no-dirty-reads":
      return byFinalReads(succeeded((operation) => operation.by === "client" && isRegisterRead(operation)));
    case "session-reads":
      return judgedIf(
        succeeded((read) => isRegisterRead(read) && (read.fresh === "session" || promise.positions === "exact")),
      );
    case "fresh-as-asked":
      return judgedIf(
        succeeded((read) => isRegisterRead(read) && typeof read.fresh === "number" && read.position !== undefined),
      );
    case "answered-by-primary":
      return judgedIf(succeeded(({ readOnly, role }) => !readOnly || role === "primary"));
    case "reads-whole":
      return judgedIf(succeeded(({ op }) => op === "scan"));
    case "progress":
      return judgedIf(healing !== undefined || attemptsAfterTakeover(evidence).length > 0);
    case "converges":
      return healing !== undefined && healing.recovered === undefined
        ? "no-final-reads"
        : judgedIf(healing !== undefined && healing.reads?.compared !== false);
    case "cleans-up":
      return judgedIf(healing?.rested === true);
    case "serves-when-calm":
      return judgedIf(operations.some((operation) => isListed(operation) && operation.invoked < faultFreeUntil));
    case "answers-in-time":
      return judgedIf(!clientsPaused && operations.some(isListed));
    case "sound-data-kept":
    case "messages-understood":
      return "judged";
  }
}

/** Whether the answer to an operation could contradict the order that is promised. That of a blind write cannot. */
function showsOrder(
  { op, readOnly, role, position }: RecordedOperation,
  { of, between }: Pick<PromiseCount, "of" | "between">,
): boolean {
  // An answer without a position belongs to no epoch, and no checker sees it.
  if (between !== undefined && position === undefined) return false;
  return readOnly ? of !== "primary" || role === "primary" : definitionOfOperation(op).observes === true;
}
