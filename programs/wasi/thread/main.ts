/** The thread that runs one WASI program at a time. It sleeps in each call until the simulator has the result. */

import { CallError } from "../../process/calls.ts";
import { MAX_MEMORY } from "../../process/limits.ts";
import { Guest } from "../../process/thread/guest.ts";
import { serveLaunches } from "../../process/thread/serve-launches.ts";
import type { Exchange, Launch, Reply } from "../../process/turns.ts";
import { readTrapStack } from "../../program-stack.ts";
import { ProgramStopped } from "../../program.ts";
import { ERRNO, EXTENSION_MODULE, WASI_MODULE } from "../abi.ts";
import { PAGE_BYTES, wasm, type WasmMemory } from "../webassembly.ts";
import { createExtensionCalls, createShutdownCall } from "./extension-calls.ts";
import { createFileCalls } from "./file-calls.ts";
import { Memory } from "./memory.ts";
import { createProcessCalls } from "./process-calls.ts";
import type { WasiCalls } from "./wasi-calls.ts";

// Rust's own functions for a panic would fill the ten frames that V8 keeps by default.
Error.stackTraceLimit = 50;

function createImport(guest: Guest<Memory>, call: WasiCalls[string]): (...args: never[]) => number {
  return (...args) => {
    guest.memory.checkSize();
    guest.countCall();
    try {
      return call(...args) ?? 0;
    } catch (error) {
      if (error instanceof CallError) return ERRNO[error.code];
      throw error;
    }
  };
}

function refuse(guest: Guest<Memory>, name: string): number {
  guest.orders.push({ kind: "refused", feature: `the WASI call ${name}` });
  return ERRNO.ENOSYS;
}

function createImports(guest: Guest<Memory>, command: Launch): object {
  const files = createFileCalls(guest, command.mountPoint);
  const imports = wasm.Module.imports(command.module);
  const link = (module: string, calls: WasiCalls): object =>
    Object.fromEntries(
      imports
        .filter((each) => each.module === module)
        .map(({ name }) => [name, createImport(guest, calls[name] ?? (() => refuse(guest, name)))]),
    );
  return {
    [WASI_MODULE]: link(WASI_MODULE, { ...createProcessCalls(guest, command), ...files, ...createShutdownCall(guest) }),
    [EXTENSION_MODULE]: {
      ...link(EXTENSION_MODULE, createExtensionCalls(guest, command, files)),
      // Taking a lock is no system call, so it counts towards no limit. Small integers are the fastest keys.
      choose_pause: (func: number, block: number) => guest.choosePause((func << 12) ^ block),
    },
  };
}

/**
 * Go grows its memory in small steps, and V8 answers most of them with a full garbage collection. Go first uses the
 * memory that it finds at its start, and pages that it never touches cost nothing.
 */
function growAhead(memory: WasmMemory): void {
  memory.grow(Math.max(0, MAX_MEMORY / 2 - memory.buffer.byteLength) / PAGE_BYTES);
}

function run(command: Launch, exchange: Exchange, first: Reply): void {
  const guest = new Guest(new Memory(), exchange, first);
  try {
    const { exports } = new wasm.Instance(command.module, createImports(guest, command));
    if (wasm.Module.imports(command.module).some(({ module }) => module === EXTENSION_MODULE))
      growAhead(exports.memory);
    guest.memory.attach(exports.memory);
    try {
      exports._start();
    } finally {
      // A program that gets no more memory usually traps, and the limit explains that better than the trap does.
      guest.memory.checkSize();
    }
    guest.ask({ kind: "ended", status: 0 });
  } catch (error) {
    const reason = error instanceof Error ? error.message : "uncaught exception";
    const frames = readTrapStack(error instanceof Error ? (error.stack ?? "") : "");
    guest.ask(error instanceof ProgramStopped ? { kind: "stopped", reason } : { kind: "ended", trap: reason, frames });
  }
}

serveLaunches(run);
