import type { Host } from "../../host/host.ts";
import { MILLISECOND, type Duration, type MonotonicTime } from "../../host/time.ts";
import { OperationError, type OnCall } from "../topology.ts";
import type { Failover } from "../wal-stream/failover.ts";
import { isStarting } from "../wal-stream/on-call.ts";
import type { UpgradeStatus } from "./control-protocol.ts";
import type { Upgrade } from "./upgrade.ts";

/** How often the operator's monitoring checks the cluster. */
const WATCH: Duration = 100 * MILLISECOND;

/**
 * Monitors a cluster. If an upgrade is unfinished for as long as the operator takes to react, continues it. If no
 * primary has served for that long, starts a failover. Raft needs no operator.
 */
export async function onCall(host: Host, upgrade: Upgrade, failover: Failover, { reaction }: OnCall): Promise<void> {
  let alarm: MonotonicTime | undefined;
  let promoted: MonotonicTime | undefined;
  for (;;) {
    await host.clock.sleep(WATCH);
    const seen = await upgrade.poll();
    const now = host.clock.monotonic();
    const task = taskOf(seen);
    if (task === undefined) {
      alarm = undefined;
      continue;
    }
    alarm ??= now;
    if (now - alarm < reaction) continue;
    if (task === "failover" && isStarting(promoted, now, await failover.poll())) continue;
    try {
      if (task === "upgrade") await upgrade.run();
      else {
        const subject = await failover.run();
        promoted = host.clock.monotonic();
        host.trace({ kind: "operator-step", step: "failed-over", subject });
      }
    } catch (error) {
      if (!(error instanceof OperationError)) throw error;
      host.trace({ kind: "operator-step", step: "waits", subject: "", code: error.code, reason: error.message });
    }
    // Wait before the next attempt: a step takes a moment to become visible, and one that was refused may be possible
    // later.
    alarm = host.clock.monotonic();
  }
}

/** Returns the task that the reports call for, if any. */
function taskOf(seen: readonly UpgradeStatus[]): "upgrade" | "failover" | undefined {
  const isBegun = seen.some(({ frozen, protocol }) => frozen || protocol === "raft");
  if (isBegun) return seen.some(({ protocol }) => protocol !== "raft") ? "upgrade" : undefined;
  return seen.some(({ leads }) => leads) ? undefined : "failover";
}
