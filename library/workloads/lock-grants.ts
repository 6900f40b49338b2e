/** What the history of a lock says about its grants. Both its clients and its judge ask this. */
import type { Duration } from "../../host/time.ts";
import type { WorkloadCall } from "../../topologies/definition/workload.ts";

export interface Grant {
  readonly owner: string;
  readonly token: number;
  readonly call: WorkloadCall;
}

export function grantsIn(history: readonly WorkloadCall[]): Grant[] {
  return history.flatMap((call) =>
    call.op === "acquire" && typeof call.value === "number"
      ? { owner: call.arguments["owner"] as string, token: call.value, call }
      : [],
  );
}

/** Returns the releases of a grant that may have happened. */
export function releasesOf({ owner }: Grant, history: readonly WorkloadCall[]): WorkloadCall[] {
  return history.filter(
    (call) => call.op === "release" && call.arguments["owner"] === owner && call.outcome !== "fail",
  );
}

/** Returns the grant that may still hold the lock unless its lease has ended. Only the one with the highest token can. */
export function findHolder(history: readonly WorkloadCall[]): Grant | undefined {
  const [grant] = grantsIn(history).sort((a, b) => b.token - a.token);
  return grant && !releasesOf(grant, history).some(({ outcome }) => outcome === "ok") ? grant : undefined;
}

/** Whether the lock may be held for good, by a grant whose answer never arrived. */
export function mayBeOrphaned(history: readonly WorkloadCall[], lease: Duration): boolean {
  return lease === Infinity && history.some(({ op, outcome }) => op === "acquire" && outcome === "info");
}
