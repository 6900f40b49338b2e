import type { FileSystem } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import { isNetworkError } from "../../host/network-error.ts";
import type { Duration } from "../../host/time.ts";
import { ProtocolError } from "../serving/protocol.ts";
import { DATABASE_DIRECTORY } from "../serving/read-write-node.ts";
import { resolveSettings } from "../definition/settings.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { EpochClaims } from "./epoch-claims.ts";
import { epochsOf, type NodeGroup } from "./groups.ts";
import type { SharedDiskParts } from "./parts.ts";
import { PEER_PORT, PeerProtocol, type PeerReply, type PeerRequest } from "./peer-protocol.ts";
import { DISK_SETTINGS, type SharedDiskSettings } from "./settings.ts";
import type { Switches } from "./switches.ts";

/** What all components of a node share. */
export class NodeContext {
  readonly host: Host;
  readonly fs: FileSystem;
  readonly config: ClusterConfig;
  readonly switches: Switches;
  readonly parts: SharedDiskParts;
  readonly settings: SharedDiskSettings;
  /** The other nodes of the group. */
  readonly peers: readonly string[];
  /** Whether this node becomes the primary of a new group. */
  readonly first: boolean;
  /** The directory of the database in modes without epochs. */
  readonly directory: string;
  readonly claims: EpochClaims;
  readonly protocol = new PeerProtocol();

  constructor(host: Host, config: ClusterConfig, switches: Switches, group: NodeGroup, parts: SharedDiskParts) {
    this.host = host;
    this.fs = host.fs("shared");
    this.config = config;
    this.switches = switches;
    this.parts = parts;
    this.settings = resolveSettings(config, DISK_SETTINGS);
    this.peers = group.nodes.filter((node) => node !== host.name);
    this.first = group.nodes[0] === host.name;
    this.directory = `${DATABASE_DIRECTORY}${group.suffix}`;
    this.claims = new parts.EpochClaims(host, this.fs, epochsOf(group));
  }

  /** Sends a request to another node. @returns undefined if no valid answer arrived */
  ask(node: string, request: PeerRequest, timeout: Duration): Promise<PeerReply | undefined> {
    return askPeer(this.host, this.protocol, node, request, timeout);
  }
}

/** Sends a request to a node. @returns undefined if no valid answer arrived */
export async function askPeer(
  host: Host,
  protocol: PeerProtocol,
  node: string,
  request: PeerRequest,
  timeout: Duration,
): Promise<PeerReply | undefined> {
  try {
    const endpoint = { host: node, port: PEER_PORT };
    return protocol.decodeReply(await host.net.request(endpoint, protocol.encode(request), { deadline: timeout }));
  } catch (error) {
    if (isNetworkError(error) || error instanceof ProtocolError) return undefined;
    throw error;
  }
}
