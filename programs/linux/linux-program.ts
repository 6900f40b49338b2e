/** A Linux program in the form in which the kernel starts it. */

import type { Image } from "./elf/image.ts";
import type { SealedProcess } from "./sealed/sealed-process.ts";

/** A program and the libraries with which it starts. */
export interface LinkedProgram {
  readonly executable: Image;
  /** The dynamic loader; undefined for a static program. */
  readonly interpreter: Image | undefined;
  /** By the names under which they are needed. */
  readonly libraries: ReadonlyMap<string, Image>;
  /** The real folders with the libraries that the program may open later. */
  readonly libraryFolders: readonly string[];
}

export interface LinuxProgram extends LinkedProgram {
  /** The process that is forked for each start of a node, or the reason why there is none. */
  readonly template: SealedProcess | string;
  /** The files that sealed processes hold open, as descriptors 3, 4 and so on. */
  readonly heldPaths: readonly string[];
}

/** The name under which shim/hooks.c is among the libraries. */
export const HOOKS = "faultline-hooks.so";
