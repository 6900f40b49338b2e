import { checkKeys } from "../../host/check-keys.ts";
import type { Host } from "../../host/host.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import type { ServiceName } from "../definition/placement.ts";
import { createMappingCaller, type Call } from "./calls.ts";
import { checkHost, createAwaitCheck, type AwaitCheck } from "./misuse.ts";
import { every } from "./tasks.ts";

const awaitedCoordinator = createAwaitCheck("connectCoordinator");
const awaitedCalls: Readonly<Record<ServiceName, AwaitCheck>> = {
  coordinator: createAwaitCheck("each call of the coordinator"),
  "object-store": createAwaitCheck("each call of the object-store"),
};

/** What a service has under a key. A key that does not exist has the value null and the version 0. */
export interface Versioned<Value> {
  readonly value: Value | null;
  readonly version: number;
}

/**
 * A client of a service that stores plain values. Each call is atomic and linearizable. It returns undefined if no
 * reply arrives within a second, or after a transient error: a change may then have happened, or still happen.
 */
export interface ServiceClient<PutOptions = { readonly ifVersion?: number }> {
  get<Value>(key: string): Promise<Versioned<Value> | undefined>;
  /** Returns the new version, or false if the key does not have the version `ifVersion`. */
  put(key: string, value: unknown, options?: PutOptions): Promise<number | false | undefined>;
  /** Returns false, and deletes nothing, if the key does not have the version `ifVersion`. */
  delete(key: string, options?: { readonly ifVersion?: number }): Promise<boolean | undefined>;
  /** Returns the keys with a prefix in the order of their UTF-8 bytes, each with the time since its last put. */
  list(prefix: string): Promise<{ readonly key: string; readonly age: Duration }[] | undefined>;
}

/**
 * A client of the service "coordinator". A key that is put with `ephemeral` is deleted when the session of the client
 * that last put it expires. If the client has no live session, an ephemeral put returns false.
 */
export type Coordinator = ServiceClient<{ readonly ifVersion?: number; readonly ephemeral?: boolean }>;

/** What the service "object-store" tells a design's invariants after each put and deletion; see `Host.witness`. */
export interface ObjectChanged {
  readonly kind: "object-changed";
  readonly key: string;
  /** The node whose request made the change. */
  readonly caller: string;
  /** Returns the value that a key has now, or undefined. */
  readonly read: (key: string) => unknown;
}

export interface ServiceCalls {
  Get(request: { key: string }): Versioned<unknown>;
  Put(
    request: { key: string; value: unknown; ifVersion: number | undefined; session: number | undefined },
    from: string,
  ): number | false;
  Delete(request: { key: string; ifVersion: number | undefined }, from: string): boolean;
  /** With `withSizes`, the reply has the size of each encoded value. */
  List(request: { prefix: string; withSizes?: boolean }): { key: string; age: Duration; bytes?: number }[];
  /** Returns the same session, or a new one if it has expired. */
  KeepAlive(request: { session: number; timeout: Duration; lateBy: Duration | undefined }, from: string): number;
}

/** Returns a client of the service "object-store". Like an ETag of S3, a version depends only on the content. */
export function connectObjectStore(host: Host): ServiceClient {
  return connect(host, "object-store");
}

/**
 * Returns a client of the service "coordinator", where each put gets a higher version than all before it. A task keeps
 * a session alive, and opens a new one if the coordinator has received no keep-alive for `sessionTimeout`, by default a
 * second.
 *
 * @param options with `lateBy`, a session outlives its timeout by a random time of up to that length. Default 0
 */
export function connectCoordinator(
  host: Host,
  sessionTimeout: Duration = SECOND,
  options: { readonly lateBy?: Duration } = {},
): Promise<Coordinator> {
  checkHost("connectCoordinator(host)", host);
  return awaitedCoordinator(openSession(host, sessionTimeout, options));
}

async function openSession(
  host: Host,
  sessionTimeout: Duration,
  options: { readonly lateBy?: Duration },
): Promise<Coordinator> {
  checkKeys("connectCoordinator", options, { lateBy: 0 });
  const { lateBy } = options;
  if (![sessionTimeout, lateBy ?? 0].every((duration) => Number.isFinite(duration) && duration >= 0))
    throw new TypeError("connectCoordinator takes durations, as in (host, SECOND, { lateBy: SECOND })");
  const call = createServiceCaller(host);
  let session = 0;
  const keepAlive = async (): Promise<void> => {
    session = (await call("coordinator", "KeepAlive", { session, timeout: sessionTimeout, lateBy })) ?? session;
  };
  await keepAlive();
  every(host, "keep the session alive", Math.ceil(sessionTimeout / 3), keepAlive);
  return connect(host, "coordinator", () => session);
}

/** Returns a function that calls a service. A service reports a transient error as null, which becomes undefined. */
export function createServiceCaller(host: Host, awaited?: AwaitCheck): Call<ServiceCalls> {
  return createMappingCaller<ServiceCalls>(host, (reply) => reply ?? undefined, awaited);
}

function connect(host: Host, service: ServiceName, session?: () => number): Coordinator {
  const call = createServiceCaller(host, awaitedCalls[service]);
  return {
    get<Value>(key: string, ...rest: unknown[]) {
      refuseOptions("get", rest);
      return call(service, "Get", { key }) as Promise<Versioned<Value> | undefined>;
    },
    put(key, value, options = {}) {
      checkKeys("put", options, { ifVersion: 0, ephemeral: 0 });
      const { ifVersion, ephemeral = false } = options;
      if (ephemeral && session === undefined) throw new TypeError("only the coordinator has ephemeral keys");
      return call(service, "Put", { key, value, ifVersion, session: ephemeral ? session?.() : undefined });
    },
    delete(key, ...rest) {
      const options = optionsAmong(rest) ?? {};
      checkKeys("delete", options, { ifVersion: 0 });
      return call(service, "Delete", { key, ifVersion: options.ifVersion });
    },
    list(prefix, ...rest: unknown[]) {
      refuseOptions("list", rest);
      return call(service, "List", { prefix });
    },
  };
}

/**
 * Returns the options among a call's remaining arguments. `keys.map(service.get)` passes an index and the array after
 * each key, which must not be mistaken for options.
 */
function optionsAmong<Options>(rest: readonly Options[]): Options | undefined {
  return Array.isArray(rest[1]) ? undefined : rest[0];
}

function refuseOptions(name: string, rest: readonly unknown[]): void {
  if (optionsAmong(rest) !== undefined) throw new TypeError(`${name} takes no options`);
}

/** Whether a service keeps a design's data in place of replicas, and not only the little that coordinates its nodes. */
const STORES_DATA: Readonly<Record<ServiceName, boolean>> = { coordinator: false, "object-store": true };

/** Whether a machine is a service that stores data. */
export function storesData(host: string): boolean {
  return Reflect.get(STORES_DATA, host) === true;
}
