import { MILLISECOND } from "../../../../host/time.ts";
import type { ClientOperation } from "../../../../topologies/operations/operation.ts";
import {
  ClientProtocol,
  CLIENT_PORT,
  type ClientReply,
  type RequestTerms,
} from "../../../../topologies/serving/protocol.ts";
import type { CoreInspection } from "../../../../topologies/raft/core/inspection.ts";
import type { RaftNodeState } from "../../../../topologies/raft/node.ts";
import type { Topology } from "../../../../topologies/definition/topology.ts";
import type { Sentences } from "../../wal-stream/support/sentences.ts";
import { Story, type StoryOptions } from "../../wal-stream/support/story.ts";

const SENTENCES: Sentences = {
  "became-leader": ({ term, last }) => `becomes the leader of term ${term} at ${last}`,
  "disk-was-lost": () => `has lost its disk and rejoins as a new member`,
  "node-joined": () => `becomes a voter`,
  "node-is-spare": () => `is a spare`,
  "node-removed": () => `is removed and deletes its data`,
  "membership-changed": ({ voters, learners }) =>
    `has the voters ${members(voters)}${learners === "" ? "" : ` and the learners ${members(learners)}`}`,
  "full-sync-began": ({ replica }) => `sends a snapshot to ${members(replica)}`,
  "full-sync-installed": ({ lsn }) => `installs the snapshot up to ${lsn}`,
  "frame-dropped": ({ from, fault }) => `drops a frame from ${from}: ${fault}`,
  // Without a reason, the network dropped the message.
  "message-dropped": ({ from, reason }) =>
    reason === undefined ? undefined : `drops a message from ${members(from)}: ${reason}`,
  "data-damaged": ({ reason }) => `has damaged data: ${String(reason).replace(/; .*/, "")}`,
  "control-refused": ({ reason }) => `refuses a request: ${reason}`,
  "node-failed": () => `fails`,
  "disk-full": () => `has a full disk`,
};

/** Returns member names without the part that varies between runs. */
function members(names: unknown): string {
  return String(names).replace(/#\S*/g, "#...");
}

/** A story about Raft nodes, with access to the leader and to requests as clients send them. */
export class RaftStory extends Story {
  private readonly protocol = new ClientProtocol();

  constructor(topology: Topology, options: StoryOptions = {}) {
    super(topology, { sentences: SENTENCES, ...options });
  }

  /** Removes repeated lines, because the number of retries depends on timing. */
  override async run(program: (story: this) => Promise<void>): Promise<string> {
    const lines = (await super.run(program)).split("\n");
    return lines.filter((line, index) => line !== lines[index - 1]).join("\n");
  }

  core(node: string): CoreInspection {
    const core = (this.state(node) as RaftNodeState | undefined)?.core;
    if (core === undefined) throw new Error(`${node} has no core now`);
    return core;
  }

  /** Returns the leader of the latest term. @throws Error if there is none in time */
  async leader(): Promise<string> {
    await this.until(() => this.leads() !== undefined);
    return this.leads() as string;
  }

  /** Returns the running nodes that do not lead, sorted. */
  async followers(): Promise<string[]> {
    const leader = await this.leader();
    return [...this.cluster.inspect().keys()].filter((node) => node !== leader).sort();
  }

  /** Sends a request to one node like a client. Returns undefined if the node does not answer. */
  async request(node: string, operation: ClientOperation, terms: RequestTerms): Promise<ClientReply | undefined> {
    const bytes = this.protocol.encodeRequest(operation, terms);
    try {
      const endpoint = { host: node, port: CLIENT_PORT };
      return this.protocol.decodeReply(await this.host.net.request(endpoint, bytes, { deadline: 3000 * MILLISECOND }));
    } catch {
      return undefined;
    }
  }

  private leads(): string | undefined {
    const leaders = [...this.cluster.inspect()]
      .filter(([, { role, ready }]) => role === "leader" && ready)
      .map(([node]) => node);
    return leaders.sort((a, b) => this.core(b).term - this.core(a).term)[0];
  }
}
