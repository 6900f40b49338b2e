/** Names the addresses of a stack. The names depend on the tools of the machine, so no report or fingerprint has them. */

import { spawnSync } from "node:child_process";
import { basename } from "node:path";
import { RealFile } from "../../files/real-file.ts";
import { keepOwnFrames } from "../../program-stack.ts";
import type { AnyImage } from "../elf/image.ts";
import { listFunctions } from "../elf/sections.ts";
import type { Process } from "../kernel/process.ts";

/** The libraries and sources that start a program or carry out a crash. They would hide the program's own functions. */
const RUNTIME_LIBRARY = /^(libc[.-]|libpthread[.-]|libstdc\+\+|libc\+\+|libgcc_s|libstd-|ld-|faultline-)/;
const RUNTIME_SOURCE = /^\/rustc\/|\/rustc-[^/]+\/library\/|\/include\/c\+\+\//;
/** The functions of a C library that is linked statically. */
const RUNTIME_FUNCTION = /^(abort|raise|gsignal|pthread_kill|start_thread|clone3?|libc_start_main_stage2)$/;
const MAX_SECONDS = 5;

/** The frames at each address: several if functions were inlined. A hunt meets the same crash again and again. */
const known = new Map<string, readonly string[]>();

/** Returns the innermost functions of the program, each with its line if the file has debugging information. */
export function nameFrames(process: Process, stack: readonly number[]): string[] {
  const { loader } = process.addressSpace;
  const places = stack.flatMap((address) => {
    const loaded = loader.findLoaded(address);
    const isOwn = loaded !== undefined && !RUNTIME_LIBRARY.test(basename(loaded.path));
    return isOwn ? [{ image: loaded.image, offset: address - loaded.bias }] : [];
  });
  for (const image of new Set(places.map((place) => place.image))) {
    const offsets = places
      .filter((each) => each.image === image && !known.has(keyOf(image, each.offset)))
      .map(({ offset }) => offset);
    if (offsets.length > 0) lookUp(image, offsets);
  }
  return keepOwnFrames(places.flatMap(({ image, offset }) => known.get(keyOf(image, offset)) ?? []));
}

/** Returns the symbols of those addresses that have one. Unlike the names for people, they depend only on the program's files. */
export function listSymbols(process: Process, stack: readonly number[]): string[] {
  return stack.flatMap((address) => {
    const loaded = process.addressSpace.loader.findLoaded(address);
    return (loaded && findSymbol(loaded.image, address - loaded.bias)) ?? [];
  });
}

function findSymbol(image: AnyImage, offset: number): string | undefined {
  return listFunctions(image).find(({ address, size }) => offset >= address && offset < address + size)?.name;
}

function keyOf({ path, file }: AnyImage, offset: number): string {
  return `${path} ${file.version} ${offset}`;
}

function lookUp(image: AnyImage, offsets: readonly number[]): void {
  const hex = offsets.map((offset) => `0x${offset.toString(16)}`);
  const answers = image.file instanceof RealFile ? askAddr2line(image.path, hex) : [];
  for (const [index, offset] of offsets.entries()) {
    const symbol = findSymbol(image, offset);
    // In a stripped file, addr2line would name whichever exported function comes before the address.
    const frames =
      symbol === undefined
        ? [`${basename(image.path)}+${hex[index]}`]
        : readAnswer(answers[index] ?? `${symbol}\n??:0\n`);
    known.set(keyOf(image, offset), frames);
  }
}

/** It comes with the compiler's linker. Without it, names stay mangled and have no lines. */
function askAddr2line(path: string, addresses: readonly string[]): string[] {
  const options = { encoding: "utf8", timeout: MAX_SECONDS * 1000 } as const;
  const { stdout, status } = spawnSync("addr2line", ["-a", "-f", "-C", "-i", "-e", path, ...addresses], options);
  return status === 0 ? stdout.split(/^0x[\da-f]+\n/m).slice(1) : [];
}

/** addr2line prints two lines for each function: its name, and its file and line. */
function readAnswer(answer: string): string[] {
  return [...answer.matchAll(/^(.*)\n(.*):(\S+).*\n/gm)].flatMap(([, signature = "", file = "", line = ""]) => {
    const name = signature.replace(/::h[\da-f]{16}$/, "").replace(/(?<=[\w>])\([^()]*\)( const)?( \[clone.*)?$/, "");
    if (RUNTIME_SOURCE.test(file) || RUNTIME_FUNCTION.test(name)) return [];
    return /^[1-9]/.test(line) ? `${name} (${basename(file)}:${line})` : name;
  });
}
