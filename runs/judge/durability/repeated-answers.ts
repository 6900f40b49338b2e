/** Decides which answers to a repeated final read (`read-again.ts`) may show that a missing write is still there. */
import type { HistoryValue } from "../../../checkers/history.ts";
import { isAnswer, isChange, leftBy } from "../../../checkers/registers.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";

/** What a node answered when a final read was repeated. */
export interface RepeatedAnswer {
  readonly value: HistoryValue;
  readonly node: string | undefined;
}

/**
 * A write of unknown outcome may take effect at any time, also between a final read and its repetition. It then replaces
 * whatever the node had, so its value does not show that the node had the newest acknowledged write.
 *
 * - `usable`: the answer is not the first sight of such a write, or it comes from another node, whose data may be newer.
 * - `late`: the client had given up on that write before the acknowledged one began. A node that merely lagged would
 *   have applied the two in that order.
 * - `ambiguous`: that write may have followed the acknowledged one, and the node may merely have lagged behind both.
 */
export function classifyAnswer(
  { value, node }: RepeatedAnswer,
  read: RecordedOperation,
  operations: readonly RecordedOperation[],
): "usable" | "late" | "ambiguous" {
  if (read.workload !== "register" || node !== read.node) return "usable";
  const register = operations.filter(({ workload, key }) => workload === "register" && key === read.key);
  const newest = register.findLast((each) => isChange(each) && each.outcome === "ok");
  if (newest === undefined) return "usable";
  const withValue = register.filter((each) =>
    isChange(each) ? leftBy(each) === value : isAnswer(each) && each.value === value,
  );
  const uncertain = withValue.filter(({ outcome }) => outcome === "info");
  const isKnown = withValue.some(({ outcome, end }) => outcome === "ok" && end > newest.start);
  if (isKnown || uncertain.length === 0) return "usable";
  return uncertain.every(({ returned }) => returned !== undefined && returned.entry < newest.start)
    ? "late"
    : "ambiguous";
}
