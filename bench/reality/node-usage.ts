import type { FileSystem } from "../../host/file-system.ts";
import type { Host } from "../../host/host.ts";
import type { Duration } from "../../host/time.ts";
import type { NodeState, TopologyNode } from "../../topologies/definition/topology.ts";
import { machineTime, cpuTime, type Span } from "./machine-time.ts";
import { PauseWatch } from "./pauses.ts";

/** Returns each request as it is, to measure round trips. */
export const ECHO_PORT = 7_998;
/** Answers with a {@link NodeUsage} in JSON. */
export const USAGE_PORT = 7_999;

/** What a node has used since it was last asked. */
export interface NodeUsage {
  readonly role: NodeState["role"];
  /** When each sync of a file began and ended. */
  readonly syncs: readonly Span[];
  /** When the process stood still. */
  readonly pauses: readonly Span[];
  readonly cpuTime: Duration;
}

/** Lets a node answer on {@link ECHO_PORT} and {@link USAGE_PORT}. */
export function reportUsage(host: Host, node: TopologyNode): void {
  let syncs: Span[] = [];
  let before = cpuTime();
  const pauses = new PauseWatch();
  watchSyncs(host.fs("local"), (sync) => syncs.push(sync));
  host.net.serve(ECHO_PORT, async (request) => request);
  host.net.serve(USAGE_PORT, async () => {
    const now = cpuTime();
    const usage: NodeUsage = { role: node.inspect().role, syncs, pauses: pauses.take(), cpuTime: now - before };
    syncs = [];
    before = now;
    return Buffer.from(JSON.stringify(usage));
  });
}

/** Passes on when each sync of a file began and ended. */
function watchSyncs(fs: FileSystem, synced: (sync: Span) => void): void {
  const open = fs.open.bind(fs);
  fs.open = async (path, flags) => {
    const file = await open(path, flags);
    const datasync = file.datasync.bind(file);
    file.datasync = async () => {
      const begin = machineTime();
      await datasync();
      synced([begin, machineTime()]);
    };
    return file;
  };
}
