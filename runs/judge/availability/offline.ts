import { SECOND, type Duration } from "../../../host/time.ts";
import type { RecordedOperation } from "../../clients/operation-log.ts";
import type { Finding } from "../../scenario.ts";
import type { Evidence } from "../evidence.ts";
import { findingOf } from "../findings.ts";
import { IMPOSSIBLE } from "./service.ts";

/** A shorter fault may end before a design has had time to fail over. */
const MIN_OUTAGE: Duration = 5 * SECOND;

/**
 * Finds the keys that nobody could write for as long as one machine was out, although clients kept trying. Keys are
 * judged one by one, because the other shards of a cluster may go on.
 */
export function findOfflineKeys({ injections = [], operations, time }: Evidence): Finding[] {
  const found = new Map<string, Finding>();
  for (const { kind, hosts, from, to } of injections) {
    // Short transfers take no machine out, so the writes that fail meanwhile have other causes, such as brief crashes.
    if (kind === "short-transfer") continue;
    const [other] = hosts;
    const end = Math.min(to, time);
    if (other === undefined || end - from < MIN_OUTAGE) continue;
    const byKey = changesByKey(operations, from, end);
    const resumed = [...byKey.values()].reduce((latest, attempts) => Math.max(latest, resumedAt(attempts)), from);
    for (const [key, attempts] of byKey) {
      const last = attempts.at(-1) as RecordedOperation;
      if (attempts.some(({ outcome, error }) => outcome === "ok" || IMPOSSIBLE.has(error))) continue;
      // A failover that ended after the last attempt may have brought this key back too.
      if (last.invoked < resumed) continue;
      // A client may need one failure to learn of a successor, so two attempts must have failed late.
      const late = attempts.filter(({ invoked }) => invoked > (from + end) / 2);
      const until = last.returned?.time ?? end;
      if (late.length < 2 || until - from < MIN_OUTAGE) continue;
      // No design is expected to go on without several machines. The fault may outlast the clients, so what counts is
      // the time in which their attempts failed.
      const concurrent = injections.filter((each) => each.from < until && each.to > until - MIN_OUTAGE);
      if (concurrent.some((each) => each.hosts.some((host) => host !== other))) continue;
      const params = { other, count: attempts.length, age: until - from };
      const finding = findingOf("no-recovery", last, operations, params);
      found.set(key, { ...finding, time: until, message: { ...finding.message, id: "finding-offline" } });
    }
  }
  return [...found.values()];
}

/** Returns when the first change began that succeeded after failures; 0 if there is none. */
function resumedAt(attempts: readonly RecordedOperation[]): number {
  const first = attempts.findIndex(({ outcome }) => outcome === "ok");
  return first > 0 ? (attempts[first]?.invoked ?? 0) : 0;
}

/** Returns the changes that began and ended within a span of true time. */
function changesByKey(
  operations: readonly RecordedOperation[],
  from: number,
  to: number,
): Map<string, RecordedOperation[]> {
  const byKey = new Map<string, RecordedOperation[]>();
  for (const operation of operations) {
    const { key, readOnly, invoked, returned } = operation;
    if (readOnly || key === undefined || invoked < from || (returned?.time ?? Infinity) > to) continue;
    const changes = byKey.get(key) ?? [];
    byKey.set(key, changes);
    changes.push(operation);
  }
  return byKey;
}
