import { ORIGIN } from "../replication/position.ts";
import type { UpgradeStatus, StreamStatus } from "./control-protocol.ts";
import type { BootstrapState } from "./bootstrap-state.ts";
import type { UpgradeFields } from "./events.ts";
import type { FencedNode } from "./upgrade-fence.ts";

/** Returns the bootstrap state of Raft once at least one node runs it. */
export function decided(statuses: readonly UpgradeStatus[]): BootstrapState | undefined {
  return statuses.find(({ protocol }) => protocol === "raft")?.foundation;
}

/** Returns what a node with WAL streaming tells others about itself. */
export function streamStatus(node: FencedNode): StreamStatus {
  const { cluster, epoch, promised, whole, copying } = node.status();
  const { copy, history } = node;
  const last = copy?.log.last ?? ORIGIN;
  return {
    cluster,
    copy: copy === undefined ? 0 : (node.context.metadata.current?.copy ?? 0),
    epoch,
    promised,
    lastEpoch: last.epoch,
    lastLsn: last.lsn,
    applied: copy?.store.applied.lsn ?? 0,
    digest: copy?.digest ?? "",
    whole: whole && !copying,
    epochs: history.starts,
  };
}

/** Describes a bootstrap state for invariants, which read it after almost every step. */
export class DescribedBootstrapState {
  private last: { readonly bootstrap: BootstrapState; readonly fields: UpgradeFields } | undefined;

  of(bootstrap: BootstrapState | undefined): UpgradeFields {
    if (bootstrap === undefined) return {};
    if (this.last?.bootstrap !== bootstrap) {
      const { last, digest, epochs } = bootstrap;
      const fields: UpgradeFields = {
        foundation: `${last.epoch}/${last.lsn} ${digest}`,
        foundationEnd: last.lsn,
        foundationEpoch: epochs.at(-1)?.epoch,
      };
      this.last = { bootstrap, fields };
    }
    return this.last.fields;
  }
}
