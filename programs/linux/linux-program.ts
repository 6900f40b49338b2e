/** A Linux program in the form in which the kernel starts it. */

import type { HostTree } from "../files/host-tree.ts";
import type { RealFile } from "../files/real-file.ts";
import type { RootUser } from "../files/root-user.ts";
import type { Image } from "./elf/image.ts";
import type { Language } from "./languages/language.ts";
import type { SealedProcess } from "./sealed/sealed-process.ts";

/** A program and the libraries with which it starts. */
export interface LinkedProgram {
  readonly executable: Image;
  /** The dynamic loader; undefined for a static program. */
  readonly interpreter: Image | undefined;
  /** By the names under which they are needed. */
  readonly libraries: ReadonlyMap<string, Image>;
  /** The real folders in which libraries are searched. */
  readonly libraryFolders: readonly string[];
}

/** The real files that a program sees. */
export interface ProgramFiles {
  readonly hostTree: HostTree;
  /** Where the program finds its executable. */
  readonly programPath: string;
  /** The ELF files among them, by their real paths. */
  readonly images: Pick<ReadonlyMap<string, Image>, "get">;
  /** The files that sealed processes hold open, as descriptors 3, 4 and so on. */
  readonly held: readonly RealFile[];
  /** Finds a real library by a path that the tree lacks. Absent if host folders say what the program may read. */
  readonly findUnnamedLibrary?: (path: string) => RealFile | undefined;
}

export interface LinuxProgram extends LinkedProgram, ProgramFiles {
  /** The process that is forked for each start of a node, or the reason why there is none. */
  readonly template: SealedProcess | string;
  /** Absent for a program without a runtime of its own, as in C or Rust. */
  readonly language?: Language | undefined;
  /**
   * The words before the adapter's arguments. For a script, they are those of its `#!` and then its path, and the executable is
   * its interpreter. The last one names the process. Default: `programPath`.
   */
  readonly firstArgs?: readonly string[];
  /** As whom it starts. Default: the machine's only ordinary user. */
  readonly user?: Pick<RootUser, "id" | "groupId">;
}

/** The name under which shim/hooks.c is among the libraries. */
export const HOOKS = "faultline-hooks.so";
