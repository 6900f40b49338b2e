/**
 * No list of refused functions is complete. But whatever waits for the real world makes one of Node's asynchronous
 * resources.
 */
import { createHook, executionAsyncResource } from "node:async_hooks";
import { currentProcess, outside, OWNER, type Owned } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { NotSimulatedError } from "../process/refusal.ts";
import type { Patches } from "./patches.ts";
import { adoptImmediate, adoptTimeout } from "./real-timers.ts";
import { KEPT_ORIGINAL } from "./refusals.ts";

/** Node's native resources have names like these. Libraries name theirs in other ways, and those wait for nothing. */
const NATIVE =
  /WRAP$|REQUEST$|^(FSREQ|FILEHANDLE|DIRHANDLE|HTTP2|QUIC|DNS|STATWATCHER|MESSAGEPORT|WORKER|ELDHISTOGRAM|LOCKS)/;

/**
 * These do their work at once. The functions that would do it on another thread are replaced. A resolver
 * of DNS waits for nothing until it is asked, and net/resolver.ts answers in its place.
 */
const HARMLESS = /^(HTTPCLIENT|SCRYPT|PBKDF2|DERIVEBITS|ARGON2|SIGN|CHECKPRIME)REQUEST$|^UNDICI_|^DNSCHANNEL$/;

/** What users know these resources as. Their usual functions are replaced, so a module must have kept the original. */
const REPLACED: readonly (readonly [type: RegExp, name: string])[] = [
  [/^RANDOM/, "source of random bytes"],
  [/^(FS|FILEHANDLE|DIRHANDLE|STATWATCHER)/, "file"],
  [/^(TCP|TLS|WRITE|SHUTDOWN)/, "socket of node:net"],
  [/^(GETADDRINFO|GETNAMEINFO|QUERY)/, "query of node:dns"],
  [/^ELDHISTOGRAM/, "monitorEventLoopDelay()"],
];

/** The names that users know for the resources which have no simulated form. */
const NOT_SIMULATED: typeof REPLACED = [
  [/^WORKER$/, "worker thread"],
  [/^MESSAGEPORT/, "MessagePort"],
  [/^LOCKS/, "lock of navigator.locks"],
  [/^HTTP2/, "session of node:http2"],
  [/^UDP/, "socket of node:dgram"],
  [/^PIPE/, "pipe or Unix socket"],
  [/^TTY/, "terminal of node:tty"],
  [/^PROCESS/, "child process"],
  [/^SIGNALWRAP/, "signal handler"],
  [/REQUEST$/, "background job of node:crypto"],
];

/** The methods by which a native socket or thread, once it exists, begins to reach the world. */
const STARTERS = ["bind", "bind6", "connect", "connect6", "listen", "startThread"];

const discarded = new WeakSet<object>();

/** Closes a native handle that Node has made for a program, and that gets a simulated one in its place. */
export function discardHandle(handle: { close(): void }): void {
  discarded.add(handle);
  handle.close();
}

export function setTripwire(patches: Patches): void {
  // After the first call of this function, Node adds a frame to the stack of every callback. That must not happen
  // between two runs of a seed, since programs print stacks.
  executionAsyncResource();
  const hook = createHook({
    init(_id, type, _trigger, resource: object) {
      const node = currentProcess();
      if (node === undefined) return;
      if (type === "PROMISE") (resource as Owned)[OWNER] = node;
      else if (type === "Timeout") node.world.afterJob.push(() => adoptTimeout(node, resource));
      else if (type === "Immediate") node.world.afterJob.push(() => adoptImmediate(node, resource));
      else if (NATIVE.test(type) && !HARMLESS.test(type)) stop(node, type, resource);
    },
  }).enable();
  patches.onUndo(() => hook.disable());
}

/**
 * Fails the run for a real resource. An async hook must not throw, so the program's call goes on. The resource's
 * STARTERS are refused instead, and files.ts keeps the call from changing a file.
 */
function stop(node: NodeProcess, type: string, resource: object): void {
  const known = [...REPLACED, ...NOT_SIMULATED].find(([types]) => types.test(type));
  const userAction = `used a real ${known?.[1] ?? `resource of the type ${type}`}`;
  const reason = known !== undefined && REPLACED.includes(known) ? KEPT_ORIGINAL : undefined;
  const error = outside(() => new NotSimulatedError(node.name, userAction, reason));
  // Wait until the job ends: a patch that is reached in the meantime has a better explanation.
  node.world.afterJob.push(() => {
    if (!discarded.has(resource)) node.world.refused(error);
  });
  for (const name of STARTERS) {
    if (name in resource) Object.defineProperty(resource, name, { value: () => node.refuse(userAction, reason) });
  }
}
