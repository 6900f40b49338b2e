import type { UpgradeStatus, StreamStatus } from "./control-protocol.ts";
import type { BootstrapState } from "./bootstrap-state.ts";

/**
 * Returns the data that all nodes have, if it is the same on all of them and they are frozen. It then stays the same:
 * new entries come only from a primary's clients, whose changes are refused, so no future primary can send any.
 *
 * All nodes must also follow the same epoch. A node that still follows an earlier one could receive entries that the
 * others have removed.
 *
 * @param nodes the names of all nodes, in order
 * @returns undefined if this is not the case, or not known for every node
 */
export function commonFrozenState(
  statuses: readonly UpgradeStatus[],
  nodes: readonly string[],
): BootstrapState | undefined {
  const copies: number[] = [];
  let first: StreamStatus | undefined;
  for (const node of nodes) {
    const status = statuses.find((each) => each.node === node);
    const stream = status?.stream;
    if (status?.frozen !== true || stream?.whole !== true || stream.copy === 0) return undefined;
    first ??= stream;
    if (!holdsSame(stream, first)) return undefined;
    copies.push(stream.copy);
  }
  if (first === undefined) return undefined;
  const { lastEpoch, lastLsn, digest, epochs } = first;
  return { last: { epoch: lastEpoch, lsn: lastLsn }, digest, copies, epochs };
}

function holdsSame(stream: StreamStatus, other: StreamStatus): boolean {
  return (
    stream.cluster === other.cluster &&
    stream.epoch === other.epoch &&
    stream.lastEpoch === other.lastEpoch &&
    stream.lastLsn === other.lastLsn &&
    stream.applied === stream.lastLsn &&
    stream.digest !== "" &&
    stream.digest === other.digest
  );
}
