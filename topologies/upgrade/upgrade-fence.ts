import type { Primary } from "../wal-stream/primary.ts";
import type { NodeStatus } from "../wal-stream/control-protocol.ts";
import { WalStreamNode } from "../wal-stream/node.ts";
import type { WalStreamParts } from "../wal-stream/parts.ts";
import type { Host } from "../../host/host.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { ModeSettings } from "../wal-stream/settings.ts";

/** Restrictions on a node during an upgrade. The protocol file stores the durable part. */
export interface UpgradeFence {
  /** Whether the node refuses changes as a primary. */
  frozen: boolean;
  /**
   * If set, the node follows nobody, and makes promises only to an operator with this name. Undefined before the node
   * is sealed.
   */
  sealedBy: string | undefined;
}

/** The code with which changes are refused during an upgrade. */
export const UPGRADING = "upgrading";

/** Returns the classes of a node that respects the fence. */
export function withFence(parts: WalStreamParts, fence: UpgradeFence): WalStreamParts {
  return {
    ...parts,
    Primary: class extends parts.Primary {
      override refusal(): ReturnType<Primary["refusal"]> {
        return fence.frozen
          ? { code: UPGRADING, message: "the cluster goes over to another protocol; try again in a moment" }
          : super.refusal();
      }
    },
    Replica: class extends parts.Replica {
      /** Follows no primary once the node is sealed, because its log must not change. */
      protected override choose(statuses: readonly NodeStatus[]): NodeStatus | undefined {
        return fence.sealedBy === undefined ? super.choose(statuses) : undefined;
      }
    },
  };
}

/** A WAL streaming node that respects the fence. */
export class FencedNode extends WalStreamNode {
  private readonly fence: UpgradeFence;

  constructor(host: Host, config: ClusterConfig, mode: ModeSettings, parts: WalStreamParts, fence: UpgradeFence) {
    super(host, config, mode, withFence(parts, fence));
    this.fence = fence;
  }

  /**
   * Once the node is sealed, nobody may promote it: its reads as a primary could be older than what Raft has
   * acknowledged since.
   */
  protected override mayPromise(
    epoch: number,
    by: string,
    made: { readonly promised: number; readonly promisedTo: string },
  ): boolean {
    const { sealedBy } = this.fence;
    return (sealedBy === undefined || sealedBy === by) && super.mayPromise(epoch, by, made);
  }
}
