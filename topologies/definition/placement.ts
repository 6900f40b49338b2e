/** The machines, disks and services that a design asks for. */
import type { Duration } from "../../host/time.ts";

/** The services that a design can ask for. Each runs on its own machine, which is named after the service. */
export const SERVICES = ["coordinator", "object-store"] as const;
/** The name of a service that a design can ask for. */
export type ServiceName = (typeof SERVICES)[number];

/** A machine of a topology and its mounts. */
export interface NodePlacement {
  readonly name: string;
  readonly mounts: readonly ("local" | "shared")[];
  /** The name of the machine's group, if it belongs to one of a design's `groups`. */
  readonly group?: string;
}

/** The group of the machines that belong to none of a design's `groups`. Only they serve clients. */
export const NODES = "node";

/** Returns the names of the machines that belong to none of a design's `groups`. */
export function listUngrouped({ nodes }: Placement): string[] {
  return nodes.flatMap(({ name, group }) => (group === undefined ? name : []));
}

/** The machines of a topology. */
export interface Placement {
  readonly nodes: readonly NodePlacement[];
  /** The host that serves the disk mounted as "shared"; undefined if each node has only its own disk. */
  readonly sharedDisk: string | undefined;
  /** The mount options that the design depends on. The plan decides the others. */
  readonly mount?: SharedMount;
  /**
   * The longest wait before a request to the shared disk is sent again, like Linux's `tcp_rto_max_ms`. The waits double
   * up to this limit, so a node may hang for so long after a partition has ended. Default 120 s.
   */
  readonly maxRetransmission?: Duration;
  /** The service "object-store" in plans that do not describe it. By default, it answers at once and never fails. */
  readonly objectStore?: ObjectStoreNumbers;
}

/** The latency and the errors of the service "object-store". Each number defaults to that of Amazon S3 Standard. */
export interface ObjectStoreNumbers {
  /** The median latency of a get or list, and that of a put or delete. Default 26 ms and 70 ms. */
  readonly read?: Duration;
  readonly write?: Duration;
  /** The latency that one request in a hundred exceeds. Default 86 ms and 137 ms, stretched like the median. */
  readonly readP99?: Duration;
  readonly writeP99?: Duration;
  /** The bytes per second of one request. The transfer of an object adds to the latency. Default 85 MB/s. */
  readonly bandwidth?: number;
  /** How many requests in a million fail. Half of the changes that fail are made nevertheless. Default 100. */
  readonly errorsPerMillion?: number;
}

/** A design's mount options for its shared disk. */
export interface SharedMount {
  /** Whether file attributes are cached for a while. */
  readonly attributeCache?: boolean;
  /** Which name lookups are cached: all, only those of existing names ("positive"), or none. */
  readonly lookupCache?: "all" | "positive" | "none";
  /**
   * How the server exports the disk. With "sync", the default, its power loss undoes nothing that a client was told is
   * durable. "async" breaks this rule of NFS to answer sooner.
   */
  readonly export?: "sync" | "async";
  /**
   * Whether the disk is a cluster file system: there is no server, and every host sees the disk as if it were local.
   * Default false.
   */
  readonly posix?: boolean;
}
