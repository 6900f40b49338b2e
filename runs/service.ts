import { crc32c } from "../engine/base/crc32c.ts";
import type { Timer } from "../host/clock.ts";
import { Codec } from "../host/codec.ts";
import type { Host } from "../host/host.ts";
import { fieldsOf } from "../host/message-name.ts";
import { serveCalls } from "../topologies/blocks/calls.ts";
import type { ServiceCalls } from "../topologies/blocks/services.ts";
import { compareKeys } from "../topologies/key-order.ts";
import type { ServiceName } from "../topologies/topology.ts";
import { NOTHING } from "./describe-stored.ts";
import type { HarnessEvent } from "./events.ts";
import { valueLabel } from "./plan.ts";

const MAX_SHOWN = 60;

/**
 * Runs a service that a design has asked for. No fault strikes its machine, so it keeps its data in memory.
 *
 * @param onStored called for each put that outlasts its node's session
 */
export function runService(host: Host, name: ServiceName, onStored: () => void): Promise<void> {
  const items = new Map<string, { value: unknown; version: number; since: number; session: number | undefined }>();
  const expiries = new Map<number, Timer>();
  const codec = new Codec();
  let [revision, lastSession] = [0, 0];

  function hash(value: unknown): number {
    const bytes = codec.encode(value);
    return (crc32c(bytes, 0, bytes.length) >>> 0) + 1;
  }

  function record(key: string, caller?: string): void {
    if (host.recorder === undefined) return;
    const value = items.has(key) ? describe(items.get(key)?.value) : NOTHING;
    const event: HarnessEvent = { kind: "key-stored", space: "register", key, value, sequence: revision, caller };
    host.recorder.trace(event, items.get(key)?.value);
  }

  function meetsCondition(key: string, ifVersion: number | undefined): boolean {
    return ifVersion === undefined || ifVersion === (items.get(key)?.version ?? 0);
  }

  function expire(session: number, node: string): void {
    expiries.delete(session);
    host.trace({ kind: "node-session-expired", node } satisfies HarnessEvent);
    for (const [key, item] of items) if (item.session === session && items.delete(key)) record(key);
  }

  serveCalls<ServiceCalls>(host, {
    Get: ({ key }) => ({ value: items.get(key)?.value ?? null, version: items.get(key)?.version ?? 0 }),
    Put({ key, value = null, ifVersion, session }, from) {
      if (!meetsCondition(key, ifVersion)) return false;
      if (session !== undefined && !expiries.has(session)) return false;
      if (session === undefined) onStored();
      revision++;
      const version = name === "coordinator" ? revision : hash(value);
      items.set(key, { value, version, since: host.clock.monotonic(), session });
      record(key, from);
      return version;
    },
    Delete({ key, ifVersion }, from) {
      if (!meetsCondition(key, ifVersion)) return false;
      if (items.delete(key)) record(key, from);
      return true;
    },
    List: ({ prefix }) =>
      [...items]
        .flatMap(([key, { since }]) => (key.startsWith(prefix) ? { key, age: host.clock.monotonic() - since } : []))
        .sort((one, other) => compareKeys(one.key, other.key)),
    KeepAlive({ session: known, timeout, lateBy = 0 }, from) {
      expiries.get(known)?.cancel();
      const session = expiries.has(known) ? known : ++lastSession;
      const delay = lateBy === 0 ? 0 : Math.round((lateBy * host.random("late expiry").between(0, 100)) / 100);
      const expiry = host.clock.timer(timeout + delay, () => expire(session, from));
      expiries.set(session, expiry);
      return session;
    },
  });
  return host.stop.whenRequested;
}

/** Formats a stored value for the trace. A client's value, alone or in a field `value`, is shown by its label. */
function describe(stored: unknown): string {
  const value = fieldsOf(stored)["value"] ?? stored;
  const text = typeof value === "string" ? valueLabel(value) : JSON.stringify(stored);
  return text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text;
}
