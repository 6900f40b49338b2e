/**
 * Recognises a stale read of a register from the clients' history alone, for designs whose trace does not show what nodes store.
 * Example: x = 1 and then x = 2 are acknowledged, and a read that begins afterwards returns 1.
 */
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { effectsOf, isAt, observationsOf, writtenBy } from "../../facts/observations.ts";

interface OldRead {
  readonly read: RecordedOperation;
  /** The change that the read lacks. */
  readonly write: RecordedOperation;
  /** An earlier read that has returned the change; undefined if the change was acknowledged. */
  readonly witness?: RecordedOperation;
}

/** Returns the value that a read of one register has returned; undefined for any other operation. */
export function valueReadBy(read: RecordedOperation): string | undefined {
  return read.op === "read" ? observationsOf(read)[0]?.value : undefined;
}

/** Returns the changes whose value a read may have returned, including those of unknown outcome. */
export function listOrigins(operations: readonly RecordedOperation[], read: RecordedOperation): RecordedOperation[] {
  const value = valueReadBy(read) ?? "";
  return listChanges(operations, read).filter((each) => effectsOf(each)[0]?.explains("", value));
}

/** Returns the write that was reported as failed, if no other one can have written the value of a read. */
export function findRefusedOrigin(operations: readonly RecordedOperation[], read: RecordedOperation) {
  const value = valueReadBy(read);
  const [origin, rival] = operations.filter(
    (each) => each.key === read.key && each.invoked <= read.completed && writtenBy(each) === value,
  );
  return value !== undefined && origin?.outcome === "fail" && rival === undefined ? origin : undefined;
}

/** Returns the first outdated read of a finding, or else a later read of the same key that has the same promise. */
export function findOldRead(
  operations: readonly RecordedOperation[],
  proof: readonly RecordedOperation[],
): OldRead | undefined {
  const [named] = proof;
  if (named === undefined || valueReadBy(named) === undefined) return undefined;
  const alike = operations.filter(
    ({ key, role, fresh }) => key === named.key && role === named.role && fresh === named.fresh,
  );
  const reads = [...new Set([...proof, ...alike])].filter(
    (each) => each.key === named.key && valueReadBy(each) !== undefined,
  );
  for (const read of reads.filter((each) => proof.includes(each) || each.index > named.index)) {
    const found = findMissedChange(operations, read, reads);
    if (found !== undefined) return found;
  }
  return undefined;
}

function findMissedChange(
  operations: readonly RecordedOperation[],
  read: RecordedOperation,
  reads: readonly RecordedOperation[],
): OldRead | undefined {
  const origins = listOrigins(operations, read);
  const value = valueReadBy(read);
  if (origins.length === 0 && value !== NOTHING) return undefined;
  // A write of unknown outcome has taken effect once a read has returned its value.
  const proofs = origins.length === 1 && value !== NOTHING ? reads.filter((each) => valueReadBy(each) === value) : [];
  const settled = Math.min(
    Math.max(...origins.map(({ completed }) => completed)),
    ...proofs.map(({ completed }) => completed),
  );
  const write = listChanges(operations, read).findLast(
    ({ invoked, completed }) => settled < invoked && completed <= read.invoked,
  );
  if (write !== undefined) return { read, write };
  const witness = reads.find(
    (each) => settled < each.invoked && each.completed <= read.invoked && valueReadBy(each) !== value,
  );
  const began = Math.max(...origins.map(({ invoked }) => invoked));
  const shown = witness && listOrigins(operations, witness).findLast(({ completed }) => completed >= began);
  return witness && shown && { read, write: shown, witness };
}

function listChanges(operations: readonly RecordedOperation[], read: RecordedOperation): RecordedOperation[] {
  const [seen] = read.op === "read" ? observationsOf(read) : [];
  if (seen === undefined) return [];
  return operations.filter(
    (each) =>
      each.outcome !== "fail" && each.invoked <= read.completed && effectsOf(each).some((effect) => isAt(effect, seen)),
  );
}
