/** The process and the machine, as a program sees them: the same on every real machine. */
import fs from "node:fs";
import { isBuiltin } from "node:module";
import os from "node:os";
import process from "node:process";
import util from "node:util";
import v8 from "node:v8";
import { isMainThread } from "node:worker_threads";
import { codeOf, nodeError, systemError } from "../../crash/disk/system-error.ts";
import { modeOf } from "../../crash/node-fs/arguments.ts";
import { isCalledByNode } from "../../crash/node-fs/call-site.ts";
import { SECOND } from "../../../host/time.ts";
import { LOOPBACK } from "../net/addresses.ts";
import { ListenHandle } from "../net/server.ts";
import { TcpHandle } from "../net/tcp-handle.ts";
import { exitCodeOf, type NodeProcess } from "../process/node-process.ts";
import { Immediate, Timeout } from "../process/timers.ts";
import { warn, warnForNode } from "../process/warnings.ts";
import { hiddenField, type Patches } from "./patches.ts";
import { nowOrLater } from "./thread-pool.ts";

const MEBIBYTE = 2 ** 20;
const MEMORY = { rss: 64 * MEBIBYTE, heapTotal: 32 * MEBIBYTE, heapUsed: 16 * MEBIBYTE, external: 0, arrayBuffers: 0 };
const TOTAL_MEMORY = 4_096 * MEBIBYTE;

/** V8's other figures are zero. */
const HEAP: Readonly<Record<string, number>> = {
  total_heap_size: MEMORY.heapTotal,
  used_heap_size: MEMORY.heapUsed,
  heap_size_limit: TOTAL_MEMORY / 2,
  total_available_size: TOTAL_MEMORY / 2 - MEMORY.heapUsed,
};

/** The time zone UTC in the format of tzfile(5): a header that counts one type of time with a name of four bytes. */
const UTC_FILE = `TZif${"\0".repeat(35)}\x01\0\0\0\x04${"\0".repeat(6)}UTC\0`;

/** What libraries read about their process and their machine. The real files describe those of the test runner. */
const PROCESS_FILES = new Map<unknown, string>([
  ["/proc/self/status", ["VmSize", "VmRSS", "VmData"].map((name) => `${name}:\t${MEMORY.rss / 1_024} kB\n`).join("")],
  ["/proc/self/limits", "Limit  Soft Limit  Hard Limit  Units\nMax open files  65536  65536  files\n"],
  ["/etc/timezone", "UTC\n"],
  ["/etc/localtime", UTC_FILE],
]);

export function patchMachine(patches: Patches): void {
  patches.perProcess(globalThis, "process", (node) => node.process);
  patches.perProcess(globalThis, "console", (node) => node.console);
  patchProcess(patches);
  patchEvents(patches);
  patchResources(patches);

  const processor = { model: "simulated", speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };
  const card = (address: string, internal: boolean): object[] => [
    { address, netmask: "255.255.255.0", family: "IPv4", mac: "00:00:00:00:00:00", internal, cidr: `${address}/24` },
  ];
  const values: Readonly<Record<string, (node: NodeProcess) => unknown>> = {
    hostname: ({ name }) => name,
    homedir: ({ node }) => node.program.folders[0],
    uptime: (node) => node.readClock().monotonic() / SECOND,
    availableParallelism: () => 1,
    cpus: () => [structuredClone(processor)],
    loadavg: () => [0, 0, 0],
    totalmem: () => TOTAL_MEMORY,
    freemem: () => TOTAL_MEMORY / 2,
    networkInterfaces: ({ world, name }) => ({ lo: card(LOOPBACK, true), eth0: card(world.addressOf(name), false) }),
  };
  for (const [name, valueIn] of Object.entries(values)) patches.replace(os, name, valueIn);
  patches.replace(os, "tmpdir", ({ node }, _, real) => node.program.temporary ?? real());
}

