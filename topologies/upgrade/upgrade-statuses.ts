import { ORIGIN } from "../replication/position.ts";
import type { NodeState } from "../topology.ts";
import type { Standing, StreamStanding } from "./control-protocol.ts";
import type { Foundation } from "./bootstrap-state.ts";
import type { RestrainedNode } from "./upgrade-fence.ts";

/** Returns the foundation of Raft once at least one node runs it. */
export function decided(standings: readonly Standing[]): Foundation | undefined {
  return standings.find(({ protocol }) => protocol === "raft")?.foundation;
}

/** Returns what a node with WAL streaming tells others about itself. */
export function streamStanding(node: RestrainedNode): StreamStanding {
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

/** Describes a foundation for invariants, which look after nearly every step. */
export class DescribedFoundation {
  private last: { readonly foundation: Foundation; readonly fields: NodeState["fields"] } | undefined;

  of(foundation: Foundation | undefined): NodeState["fields"] {
    if (foundation === undefined) return {};
    if (this.last?.foundation !== foundation) {
      const { last, digest, epochs } = foundation;
      const fields = {
        foundation: `${last.epoch}/${last.lsn} ${digest}`,
        foundationEnd: last.lsn,
        foundationEpoch: epochs.at(-1)?.epoch,
      };
      this.last = { foundation, fields };
    }
    return this.last.fields;
  }
}
