import { Console } from "node:console";
import { isMainThread } from "node:worker_threads";

/**
 * Sends what users' modules print outside a run to standard error, where it cannot spoil JSON. Workers drop it, because
 * the main thread has loaded the same modules and has printed the same lines.
 */
export function redirectConsole(): void {
  // A `console.log` that a module has kept in a variable uses this stream during runs too. A real
  // Writable would call process.nextTick there, which simulated code must not.
  const stream = isMainThread ? process.stderr : ({ write: () => true } as unknown as NodeJS.WritableStream);
  const own = new Console({ stdout: stream, ignoreErrors: false });
  for (const name of Object.keys(own)) Reflect.set(console, name, Reflect.get(own, name));
}