/** Call this after `node:fs` has been replaced. */
export function patchProcessFiles(patches: Patches): void {
  const readers = {
    readdir: (path: unknown) => (path === "/proc/self/fd" ? ["0", "1", "2", "3"] : undefined),
    readlink: (path: unknown) => (path === "/etc/localtime" ? "/usr/share/zoneinfo/UTC" : undefined),
    readFile(path: unknown, options: unknown) {
      const text = PROCESS_FILES.get(path);
      const isText = typeof options === "string" || Boolean((options as fs.ObjectEncodingOptions | null)?.encoding);
      return text === undefined || isText ? text : Buffer.from(text);
    },
  };
  for (const [name, read] of Object.entries(readers)) {
    for (const form of [name, `${name}Sync`]) {
      patches.replace(fs, form, (node, args: unknown[], real) => {
        const content = read(args[0], args[1]);
        return content === undefined ? real(...args) : nowOrLater(() => content)(node, args, real);
      });
    }
    patches.replace(fs.promises, name, (_, args: unknown[], real) => {
      const content = read(args[0], args[1]);
      return content === undefined ? real(...args) : Promise.resolve(content);
    });
  }
}

function withFixedFigures(real: unknown): object {
  const fields = Object.entries(real as Record<string, unknown>);
  return Object.fromEntries(fields.map(([key, value]) => [key, typeof value === "number" ? (HEAP[key] ?? 0) : value]));
}

function patchProcess(patches: Patches): void {
  for (const name of ["getHeapStatistics", "getHeapCodeStatistics"]) {
    patches.replace(v8, name, (_, __, real) => withFixedFigures(real()));
  }
  patches.replace(v8, "getHeapSpaceStatistics", (_, __, real) => (real() as object[]).map(withFixedFigures));
  patches.replace(process, "availableMemory", () => TOTAL_MEMORY / 2);
  patches.replace(process, "constrainedMemory", () => 0);
  patches.replace(process.memoryUsage, "rss", () => MEMORY.rss);
  patches.replace(process, "memoryUsage", () => ({ ...MEMORY }));
  for (const name of ["cpuUsage", "threadCpuUsage", "resourceUsage"]) {
    patches.replaceIfPresent(process, name, (_, args: unknown[], real) => withFixedFigures(real(...args)));
  }
  // By default, parseArgs() would read the arguments of the real process.
  patches.replace(util, "parseArgs", ({ process: { argv } }, [config]: [util.ParseArgsConfig?], real) =>
    real({ ...config, args: config?.args ?? argv.slice(2) }),
  );
  patches.replace(process, "cwd", ({ files }) => files.cwd);
  patches.replace(process, "chdir", ({ files }, [folder]: unknown[], real) => {
    // Node throws its own error.
    if (typeof folder !== "string") return void real(folder);
    try {
      files.cwd = fs.realpathSync.native(folder === "" ? folder : `${folder}/`);
    } catch (error) {
      throw systemError(codeOf(error) ?? "ENOENT", "chdir", files.cwd, folder);
    }
  });
  patches.replace(process, "umask", (node, [mask]: [(number | string)?], real) => {
    const before = node.umask;
    // Setting and at once restoring the real umask makes Node check the mask and return it as a number. A worker
    // thread may not set it.
    if (mask !== undefined) node.umask = isMainThread ? (real(real(mask)) as number) : modeOf(mask, 0) & 0o777;
    return before;
  });
  // The simulated `process.env` is a proxy, which V8 cannot clone.
  patches.replace(globalThis, "structuredClone", ({ process: { env } }, args: unknown[], real) =>
    args[0] === env ? { ...env } : real(...args),
  );
  patches.replace(process, "exit", (node, [code]: [number?]) => {
    checkExitCode(code);
    exit(node, code ?? node.process.exitCode ?? 0);
  });
  patches.replace(process, "reallyExit", (node, [code = 0]: [number?]) => {
    node.node.exited(node, code);
    exit(node, code);
  });
  patches.replace(process, "abort", (node) => abort(node, "SIGABRT"));
  patches.replace(process, "kill", (node, [pid, signal = "SIGTERM"]: [number | string, (NodeJS.Signals | number)?]) => {
    // Each machine has one process. Libraries ask with the signal 0 whether the owner of a lock is still there.
    const [name] = Object.entries(os.constants.signals).find((known) => known.includes(signal)) ?? [];
    if (!Number.isInteger(Number(pid))) {
      throw nodeError("ERR_INVALID_ARG_TYPE", 'The "pid" argument must be of type number', TypeError);
    }
    if (name === undefined && typeof signal === "string") {
      throw nodeError("ERR_UNKNOWN_SIGNAL", `Unknown signal: ${signal}`, TypeError);
    }
    if (Number(pid) !== node.process.pid) throw systemError("ESRCH", "kill");
    if (name === "SIGKILL" || name === "SIGABRT") abort(node, name);
    if (name !== undefined) node.signal(name as NodeJS.Signals);
    return true;
  });
  patches.replace(process, "getBuiltinModule", ({ loader }, [id]: [string]) =>
    isBuiltin(id) ? loader.nodeModule(id.replace(/^(node:)?/, "node:")) : undefined,
  );
  patches.replace(process, "loadEnvFile", ({ process: { env } }, [path = ".env"]: [string?]) => {
    Object.assign(env, { ...util.parseEnv(fs.readFileSync(path, "utf8")), ...env });
  });
}

