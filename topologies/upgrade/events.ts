import type { Events, NoFields } from "../../host/trace.ts";
import { createTracer } from "../definition/events.ts";
import type { Reported } from "../definition/fields.ts";
import type { RaftFields } from "../raft/events.ts";
import type { ShardedFields } from "../sharded/events.ts";
import type { WalStreamFields } from "../wal-stream/events.ts";

/** The events of a node that changes from one design to another. */
export type UpgradeEvent = Events<{
  "node-frozen": NoFields;
  "node-sealed": { epoch: number; lsn: number };
  "protocol-changed": { epoch: number; lsn: number; joins: boolean };
  "step-failed": { step: string; reason: string };
  "adoption-failed": { reason: string };
  "old-data-kept": { reason: string };
}>;

export const trace = createTracer<UpgradeEvent>();

/** The `fields` of a node's state. */
export type UpgradeFields = WalStreamFields &
  RaftFields &
  ShardedFields &
  Reported<{
    protocol: "wal-stream" | "raft";
    frozen: boolean;
    /** The state from which Raft starts: its description, its last entry and its last epoch. */
    foundation: string;
    foundationEnd: number;
    foundationEpoch: number;
    stage: string;
  }>;
