import type { Host } from "../../../host/host.ts";
import type { ClusterClient } from "../../clients/client-interface.ts";
import { RaftClient } from "../../raft/raft-client.ts";
import { RaftNode } from "../../raft/node.ts";
import { ScopedHost, type Scope } from "../../serving/scoped-host.ts";
import type { ClusterConfig } from "../../definition/topology.ts";
import { storeModeOf, supervisorSettingsOf } from "./settings.ts";

/**
 * Starts this node's member of the Raft group that stores leases.
 *
 * @param scope the member's place on the machine; its directory must exist
 * @returns a client of the group
 */
export function startLeaseStore(host: Host, config: ClusterConfig, scope: Scope): ClusterClient {
  // The engine's and the streaming's settings are not meant for the store.
  const storeConfig: ClusterConfig = { replicas: config.replicas, engine: {} };
  const scoped = new ScopedHost(host, scope);
  const settings = supervisorSettingsOf(config);
  const mode = storeModeOf(settings);
  const store = new RaftNode(scoped, storeConfig, mode);
  host.spawn("store the lease", () => store.run());
  return new RaftClient(scoped, storeConfig, mode, settings.leasePatience);
}