function patchEvents(patches: Patches): void {
  patches.replace(process, "emitWarning", (node, args: unknown[]) =>
    (isCalledByNode(Reflect.get(process, "emitWarning")) ? warnForNode : warn)(node, args),
  );
  // Node emits "rejectionHandled" on the real process, so pass that event to the simulated one.
  patches.replace(process, "emit", function (this: unknown, node, args: unknown[], real) {
    return real.apply(args[0] === "rejectionHandled" ? node.process : this, args);
  });
  patches.replace(process, "hasUncaughtExceptionCaptureCallback", (node) => node.captureException !== null);
  patches.replace(process, "setUncaughtExceptionCaptureCallback", (node, [capture]: [(() => void) | null], real) => {
    if (capture !== null && typeof capture !== "function") real(capture);
    if (capture !== null && node.captureException !== null) {
      const message =
        "`process.setupUncaughtExceptionCapture()` was called while a capture callback was already active";
      throw nodeError("ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET", message);
    }
    node.captureException = capture;
  });
}

function patchResources(patches: Patches): void {
  patches.replace(process, "getActiveResourcesInfo", ({ busyWith }) => [...busyWith].map(resourceTypeOf));
  patches.replace(process, "_getActiveRequests", ({ busyWith }) =>
    [...busyWith].filter((reason) => typeof reason === "function"),
  );
  patches.replace(process, "_getActiveHandles", ({ busyWith }) =>
    [...busyWith].flatMap((reason) => hiddenField(reason, /^owner_symbol$/) ?? []),
  );
}

/** Returns Node's name for something that keeps a process alive. */
function resourceTypeOf(reason: object): string {
  if (reason instanceof Timeout) return reason instanceof Immediate ? "Immediate" : "Timeout";
  if (reason instanceof TcpHandle) return "TCPSocketWrap";
  if (reason instanceof ListenHandle) return "TCPServerWrap";
  // What is left are watchers of files, and the callbacks of work in the background.
  return typeof reason === "function" ? "FSReqCallback" : "FSEventWrap";
}

/** @throws TypeError or RangeError, as Node does when the code is set */
function checkExitCode(code: number | undefined): void {
  const { exitCode } = process;
  process.exitCode = code;
  process.exitCode = exitCode;
}

/** A program that ends itself by such a signal has failed. Its listeners for "exit" do not run. */
function abort(node: NodeProcess, signal: NodeJS.Signals): never {
  node.node.exited(node, exitCodeOf(signal));
  return exit(node, exitCodeOf(signal));
}

/** A real process stops on the spot. This one unwinds its stack, but nothing that it does has an effect any more. */
function exit(node: NodeProcess, code: number | string): never {
  node.exit(code);
  throw new Error("the process has ended");
}
