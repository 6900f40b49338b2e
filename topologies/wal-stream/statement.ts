import type { MonotonicTime } from "../../host/time.ts";
import type { SyncMode } from "../clients/client-interface.ts";
import type { ReplicatedLog } from "../replication/replicated-log.ts";
import type { NodeStatus } from "./control-protocol.ts";
import type { EpochHistory } from "./epoch-history.ts";
import type { Primary } from "./primary.ts";
import type { StreamMessage } from "./stream-protocol.ts";

/** What a replica sends and its primary receives, and what nodes tell clients and operators. */
export type StreamStatement =
  /** The store has granted the lease until a time, or the node has given it back. */
  | { readonly kind: "lease-changed"; readonly until: MonotonicTime }
  /** A node reads or accepts a change as the primary. */
  | { readonly kind: "stream-served"; readonly now: MonotonicTime }
  | { readonly kind: "stream-sent"; readonly message: StreamMessage; readonly log: ReplicatedLog | undefined }
  | {
      readonly kind: "stream-received";
      readonly message: StreamMessage;
      readonly primary: Primary;
      readonly from: string;
    }
  | { readonly kind: "stream-acknowledged"; readonly lsn: number; readonly level: SyncMode; readonly primary: Primary }
  | {
      readonly kind: "stream-status";
      readonly status: NodeStatus;
      readonly log: ReplicatedLog | undefined;
      readonly history: EpochHistory;
    };
