/** Refuses the functions of Node through which simulated code would reach the real machine. */
import { syncBuiltinESMExports } from "node:module";
import { isOwnTransfer } from "../../host/nodejs/own-transfers.ts";
import { nodeBinding } from "../../programs/node/patches/patches.ts";
import type { Kernel } from "../../sim/kernel.ts";
import { StrictModeError } from "../../sim/strict-mode.ts";
import { callersOf, ownerOfSite } from "../call-sites.ts";
import { replaceMethod, type AnyMethod } from "./replace-method.ts";

const FILES = 'reaches the real disk; use openLog(host), openValues(host, …) or host.fs("local")';
const NETWORK = "reaches the real network; use serveCalls(host, …), serveMessages(host, …) or host.net";
const PROCESSES = "starts a real process; use host.spawn(name, …) for a task, or wasiDesign for a compiled program";
const TIMERS = "waits for the real clock; use host.clock.sleep(duration) or every(host, …)";
const RANDOM = 'differs from run to run; use host.random("purpose")';
const THREADS = "runs on a real thread, for which the simulation does not wait; use its synchronous form";
const EXIT = "would end Faultline itself; throw an error to crash the node";

const ALL = /^[a-z]/;
/** The native functions behind `readSync` and `writeSync`, which each system call of a native program uses several times. */
const TRANSFERS = ["read", "writeBuffer"];

interface RefusedFunctions {
  readonly module: string;
  /** The class whose methods are meant. Default: the functions of the module. */
  readonly class?: string;
  readonly names: RegExp;
  /** Continues the words "simulated code used NAME, which". */
  readonly reason: string;
}

/** HTTP and TLS need no rows, because they connect and listen through `net`. */
const REFUSED: readonly RefusedFunctions[] = [
  { module: "fs", names: ALL, reason: FILES },
  { module: "fs/promises", names: ALL, reason: FILES },
  { module: "net", class: "Socket", names: /^connect$/, reason: NETWORK },
  { module: "net", class: "Server", names: /^listen$/, reason: NETWORK },
  { module: "dgram", class: "Socket", names: /^(bind|connect|send)$/, reason: NETWORK },
  { module: "dns", names: /^(lookup|resolve|reverse)/, reason: NETWORK },
  { module: "dns/promises", names: /^(lookup|resolve|reverse)/, reason: NETWORK },
  { module: "child_process", names: ALL, reason: PROCESSES },
  { module: "child_process", class: "ChildProcess", names: /^spawn$/, reason: PROCESSES },
  { module: "timers", names: /^set/, reason: TIMERS },
  { module: "timers/promises", names: /^set/, reason: TIMERS },
  { module: "crypto", names: /^(random|generate)/, reason: RANDOM },
  { module: "crypto", names: /^(pbkdf2|scrypt|hkdf)$/, reason: THREADS },
  { module: "zlib", names: /^(gzip|g?unzip|(de|in)flate(Raw)?|\w+ompress)$(?<!^create\w+)/, reason: THREADS },
];

/** Enough frames to get from a socket through Node's HTTP client to its caller. */
const FRAMES = 20;

/** The kernel of the run of a user's design that is under way on this thread. */
let running: Kernel | undefined;
const replacements = new WeakSet<object>();

/**
 * Replaces Node's functions by ones that work as before outside simulated code. They stay for good, because a module
 * may keep them in its own variables, and because updating the imports of ES modules takes longer than a short run.
 *
 * The run of a Node program puts functions of its own on top. They are replaced too, because their frames would make
 * a call of the adapter look like one of Faultline.
 */
export function prepareRealIo(): void {
  if (replacements.has(process.getBuiltinModule("fs").readFileSync)) return;
  for (const { module, class: className, names, reason } of REFUSED) {
    const exported = process.getBuiltinModule(module) as Record<string, { readonly prototype: object }>;
    const holder = className === undefined ? exported : (exported[className]?.prototype ?? {});
    const label = className === undefined ? module : `${module}.${className}`;
    for (const name of Object.keys(holder).filter((each) => names.test(each))) {
      const read = (): object => Object(Reflect.get(holder, name)) as object;
      if (!replacements.has(read())) refuse(holder, name, `${label}.${name}`, reason);
      replacements.add(read());
    }
  }
  syncBuiltinESMExports();
}

/** Refuses real input and output while the kernel's simulated code runs. @returns the functions that undo this */
export function refuseRealIo(kernel: Kernel): (() => void)[] {
  prepareRealIo();
  running = kernel;
  // A test may have loaded a CommonJS design, which took functions out of `fs`, before they were replaced. Those
  // functions still call Node's native side.
  const files = nodeBinding("fs");
  const native = Object.keys(files).filter((name) => ALL.test(name));
  return [
    ...native.map((name) =>
      TRANSFERS.includes(name) ? refuseTransfer(files, name) : refuse(files, name, `fs.${name}`, FILES),
    ),
    refuse(nodeBinding("spawn_sync"), "spawn", "child_process.spawnSync", PROCESSES),
    refuse(globalThis, "fetch", "fetch", NETWORK),
    refuse(process, "exit", "process.exit", EXIT),
    () => (running = undefined),
  ];
}

function refuse(object: object, name: string, label: string, reason: string): () => void {
  function handle(original: AnyMethod, self: unknown, args: unknown[]): unknown {
    checkCallers(callersOf(handle, FRAMES), label, reason);
    return original.apply(self, args);
  }
  return replaceMethod(object, name, handle, isGuarded);
}

/** Does what {@link refuse} does, without the cost of a proxy. */
function refuseTransfer(files: object, name: string): () => void {
  const original = Reflect.get(files, name) as AnyMethod;
  function transfer(this: unknown, ...args: unknown[]): unknown {
    if (isGuarded()) checkCallers(callersOf(transfer, FRAMES), `fs.${name}`, FILES);
    return original.apply(this, args);
  }
  Reflect.set(files, name, transfer);
  return () => {
    if (Reflect.get(files, name) === transfer) Reflect.set(files, name, original);
  };
}

function isGuarded(): boolean {
  return !isOwnTransfer() && running?.guard.active === true;
}

/** @throws StrictModeError if the user's code has made the call */
function checkCallers(callers: readonly NodeJS.CallSite[], label: string, reason: string): void {
  const called = nameCall(callers, label);
  if (called === undefined) return;
  const error = new StrictModeError(called, reason);
  // Crash the node first: code that reads a file usually catches errors, and would take this for a missing file.
  const task = running?.current;
  task?.incarnation.fail(task, error);
  throw error;
}

/** Names the function of Node that the user's code called; undefined if the caller is Faultline or Node's loader. */
function nameCall(callers: readonly NodeJS.CallSite[], label: string): string | undefined {
  const at = callers.findIndex((site) => ownerOfSite(site) !== "node");
  if (at < 0 || ownerOfSite(callers[at]) === "faultline") return undefined;
  const scripts = callers.slice(0, at).map((site) => site.getFileName() ?? "");
  if (scripts.some((script) => script.startsWith("node:internal/modules/"))) return undefined;
  const [, module] = /^node:(?:internal\/(?=fs\/promises))?((?!internal)[a-z].*)/.exec(scripts.at(-1) ?? "") ?? [];
  const name = callers[at - 1]?.getFunctionName();
  return module === undefined || !name ? label : `${module}.${name}`;
}
