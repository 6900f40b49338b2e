import type { Pair } from "../contents/stored-pairs.ts";
import { Histories } from "../facts/history.ts";
import type { OperationScene } from "./scene.ts";
import { shownOperation } from "../contents/shown-operations.ts";

/** Whether an operation replaces the value of its key. */
export function isWrite({ op }: OperationScene): boolean {
  const { label, isRead } = shownOperation(op);
  return label !== undefined && isRead === false;
}

/** Returns the value that a write leaves. */
export function resultOf({ op, value }: OperationScene): string | null {
  const { label } = shownOperation(op);
  return (label === undefined ? value : label(value)) ?? null;
}

/** What clients have written, and what they were told about it. */
export class WriteIndex {
  private readonly byPair = new Map<string, OperationScene[]>();
  /** For each key, the acknowledged write that was invoked last. */
  private readonly acknowledged = new Histories<OperationScene>();

  begin(operation: OperationScene): void {
    if (!isWrite(operation)) return;
    const name = nameOf({ key: operation.key, value: resultOf(operation) });
    const writes = this.byPair.get(name) ?? [];
    writes.push(operation);
    this.byPair.set(name, writes);
  }

  end(operation: OperationScene): void {
    if (!isWrite(operation) || operation.outcome !== "ok") return;
    const history = this.acknowledged.of(operation.key);
    if (operation.invoked > (history.values.at(-1)?.invoked ?? -1)) history.set(endOf(operation), operation);
  }

  /** Returns the writes of this key and value that were invoked up to a moment. */
  of(pair: Pair, moment: number): OperationScene[] {
    return this.byPair.get(nameOf(pair))?.filter(({ invoked }) => invoked <= moment) ?? [];
  }

  /** Whether a later write of the key has been acknowledged. */
  isOutdated(pair: Pair, moment: number): boolean {
    const latest = this.acknowledged.get(pair.key)?.at(moment);
    if (latest === undefined || resultOf(latest) === pair.value) return false;
    const writes = this.of(pair, moment).filter(({ outcome }) => outcome !== "failed");
    // Only a write that ended before the other began is certainly older. A key begins without a value.
    return (writes.length > 0 || pair.value === null) && writes.every((write) => endOf(write) < latest.invoked);
  }
}

/** Returns the moment of a write's acknowledgement; Infinity without one. */
export function endOf({ outcome, answered }: OperationScene): number {
  return outcome === "ok" ? (answered ?? Infinity) : Infinity;
}

function nameOf({ key, value }: Pair): string {
  return JSON.stringify([key, value]);
}
