import * as v from "valibot";
import { type MessageSchema, natural } from "../replication/control-messages.ts";
import { type Position, samePosition } from "../replication/position.ts";
import { EpochHistory, type EpochStart, follows } from "../wal-stream/epoch-history.ts";
import { LAST_EPOCH } from "../operations/position.ts";

/**
 * The data with which a Raft cluster starts: a position, and the copies that have the data at that position. It names
 * copies, not hosts: a copy that was recreated after a lost disk does not know what the old one may have promised as a
 * voter.
 */
export interface BootstrapState {
  /** The last entry of WAL streaming. Raft's log starts after it. */
  readonly last: Position;
  /** The digest of the data at that entry. */
  readonly digest: string;
  /** The copy of the data on each node, in the order of the nodes. */
  readonly copies: readonly number[];
  /** The epochs that the data consists of. */
  readonly epochs: readonly EpochStart[];
}

/**
 * Reports whether two bootstrap states are equal. If two operators have different ones, they found the cluster in
 * different states.
 */
export function sameBootstrapState(a: BootstrapState, b: BootstrapState): boolean {
  return (
    samePosition(a.last, b.last) &&
    a.digest === b.digest &&
    a.copies.length === b.copies.length &&
    a.copies.every((copy, index) => copy === b.copies[index])
  );
}

/**
 * Returns the history for checking clients' positions once Raft serves. All terms of Raft count as one epoch, because
 * they have a common order of writes. It is the highest possible epoch, so it follows every epoch of WAL streaming.
 */
export function historyBehind({ epochs, last }: BootstrapState): EpochHistory {
  return new EpochHistory([...epochs, { epoch: LAST_EPOCH, after: last.lsn }]);
}

export const epochsSchema: MessageSchema<EpochStart[]> = v.array(v.object({ epoch: natural, after: natural }));

export const bootstrapStateSchema: MessageSchema<BootstrapState> = v.pipe(
  v.object({
    last: v.object({ epoch: natural, lsn: natural }),
    digest: v.string(),
    copies: v.array(natural),
    epochs: epochsSchema,
  }),
  v.check((bootstrap) => isHistory(bootstrap)),
);

/** Reports whether the epochs are ordered and start no later than the last entry. */
function isHistory({ epochs, last }: BootstrapState): boolean {
  const rise = epochs.every((start, index) => follows(start, epochs[index - 1]));
  const end = epochs.at(-1);
  return rise && (end === undefined || (end.epoch < LAST_EPOCH && end.after <= last.lsn));
}
