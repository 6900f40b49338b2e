/** Collects the tables and constants of the runtimes from which docs/unsupported.md is written. */
import { HOST_FOLDER_LIMITS } from "../../programs/files/host-folders.ts";
import { MAX_MEBIBYTES } from "../../programs/files/memory-handle.ts";
import { FIRST_HOOK, nameOfCall } from "../../programs/linux/abi/call-names.ts";
import { RefusedFeature } from "../../programs/linux/abi/errors.ts";
import { createCallTable } from "../../programs/linux/calls/call-table.ts";
import type { LinuxKernel } from "../../programs/linux/kernel/kernel.ts";
import type { SystemCall } from "../../programs/linux/kernel/task.ts";
import { JAVA } from "../../programs/linux/languages/java.ts";
import * as native from "../../programs/linux/limits.ts";
import { REFUSED_MODULES } from "../../programs/node/loader/refused-modules.ts";
import { listRefusedFunctions } from "../../programs/node/patches/refusals.ts";
import * as compiled from "../../programs/process/limits.ts";
import { IMAGE_LIMITS } from "../../programs/server/disk-images.ts";

/** The shim answers these calls inside the program's process, so the table of calls lacks them. */
const ANSWERED_BY_SHIM = ["brk", "time", "gettimeofday"];

export interface Unsupported {
  /** The system calls that fail with ENOSYS, whatever their arguments are. */
  readonly refusedCalls: readonly string[];
  /** The system calls that end a run. */
  readonly missingCalls: readonly string[];
  /** Names of Node's modules and functions, with the end of their refusal. */
  readonly node: readonly { readonly names: readonly string[]; readonly reason: string | undefined }[];
  readonly sizes: readonly (readonly [what: string, limit: string])[];
}

export function collectUnsupported(): Unsupported {
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- the table needs its kernel only to serve a call
  const calls = createCallTable({ files: {} } as LinuxKernel);
  const missingCalls = Array.from({ length: FIRST_HOOK }, (_, number) => number)
    .filter((number) => !calls.has(number))
    .map(nameOfCall)
    .filter((name) => !name.startsWith("number ") && !ANSWERED_BY_SHIM.includes(name));
  const modules = [...REFUSED_MODULES].map(([name, { reason }]) => ({ names: [name], reason }));
  const functions = listRefusedFunctions().map(({ label, names, reason }) => ({
    names: names.map((name) => label + name),
    reason,
  }));
  return {
    refusedCalls: [...calls.values()].flatMap(findRefusedCall).sort(),
    missingCalls: missingCalls.sort(),
    node: [...modules, ...functions],
    sizes: listSizes(),
  };
}

/** Makes a call without arguments. A refusal needs none, and any other call fails in another way or does nothing. */
function findRefusedCall(call: SystemCall): string[] {
  try {
    call();
  } catch (error) {
    if (error instanceof RefusedFeature) return /(?<=^the system call )\w+/.exec(error.feature)?.slice() ?? [];
  }
  return [];
}

function listSizes(): Unsupported["sizes"] {
  const count = (number: number): string => number.toLocaleString("en-US");
  const size = (bytes: number): string => `${count(bytes / compiled.MEBIBYTE)} MiB`;
  const folder = ({ mebibytes, entries }: Record<"mebibytes" | "entries", number>): string =>
    `${count(mebibytes)} MiB, and ${count(entries)} files and folders`;
  return [
    [
      "CPU time of WebAssembly without waiting",
      `${compiled.MAX_BUSY_SECONDS} s; after a run has reached that, ${compiled.MAX_BUSY_SECONDS_AGAIN} s`,
    ],
    [
      "CPU time of a native program without a system call",
      `${native.MAX_BUSY_SECONDS} s; ${JAVA.maxBusySeconds} s in Java`,
    ],
    [
      "work without sleeping or receiving input",
      `${count(compiled.MAX_CALLS)} system calls, ${size(compiled.MAX_PRINTED)} printed or ${size(compiled.MAX_WRITTEN)} written`,
    ],
    ["memory of WebAssembly", size(compiled.MAX_MEMORY)],
    ["memory of a native process", `${native.MAX_RESIDENT_GIB} GiB`],
    ["threads of a native process", count(native.MAX_THREADS)],
    ["processes on a node", count(native.MAX_PROCESSES)],
    ["mapped files on a node", count(native.MAX_MAPPED_FILES)],
    ["a mapped file", `${native.MAX_MAPPED_TIB} TiB; ${size(compiled.MAX_MAPPED)} in WebAssembly or on a shared disk`],
    ["a file outside the simulated disk", `${MAX_MEBIBYTES} MiB`],
    ["a host folder", folder(HOST_FOLDER_LIMITS)],
    ["a disk image", folder(IMAGE_LIMITS)],
  ];
}
