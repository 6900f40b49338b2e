import { crc32c } from "../../engine/base/crc32c.ts";
import type { MaybePromise } from "../../engine/index.ts";
import type { Timer } from "../../host/clock.ts";
import { Codec } from "../../host/codec.ts";
import type { Host } from "../../host/host.ts";
import { fieldsOf } from "../../host/message-name.ts";
import { serveCalls } from "../../topologies/blocks/calls.ts";
import { type ObjectChanged, type ServiceCalls, storesData } from "../../topologies/blocks/services.ts";
import { compareKeys } from "../../topologies/operations/key-order.ts";
import type { ServiceName } from "../../topologies/definition/placement.ts";
import { NOTHING } from "../describe-stored.ts";
import type { HarnessEvent } from "../events.ts";
import { valueLabel } from "../plans/plan.ts";

const MAX_SHOWN = 60;

/** What a service has under a key. */
export interface ServiceItem {
  readonly value: unknown;
  /** The size of the encoded value. */
  readonly bytes: number;
  readonly version: number;
  /** The time of the last put, on the service's clock. */
  readonly since: number;
  readonly session: number | undefined;
}

export type ServiceItems = Map<string, ServiceItem>;

/** The price classes of S3. A list costs as much as a put, and a deletion is free. */
export type PriceClass = "writes" | "reads" | "deletes";

/** A request to a service. */
export interface ServiceRequest<Reply> {
  readonly billedAs: PriceClass;
  /** Whether it has the latency of a write. */
  readonly changes: boolean;
  /** The size of the value that it uploads or downloads. */
  readonly bytes: number;
  carryOut(): Reply;
}

/** Answers a request. The reply is null after a transient error. */
export type AnswerRequest = <Reply>(request: ServiceRequest<Reply>) => Reply | Promise<Reply | null>;

/** The handlers of the calls. Each may answer later, and with null after a transient error. */
type Handlers = {
  [Name in keyof ServiceCalls]: (
    request: Parameters<ServiceCalls[Name]>[0],
    from: string,
  ) => MaybePromise<ReturnType<ServiceCalls[Name]> | null>;
};

/**
 * Runs a service that a design has asked for. No fault hits its machine, so it keeps its data in memory.
 *
 * @param onStored called after each put that outlasts its node's session
 * @param items the data with which the service begins, and which it changes
 * @param answer decides when a request is carried out, and whether it fails. By default, each succeeds at once
 */
export function runService(
  host: Host,
  name: ServiceName,
  onStored: () => void,
  items: ServiceItems = new Map(),
  answer: AnswerRequest = (request) => request.carryOut(),
): Promise<void> {
  const expiries = new Map<number, Timer>();
  const codec = new Codec();
  let [revision, lastSession] = [0, 0];
  const read = (key: string): unknown => items.get(key)?.value;

  /** Reports a change of a key to the invariants and to the trace. Only the end of a session has no caller. */
  function record(key: string, caller?: string): void {
    if (storesData(name) && caller !== undefined)
      host.witness?.<ObjectChanged>({ kind: "object-changed", key, caller, read });
    if (host.recorder === undefined) return;
    for (const value of items.has(key) ? describe(read(key)) : [NOTHING]) {
      const event: HarnessEvent = { kind: "key-stored", space: "register", key, value, sequence: revision, caller };
      host.recorder.trace(event, read(key));
    }
  }

  function meetsCondition(key: string, ifVersion: number | undefined): boolean {
    return ifVersion === undefined || ifVersion === (items.get(key)?.version ?? 0);
  }

  function expire(session: number, node: string): void {
    expiries.delete(session);
    host.trace({ kind: "node-session-expired", node } satisfies HarnessEvent);
    for (const [key, item] of items) if (item.session === session && items.delete(key)) record(key);
  }

  function put(
    { key, value = null, ifVersion, session }: Parameters<ServiceCalls["Put"]>[0],
    encoded: Uint8Array,
    from: string,
  ): number | false {
    if (!meetsCondition(key, ifVersion)) return false;
    if (session !== undefined && !expiries.has(session)) return false;
    revision++;
    const version = storesData(name) ? (crc32c(encoded, 0, encoded.length) >>> 0) + 1 : revision;
    items.set(key, { value, bytes: encoded.length, version, since: host.clock.monotonic(), session });
    if (session === undefined) onStored();
    record(key, from);
    return version;
  }

  function remove(key: string, ifVersion: number | undefined, from: string): boolean {
    if (!meetsCondition(key, ifVersion)) return false;
    if (items.delete(key)) record(key, from);
    return true;
  }

  function list({ prefix, withSizes = false }: Parameters<ServiceCalls["List"]>[0]): ReturnType<ServiceCalls["List"]> {
    return [...items]
      .filter(([key]) => key.startsWith(prefix))
      .map(([key, { since, bytes }]) => ({ key, age: host.clock.monotonic() - since, ...(withSizes && { bytes }) }))
      .sort((one, other) => compareKeys(one.key, other.key));
  }

  serveCalls<Handlers>(host, {
    Get({ key }) {
      const carryOut = () => ({ value: items.get(key)?.value ?? null, version: items.get(key)?.version ?? 0 });
      return answer({ billedAs: "reads", changes: false, bytes: items.get(key)?.bytes ?? 0, carryOut });
    },
    Put(request, from) {
      const encoded = codec.encode(request.value ?? null);
      return answer({
        billedAs: "writes",
        changes: true,
        bytes: encoded.length,
        carryOut: () => put(request, encoded, from),
      });
    },
    Delete: ({ key, ifVersion }, from) =>
      answer({ billedAs: "deletes", changes: true, bytes: 0, carryOut: () => remove(key, ifVersion, from) }),
    List: (request) => answer({ billedAs: "writes", changes: false, bytes: 0, carryOut: () => list(request) }),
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

/**
 * Formats a stored value for the trace. A client's value, alone or in a field `value`, is shown by its label. A list of
 * records with that field is a batch of writes, and has a text for each, so that a story finds each write.
 */
function describe(stored: unknown): string[] {
  if (stored instanceof Uint8Array) return [`${stored.length}B`];
  const values = Array.isArray(stored)
    ? stored.map((each) => fieldsOf(each)["value"])
    : [fieldsOf(stored)["value"] ?? stored];
  const labels = values.filter((value) => typeof value === "string").map((value) => valueLabel(value));
  const texts = labels.length > 0 ? labels : [JSON.stringify(stored)];
  return texts.map((text) => (text.length > MAX_SHOWN ? `${text.slice(0, MAX_SHOWN)}…` : text));
}
