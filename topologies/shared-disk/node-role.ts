import type { ClientOperation } from "../operations/operation.ts";
import type { ClientReply, RequestTerms } from "../serving/protocol.ts";
import type { NodeState } from "../definition/topology.ts";
import type { SharedDiskFields } from "./events.ts";
import type { PeerReply, PeerRequest } from "./peer-protocol.ts";

/** A node's behaviour in one role. */
export interface NodeRole {
  /** Resolves once the node serves clients. */
  open(): Promise<void>;
  answer(operation: ClientOperation, terms: RequestTerms): Promise<ClientReply>;
  /** Answers a request from another node that concerns this role. */
  answerPeer(request: Extract<PeerRequest, { kind: "pin" }>): Promise<PeerReply>;
  state(): NodeState<SharedDiskFields>;
  /** Resolves when the role cannot continue. Never rejects. */
  readonly ended: Promise<void>;
  close(): Promise<void>;
}

/** A promise that can be resolved from outside. */
export class Signal {
  readonly promise: Promise<void>;
  private resolve: () => void = () => undefined;

  constructor() {
    this.promise = new Promise((resolve) => {
      this.resolve = resolve;
    });
  }

  raise(): void {
    this.resolve();
  }
}
