/** No list of refused functions is complete. But whatever waits for the real world makes one of Node's asynchronous resources. */
import { createHook } from "node:async_hooks";
import timers from "node:timers";
import { callersNow } from "../../crash/library/node-fs/call-site.ts";
import { currentProcess, outside, OWNER, type Owned } from "../process/current.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { NotSimulatedError } from "../process/refusal.ts";
import type { Patches } from "./patches.ts";
import { KEPT_ORIGINAL } from "./refusals.ts";

const { clearTimeout, clearImmediate } = timers;

/** Node's native resources have names like these. Libraries name theirs in other ways, and those wait for nothing. */
const NATIVE =
  /WRAP$|REQUEST$|^(FSREQ|FILEHANDLE|DIRHANDLE|HTTP2|QUIC|DNS|STATWATCHER|MESSAGEPORT|WORKER|ELDHISTOGRAM|LOCKS)/;

/** These do their work at once. The functions that would do it on another thread are replaced. */
const HARMLESS = /^(HTTPCLIENT|SCRYPT|PBKDF2|DERIVEBITS|ARGON2|SIGN|CHECKPRIME)REQUEST$|^TLSWRAP$|^UNDICI_/;

const NAMES: Readonly<Record<string, string>> = {
  Timeout: "timer",
  Immediate: "immediate",
  RANDOMBYTESREQUEST: "source of random bytes",
  FSREQCALLBACK: "file",
  FSREQPROMISE: "file",
  WORKER: "worker thread",
};

export function setTripwire(patches: Patches): void {
  const hook = createHook({
    init(_id, type, _trigger, resource: object) {
      const node = currentProcess();
      if (node === undefined) return;
      if (type === "PROMISE") (resource as Owned)[OWNER] = node;
      else if (type === "Timeout" || type === "Immediate") suspectTimer(node, type, resource);
      else if (NATIVE.test(type) && !HARMLESS.test(type)) stop(node, type, resource);
    },
  }).enable();
  patches.onUndo(() => hook.disable());
}

/** Remembers the current stack. Reading it takes long, so the error is made only on demand. */
function errorFor({ name }: NodeProcess, type: string): () => Error {
  const known = NAMES[type];
  const deed = known === undefined ? `used a real resource of the type ${type}` : `used a real ${known}`;
  const stack = callersNow();
  return () => outside(() => new NotSimulatedError(name, deed, known === undefined ? undefined : KEPT_ORIGINAL, stack));
}

/** A timer that is cleared within its job has no effect. That is how the one of each HTTP server goes (net/server.ts). */
function suspectTimer(node: NodeProcess, type: string, timer: { readonly _destroyed?: boolean }): void {
  const error = errorFor(node, type);
  node.world.suspects.push(() => {
    if (timer._destroyed === true) return undefined;
    if (type === "Timeout") clearTimeout(timer as NodeJS.Timeout);
    else clearImmediate(timer as NodeJS.Immediate);
    return error();
  });
}

/** A hook must not throw, so the call goes on. The patches see to it that it opens no socket and changes no file. */
function stop(node: NodeProcess, type: string, resource: object): void {
  const error = errorFor(node, type);
  // Wait until the job ends: a patch that is reached in the meantime has a better explanation.
  node.world.suspects.push(error);
  if (type === "WORKER") Object.assign(resource, { startThread: () => node.refuse("started a worker thread") });
}
