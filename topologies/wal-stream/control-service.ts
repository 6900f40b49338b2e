import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import type { Service } from "../../host/network.ts";
import { positionOf } from "../operations/position.ts";
import { decodeMessage } from "../replication/control-messages.ts";
import type { SurveyAnswer } from "../replication/local-disks.ts";
import {
  CONTROL_PORT,
  type ControlAnswer,
  type CopyInUse,
  type NodeStatus,
  requestSchema,
} from "./control-protocol.ts";
import { isDiskError } from "./disk-error.ts";
import type { EpochHistory } from "./epoch-history.ts";
import { trace } from "./events.ts";
import type { LocalCopy } from "./local-copy.ts";
import type { StreamStatement } from "./statement.ts";

/** The result of a control request. */
export interface ControlOutcome {
  readonly done: boolean;
  /** The reason for a refusal, for example "promised-already" or "synchronising"; "" if the request was carried out. */
  readonly code: string;
  readonly reason: string;
}

/** What the control service needs from a node. */
export interface ControlledNode {
  readonly history: EpochHistory;
  readonly copy: LocalCopy | undefined;
  /** Consistent data; undefined if there is none. */
  readonly readable: LocalCopy | undefined;
  /** Whether the node knows which cluster it belongs to, if any. After a restart, it must first read its metadata. */
  readonly knowsItself: boolean;
  readonly copyInUse: CopyInUse;
  status(): NodeStatus;
  promise(epoch: number, by: string): Promise<ControlOutcome>;
  promote(promised: number, by: string, alone?: boolean): Promise<ControlOutcome>;
  resync(): Promise<ControlOutcome>;
}

/** Answers control requests from other nodes and operators. */
export function serveControl(host: Host, node: ControlledNode): Service {
  const codec = new Codec();
  const report = (): NodeStatus => {
    const status = node.status();
    host.witness?.<StreamStatement>({ kind: "stream-status", status, log: node.copy?.log, history: node.history });
    return status;
  };
  return host.net.serve(CONTROL_PORT, async (bytes) => {
    const request = decodeMessage(codec, requestSchema, bytes);
    const answer = (outcome: Omit<ControlAnswer, "status">): Uint8Array =>
      codec.encode({ ...outcome, status: report() });
    switch (request?.ask) {
      case undefined:
        trace(host, { kind: "control-refused", reason: "not a request of this protocol" });
        return answer({ done: false, code: "bad-request", reason: "not a request of this protocol" });
      case "status":
        // Report no status before the metadata is read. This node would appear empty, and a first node that has lost
        // its disk could then found a new cluster.
        return node.knowsItself ? codec.encode(report()) : answer(STARTING);
      case "copy":
        return node.knowsItself ? codec.encode(node.copyInUse) : answer(STARTING);
      case "promise":
        return answer(await node.promise(request.epoch, request.by));
      case "promote":
        return answer(await node.promote(request.promised, request.by, request.alone));
      case "resync":
        return answer({ ...(await node.resync()), copy: node.copyInUse.copy });
      case "survey":
        return codec.encode(await survey(node));
    }
  });
}

const STARTING: ControlOutcome = { done: false, code: "not-ready", reason: "it has not read its data yet" };
const BUSY: SurveyAnswer = { busy: true, position: 0, digest: "" };

async function survey(node: ControlledNode): Promise<SurveyAnswer> {
  const { readable: copy } = node;
  if (copy === undefined || node.status().copying) return BUSY;
  const epoch = node.history.last;
  try {
    const { applied, digest } = await copy.store.checkedContent();
    return { busy: false, position: positionOf(epoch, applied.lsn), digest };
  } catch (error) {
    if (isDiskError(error)) return BUSY;
    throw error;
  }
}
