import { syncBuiltinESMExports } from "node:module";
import { patchEmitters } from "../failure/emitters.ts";
import { patchAddresses } from "../net/addresses.ts";
import { patchHttpServers } from "../net/http-server.ts";
import { patchResolver } from "../net/resolver.ts";
import { patchServers } from "../net/server.ts";
import { patchSockets } from "../net/socket.ts";
import { patchTls } from "../net/tls.ts";
import { currentProcess } from "../process/current.ts";
import { patchStarts } from "../unfinished/patch-starts.ts";
import { rememberBuiltIns } from "./built-ins.ts";
import { patchChance } from "./chance.ts";
import { patchClocks } from "./clocks.ts";
import { patchFetch } from "./fetch.ts";
import { patchFiles } from "./files.ts";
import { patchFlock } from "./flock.ts";
import { patchLoopDelay } from "./loop-delay.ts";
import { patchMachine, patchProcessFiles } from "./machine.ts";
import { patchMessageChannel } from "./message-channel.ts";
import { patchObservers } from "./observers.ts";
import { patchOldTimers } from "./old-timers.ts";
import { Patches } from "./patches.ts";
import { patchRefusals } from "./refusals.ts";
import { patchRegion } from "./region.ts";
import { patchSubscriptions } from "./subscriptions.ts";
import { patchThreadPool } from "./thread-pool.ts";
import { patchTimers } from "./timers.ts";
import { setTripwire } from "./tripwire.ts";
import { patchWebCrypto } from "./web-crypto.ts";

const PARTS = [
  patchFetch,
  patchThreadPool,
  patchTimers,
  patchOldTimers,
  patchRegion,
  patchClocks,
  patchLoopDelay,
  patchObservers,
  patchMessageChannel,
  patchChance,
  patchMachine,
  patchFiles,
  patchProcessFiles,
  patchSockets,
  patchServers,
  patchHttpServers,
  patchTls,
  patchAddresses,
  patchResolver,
  patchRefusals,
  patchFlock,
  patchWebCrypto,
  patchSubscriptions,
  patchStarts,
  patchEmitters,
  setTripwire,
  rememberBuiltIns,
];

let previous: Promise<unknown> = Promise.resolve();

/** The patches belong to the whole thread, so each piece of work that installs them waits for the one before it. */
export function afterOtherPatches<T>(work: () => Promise<T>): Promise<T> {
  const result = previous.then(work);
  previous = result.catch(() => undefined);
  return result;
}

/** Replaces everything through which a program reaches the world, until the result is undone. */
export function installPatches(): Patches {
  const patches = new Patches();
  // ES modules that have imported a function by its name see a change only after this call.
  patches.onUndo(syncBuiltinESMExports);
  try {
    for (const patch of PARTS) patch(patches);
  } catch (error) {
    patches.undo();
    throw error;
  }
  syncBuiltinESMExports();
  return patches;
}

/**
 * Installs the patches for as long as some work takes.
 *
 * @param signal takes the patches away at once, because the next test may begin before the work has noticed it
 */
export async function withPatches<T>(work: () => Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  const patches = installPatches();
  const abort = (): void => {
    // A process that aborts the signal itself goes on to the end of its job.
    if (currentProcess() === undefined) patches.undo();
  };
  signal?.addEventListener("abort", abort);
  patches.onUndo(() => signal?.removeEventListener("abort", abort));
  try {
    return await work();
  } finally {
    patches.undo();
  }
}
