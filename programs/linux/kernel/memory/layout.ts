/** Where the parts of a program lie. The addresses are fixed, so that a seed repeats. shim/shim.h has the heap's. */

import { MAX_MAPPED_TIB } from "../../limits.ts";

export const PAGE_BYTES = 4096;

export const LAYOUT = {
  program: 0x4000_0000_0000,
  interpreter: 0x4010_0000_0000,
  libraries: 0x4020_0000_0000,
  stackEnd: 0x41ff_0000_0000,
  /** Mappings of files, and memory that processes share. */
  files: 0x4800_0000_0000,
  filesEnd: 0x5000_0000_0000,
} as const;

/** Each library has this much room, so that its size moves no other. */
export const LIBRARY_ROOM = 2 ** 32;
/** Each mapped file has this much room in the shared memory. */
export const FILE_ROOM = MAX_MAPPED_TIB * 2 ** 40;
export const STACK_BYTES = 8 << 20;

export function pageDown(address: number): number {
  return address - (address % PAGE_BYTES);
}

export function pageUp(address: number): number {
  return pageDown(address + PAGE_BYTES - 1);
}
