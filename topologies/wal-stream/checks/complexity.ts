import type { Complexity } from "../../topology.ts";
import type { ControlRequest } from "../control-protocol.ts";
import type { NodePhase } from "../node-roles.ts";
import type { ReceiverPhase } from "../receiver.ts";
import type { SenderPhase } from "../sender.ts";
import type { WalStreamSettings } from "../settings.ts";
import type { StreamMessage } from "../stream-protocol.ts";

/** Whether an element is part of the document's diagram ("drawn"), or only needed to survive failures ("beyond"). */
type Origin = "drawn" | "beyond";

/** The messages between clients and nodes. */
const CLIENT_MESSAGES: Readonly<Record<"request" | "reply", Origin>> = { request: "drawn", reply: "drawn" };

/** The document's `send_wal_entry`, and the acknowledgement that its `wait_one_replica` waits for. */
const STREAM_MESSAGES: Readonly<Record<StreamMessage["kind"], Origin>> = {
  hello: "beyond",
  ack: "drawn",
  fetch: "beyond",
  welcome: "beyond",
  diverged: "beyond",
  snapshot: "beyond",
  chunk: "beyond",
  "snapshot-end": "beyond",
  fetched: "beyond",
  entries: "drawn",
  refused: "beyond",
};

/** The diagram says that failover is manual, so there must be a way to tell a node to take over. */
const CONTROL_MESSAGES: Readonly<Record<ControlRequest["ask"], Origin>> = {
  status: "beyond",
  copy: "beyond",
  promise: "beyond",
  promote: "drawn",
  resync: "beyond",
  survey: "beyond",
};

const NODE_PHASES: Readonly<Record<NodePhase, Origin>> = {
  starting: "beyond",
  replica: "drawn",
  primary: "drawn",
  full: "beyond",
  failed: "beyond",
  stopping: "beyond",
};

const SENDER_PHASES: Readonly<Record<SenderPhase, Origin>> = {
  copying: "beyond",
  "catching-up": "beyond",
  streaming: "drawn",
};

const RECEIVER_PHASES: Readonly<Record<ReceiverPhase, Origin>> = {
  greeting: "beyond",
  rewinding: "beyond",
  copying: "beyond",
  streaming: "drawn",
};

/** The document's `SyncMode`. It leaves the other settings open, but somebody has to choose them. */
const SETTINGS: Readonly<Record<keyof WalStreamSettings, Origin>> = {
  sync: "drawn",
  acknowledge: "beyond",
  asWritten: "beyond",
  waitTimeout: "beyond",
  unpublishedEntries: "beyond",
  unpublishedBytes: "beyond",
  mostLag: "beyond",
  heartbeat: "beyond",
  silence: "beyond",
  copySilence: "beyond",
  noticeDelay: "beyond",
  keptBytes: "beyond",
  mostKeptBytes: "beyond",
  segmentBytes: "beyond",
  frameBytes: "beyond",
  chunkBytes: "beyond",
  rewoundKeys: "beyond",
  readPatience: "beyond",
  clockError: "beyond",
};

const OPERATOR_STEPS: Readonly<Record<"promote" | "promote-anyway" | "failover" | "resync", Origin>> = {
  promote: "drawn",
  "promote-anyway": "beyond",
  failover: "beyond",
  resync: "beyond",
};

/**
 * Counts the messages, states, settings and operator steps of the design. The compiler checks that the tables are
 * complete and contain nothing that no longer exists.
 *
 * @param asDrawn counts only what the document's diagram contains. The as-written modes run on the complete
 *   implementation, to make them comparable, but an implementation of the diagram alone would have no more than this.
 */
export function complexityOf(asDrawn: boolean): Complexity {
  const count = (...tables: readonly Readonly<Record<string, Origin>>[]): number =>
    tables.flatMap((table) => Object.values(table)).filter((origin) => !asDrawn || origin === "drawn").length;
  return {
    messages: count(CLIENT_MESSAGES, STREAM_MESSAGES, CONTROL_MESSAGES),
    states: count(NODE_PHASES, SENDER_PHASES, RECEIVER_PHASES),
    settings: count(SETTINGS),
    steps: count(OPERATOR_STEPS),
  };
}
