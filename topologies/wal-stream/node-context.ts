import type { Host } from "../../host/host.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { FrameWriter } from "./frames.ts";
import type { MetadataFile } from "./metadata.ts";
import type { WalStreamParts } from "./parts.ts";
import type { WalStreamSettings } from "./settings.ts";

/** What all components of a node share. */
export interface NodeContext {
  readonly host: Host;
  readonly config: ClusterConfig;
  readonly settings: WalStreamSettings;
  readonly parts: WalStreamParts;
  /** The names of all nodes that hold data, in the order that numbers their epochs. */
  readonly nodes: readonly string[];
  /** Those of them that no change waits for, and that only an operator promotes. */
  readonly standbys: readonly string[];
  /** The nodes at this node's site. Their acknowledgements alone make no change semi-synchronous. */
  readonly site: readonly string[];
  readonly metadata: MetadataFile;
  readonly frames: FrameWriter;
  /** Whether this node holds the lease for an epoch right now. Undefined in a mode without leases. */
  readonly holdsLease?: ((epoch: number) => boolean) | undefined;
}

/** Returns the names of the other nodes. */
export function peersOf({ host, nodes }: NodeContext): string[] {
  return nodes.filter((name) => name !== host.name);
}
