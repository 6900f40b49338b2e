import { type CoreParts, defaultCoreParts } from "../core/parts.ts";
import { RaftCore } from "../core/raft-core.ts";
import { defaultReplicationParts, type ReplicationParts } from "../../replication/parts.ts";
import { DiskQueue } from "./disk-queue.ts";
import { Reads } from "./reads.ts";
import { Sessions } from "./sessions.ts";
import { SnapshotReceiver } from "./snapshot-receiver.ts";
import { SnapshotSender } from "./snapshot-sender.ts";
import { StateFile } from "./state-file.ts";
import { StateMachine } from "./state-machine.ts";
import { Storage } from "./storage.ts";

/**
 * The classes that a node consists of. Each makes its decisions in protected methods, so a variant of the design
 * replaces a class with a subclass that overrides them.
 */
export interface RaftParts extends ReplicationParts {
  /** The classes of the core. */
  readonly core: CoreParts;
  readonly DiskQueue: typeof DiskQueue;
  readonly RaftCore: typeof RaftCore;
  readonly Reads: typeof Reads;
  readonly Sessions: typeof Sessions;
  readonly SnapshotReceiver: typeof SnapshotReceiver;
  readonly SnapshotSender: typeof SnapshotSender;
  readonly StateFile: typeof StateFile;
  readonly StateMachine: typeof StateMachine;
  readonly Storage: typeof Storage;
}

export const defaultRaftParts: RaftParts = {
  ...defaultReplicationParts,
  core: defaultCoreParts,
  DiskQueue,
  RaftCore,
  Reads,
  Sessions,
  SnapshotReceiver,
  SnapshotSender,
  StateFile,
  StateMachine,
  Storage,
};
