/** The process and the machine, as a program sees them: the same on every real machine. */
import fs from "node:fs";
import { isBuiltin } from "node:module";
import os from "node:os";
import { resolve } from "node:path";
import process from "node:process";
import util from "node:util";
import { systemError } from "../../../crash/library/disk/system-error.ts";
import { SECOND } from "../../../host/time.ts";
import { addressOf, LOOPBACK } from "../net/addresses.ts";
import type { NodeProcess } from "../process/node-process.ts";
import { exitCodeOf } from "../simulated-node.ts";
import type { Patches } from "./patches.ts";

const MEBIBYTE = 2 ** 20;
const MEMORY = { rss: 64 * MEBIBYTE, heapTotal: 32 * MEBIBYTE, heapUsed: 16 * MEBIBYTE, external: 0, arrayBuffers: 0 };
const TOTAL_MEMORY = 4_096 * MEBIBYTE;

export function patchMachine(patches: Patches): void {
  patches.perProcess(globalThis, "process", (node) => node.process);
  patches.perProcess(globalThis, "console", (node) => node.console);
  patchProcess(patches);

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
    networkInterfaces: ({ world, name }) => ({ lo: card(LOOPBACK, true), eth0: card(addressOf(world, name), false) }),
  };
  for (const [name, valueIn] of Object.entries(values)) patches.replace(os, name, valueIn);
}

function patchProcess(patches: Patches): void {
  patches.replace(process.memoryUsage, "rss", () => MEMORY.rss);
  patches.replace(process, "memoryUsage", () => ({ ...MEMORY }));
  patches.replace(process, "cpuUsage", () => ({ user: 0, system: 0 }));
  patches.replace(process, "resourceUsage", (_, __, real) =>
    Object.fromEntries(Object.keys(real() as object).map((key) => [key, 0])),
  );
  // Node's own modules see the real process.
  patches.replace(util, "parseArgs", ({ process: { argv } }, [config]: [util.ParseArgsConfig?], real) =>
    real({ ...config, args: config?.args ?? argv.slice(2) }),
  );
  patches.replace(process, "cwd", ({ files }) => files.cwd);
  patches.replace(process, "chdir", ({ files }, [folder]: [string]) => {
    if (!fs.statSync(folder).isDirectory()) throw systemError("ENOTDIR", "chdir", folder);
    files.cwd = resolve(folder);
  });
  // The mask is the real process's, so a program can only read it.
  patches.replace(process, "umask", (_, __, real) => real());
  patches.replace(process, "exit", (node, [code]: [number?]) => exit(node, code ?? node.process.exitCode ?? 0));
  patches.replace(process, "reallyExit", (node, [code]: [number?]) => exit(node, code ?? 0));
  patches.replace(process, "abort", (node) => abort(node, "SIGABRT"));
  patches.replace(process, "kill", (node, [pid, signal = "SIGTERM"]: [number, (NodeJS.Signals | number)?]) => {
    // Each machine has one process. Libraries ask with the signal 0 whether the owner of a lock is still there.
    if (pid !== node.process.pid) throw systemError("ESRCH", "kill");
    const [name] = Object.entries(os.constants.signals).find((known) => known.includes(signal)) ?? [];
    if (name === "SIGKILL" || name === "SIGABRT") abort(node, name);
    if (name !== undefined) node.signal(name as NodeJS.Signals);
    return true;
  });
  // Node gives some warnings once only, so they must not count when two runs are compared.
  patches.replace(process, "emitWarning", ({ world, name }, [warning]: [string | Error]) =>
    world.journal.show("note", name, `warning: ${typeof warning === "string" ? warning : warning.message}`),
  );
  patches.replace(process, "getBuiltinModule", ({ loader }, [id]: [string]) =>
    isBuiltin(id) ? loader.nodeModule(id.replace(/^(node:)?/, "node:")) : undefined,
  );
  patches.replace(process, "loadEnvFile", ({ process: { env } }, [path = ".env"]: [string?]) => {
    Object.assign(env, { ...util.parseEnv(fs.readFileSync(path, "utf8")), ...env });
  });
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
