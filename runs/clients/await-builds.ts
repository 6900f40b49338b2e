import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import type { Build, NodeBuilds } from "../../topologies/topology.ts";
import type { HarnessEvent } from "../events.ts";

const POLL: Duration = 100 * MILLISECOND;

/** A node that runs another build than the one with which it last served. */
export interface UnstartedBuild {
  readonly host: string;
  readonly build: Build;
}

/**
 * Waits until each node that was upgraded or rolled back serves again, and returns one that does not in time. The other
 * nodes may keep the cluster working, so nothing else would notice a build that hangs on the files of the other one.
 *
 * @param isAwaited whether a node is healed and running
 */
export async function awaitBuilds(
  verifier: Host,
  builds: ReadonlyMap<string, NodeBuilds>,
  isAwaited: (host: string) => boolean,
  within: Duration,
): Promise<UnstartedBuild | undefined> {
  const { clock } = verifier;
  const deadline = clock.monotonic() + within;
  for (;;) {
    const late = [...builds].find(
      ([host, { next, lastServed }]) => isAwaited(host) && lastServed[next] < Math.max(lastServed.old, lastServed.new),
    );
    if (late === undefined) return undefined;
    const [host, { next: build }] = late;
    if (clock.monotonic() >= deadline) {
      verifier.trace({ kind: "node-still-starting", node: host } satisfies HarnessEvent);
      return { host, build };
    }
    await clock.sleep(POLL);
  }
}
