import type { Host } from "../../host/host.ts";
import { MILLISECOND, SECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { OperationError } from "../clients/client-interface.ts";
import type { OnCall } from "../definition/topology.ts";
import type { NodeStatus } from "./control-protocol.ts";
import { trace } from "./events.ts";
import type { Failover } from "./failover.ts";

/** How often the operator's monitoring checks the cluster. */
const WATCH: Duration = 100 * MILLISECOND;
/**
 * How long a new primary may wait for its replicas to confirm its log. Another failover would start that wait again, so
 * that over a slow network no primary would ever serve.
 */
const START_TIMEOUT: Duration = 10 * SECOND;

/** Reports whether a primary that an operator has promoted may still be waiting for its replicas. */
export function isStarting(
  promoted: MonotonicTime | undefined,
  now: MonotonicTime,
  seen: readonly NodeStatus[],
): boolean {
  return promoted !== undefined && now - promoted < START_TIMEOUT && seen.some(({ role }) => role === "primary");
}

/** Monitors a cluster and starts a failover when it has been unhealthy for as long as the operator takes to react. */
export async function onCall(host: Host, failover: Failover, { reaction }: OnCall): Promise<void> {
  let alarm: MonotonicTime | undefined;
  let promoted: MonotonicTime | undefined;
  for (;;) {
    await host.clock.sleep(WATCH);
    const seen = await failover.poll();
    const now = host.clock.monotonic();
    if (failover.isHealthy(seen)) {
      alarm = undefined;
      continue;
    }
    alarm ??= now;
    const waiting = seen.filter(({ serving }) => !serving);
    if (isStarting(promoted, now, waiting) || now - alarm < reaction) continue;
    try {
      const subject = await failover.run();
      promoted = host.clock.monotonic();
      trace(host, { kind: "operator-step", step: "failed-over", subject });
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      trace(host, { kind: "operator-step", step: "waits", subject: "", code: error.code, reason: error.message });
    }
    // Wait before the next attempt: a failover takes a moment to become visible, and one that was refused may be
    // possible later.
    alarm = host.clock.monotonic();
  }
}
