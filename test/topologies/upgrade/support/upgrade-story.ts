import { MILLISECOND, SECOND } from "../../../../host/time.ts";
import type { ClientOperation } from "../../../../topologies/operations/operation.ts";
import {
  CLIENT_PORT,
  ClientProtocol,
  type ClientReply,
  type RequestTerms,
} from "../../../../topologies/serving/protocol.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import {
  UpgradeCaller,
  type ControlRequest,
  type UpgradeStatus,
} from "../../../../topologies/upgrade/control-protocol.ts";
import type { BootstrapState } from "../../../../topologies/upgrade/bootstrap-state.ts";
import { commonFrozenState } from "../../../../topologies/upgrade/common-frozen-state.ts";
import { NODE_SENTENCES, type Sentences } from "../../wal-stream/support/sentences.ts";
import { Story, type StoryOptions } from "../../wal-stream/support/story.ts";

const { "epoch-began": _epochBegan, "full-sync-began": _fullSyncBegan, ...COMMON } = NODE_SENTENCES;

/** Omits elections and member names, which are random. */
const SENTENCES: Sentences = {
  ...COMMON,
  "node-frozen": () => `stops accepting changes`,
  "node-sealed": ({ epoch, lsn }) => `commits to starting Raft after ${epoch}/${lsn}`,
  "protocol-changed": ({ joins }) => (joins === true ? `switches to Raft without its data` : `switches to Raft`),
  "step-failed": ({ step, reason }) => `cannot ${step}: ${String(reason).replace(/:.*/, "")}`,
  "disk-was-lost": () => `rejoins as a new member`,
  "node-joined": () => `becomes a voter`,
};

const NODES = ["node-1", "node-2", "node-3"] as const;

/** A story about an upgrade from WAL streaming to Raft, as a whole or step by step. */
export class UpgradeStory extends Story {
  private readonly protocol = new ClientProtocol();

  constructor(topology: Topology, options: StoryOptions = {}) {
    super(topology, { sentences: SENTENCES, ...options });
  }

  /** Returns the reports of the nodes. */
  statuses(): Promise<UpgradeStatus[]> {
    return new UpgradeCaller(this.host, this.cluster.config).statuses(NODES);
  }

  /** Returns the common data of the frozen nodes. @throws Error if they do not become level */
  async levelled(): Promise<BootstrapState> {
    for (let round = 0; round < 1000; round++) {
      const bootstrap = commonFrozenState(await this.statuses(), NODES);
      if (bootstrap !== undefined) return bootstrap;
      await this.sleep(1);
    }
    throw new Error("the nodes are not level");
  }

  /** Asks nodes to perform one step, like an operator's tool. */
  async ask(request: Exclude<ControlRequest, { ask: "status" }>, ...nodes: readonly string[]): Promise<void> {
    const caller = new UpgradeCaller(this.host, this.cluster.config);
    for (const node of nodes) {
      this.say(`${request.ask} ${node}`);
      const answer = await caller.command(node, request, 5 * SECOND);
      if (answer?.done !== true) this.say(`  -> ${answer?.code ?? "no answer"}`);
    }
  }

  /** Freezes all nodes and seals some of them. */
  async prepare(...sealed: readonly string[]): Promise<BootstrapState> {
    await this.ask({ ask: "freeze" }, ...NODES);
    const bootstrap = await this.levelled();
    await this.ask({ ask: "seal", foundation: bootstrap }, ...sealed);
    return bootstrap;
  }

  /** Sends a read to one node, like a client. */
  async request(node: string, operation: ClientOperation, terms: RequestTerms): Promise<ClientReply> {
    const bytes = this.protocol.encodeRequest(operation, terms);
    const endpoint = { host: node, port: CLIENT_PORT };
    return this.protocol.decodeReply(await this.host.net.request(endpoint, bytes, { deadline: 3000 * MILLISECOND }));
  }
}
