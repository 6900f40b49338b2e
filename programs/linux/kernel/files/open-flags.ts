/** Translates the flags of open(2) into those of the simulator's OpenFiles. */

import { FD_FLAG, OPEN_FLAG, RIGHT } from "../../../process/calls.ts";
import { fail } from "../../abi/errors.ts";
import { O } from "../../abi/flags.ts";
import { has } from "../../abi/words.ts";

const OPEN_FLAGS = [
  [O.CREAT, OPEN_FLAG.CREATE],
  [O.DIRECTORY, OPEN_FLAG.DIRECTORY],
  [O.EXCL, OPEN_FLAG.EXCLUSIVE],
  [O.TRUNC, OPEN_FLAG.TRUNCATE],
] as const;
const FD_FLAGS = [
  [O.APPEND, FD_FLAG.APPEND],
  [O.DSYNC, FD_FLAG.DSYNC],
  [O.SYNC, FD_FLAG.SYNC],
  [O.DIRECT, FD_FLAG.DIRECT],
] as const;
/** By the access mode. */
const RIGHTS = [RIGHT.READ, RIGHT.WRITE, RIGHT.READ | RIGHT.WRITE];

/** Returns the arguments of `open` that follow the place. */
export function toOpenArguments(flags: number): [how: number, rights: number, flags: number] {
  // Linux also truncates a file that is opened only for reading.
  const rights = (RIGHTS[flags & O.ACCMODE] ?? fail("EINVAL")) | (has(flags, O.TRUNC) ? RIGHT.WRITE : 0);
  return [translate(flags, OPEN_FLAGS), rights, toDescriptorFlags(flags)];
}

export function isExclusive(flags: number): boolean {
  return has(flags, O.CREAT) && has(flags, O.EXCL);
}

export function toDescriptorFlags(flags: number): number {
  return translate(flags, FD_FLAGS);
}

function translate(flags: number, table: readonly (readonly [number, number])[]): number {
  return table.reduce((bits, [linux, ours]) => (has(flags, linux) ? bits | ours : bits), 0);
}
