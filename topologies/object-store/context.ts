import type { Host } from "../../host/host.ts";
import type { ClusterConfig } from "../definition/topology.ts";
import type { Bucket } from "./bucket.ts";
import type { ObjectStoreSettings } from "./settings.ts";

/** What all parts of a node use. */
export interface NodeContext {
  readonly host: Host;
  readonly config: ClusterConfig;
  readonly settings: ObjectStoreSettings;
  readonly bucket: Bucket;
}

/** The directories on a node's disk. Only the mode "backup" has a local log. */
export const DIRECTORIES = {
  store: "/store",
  log: "/log",
  /** A checkpoint that is being uploaded. */
  outgoing: "/outgoing",
  /** A checkpoint that is being downloaded. It begins as the former database, whose tables it may share. */
  incoming: "/incoming",
} as const;
