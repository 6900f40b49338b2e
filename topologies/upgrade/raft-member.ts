import type { Host } from "../../host/host.ts";
import { type ClientOperation, isReadOnly } from "../operations/operation.ts";
import { epochOf, LAST_EPOCH, placeOf, positionOf } from "../operations/position.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";
import { RaftNode } from "../raft/node.ts";
import type { RaftParts } from "../raft/group/parts.ts";
import type { ModeSettings } from "../raft/group/settings.ts";
import { failed } from "../operations/refusal.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { EpochHistory } from "../wal-stream/epoch-history.ts";

/**
 * A Raft node of a cluster that used WAL streaming before. Clients can keep the positions that they have seen: Raft's
 * positions follow all earlier ones, and the node knows which of those a failover has dropped.
 *
 * A read may also ask for the primary or for a limit on staleness. Every read of this mode satisfies both anyway.
 */
export class RaftMember extends RaftNode {
  private readonly history: EpochHistory;

  /** @param history the epochs of WAL streaming, followed by Raft's */
  constructor(host: Host, config: ClusterConfig, mode: ModeSettings, parts: RaftParts, history: EpochHistory) {
    super(host, config, mode, parts);
    this.history = history;
  }

  protected override async answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const gone = isReadOnly(operation) ? this.leftBehind(terms) : undefined;
    if (gone !== undefined) {
      const place = `${epochOf(gone)}/${placeOf(gone)}`;
      return failed("position-lost", `a failover has left position ${place} behind; begin a new session`);
    }
    const reply = await super.answer(operation, terms);
    // A forwarded answer already has the right position.
    const isOwn = reply.ok && reply.position !== null && epochOf(reply.position) === 0;
    return isOwn ? { ...reply, position: positionOf(LAST_EPOCH, placeOf(reply.position)) } : reply;
  }

  /**
   * Returns a position that the session has seen but the data will never include, because a failover before the upgrade
   * dropped it.
   */
  private leftBehind({ atLeast, earlier = [] }: RequestTerms): number | undefined {
    const seen = atLeast === undefined ? earlier : [...earlier, atLeast];
    return seen.find((position) => this.history.contains(epochOf(position), placeOf(position)) === false);
  }
}
