import { posix } from "node:path";
import { warnings } from "../../host/warnings.ts";
import type { ProgramArguments } from "../program.ts";
import { isWithin } from "./resolve-path.ts";

export const TEMPORARY_FOLDER = "/tmp";
export const SHARED_MEMORY_FOLDER = "/dev/shm";

/** Where the Filesystem Hierarchy Standard and the images of containers put data, and where they put none. */
const DATA = /^\/(data|srv|var\/(db|lib|spool))\//;
const NO_DATA = /^\/(dev|etc|run|tmp|var\/(cache|log|run|tmp))\//;

/** Learns what a process does with its files in memory. */
export interface DataWarning {
  noteWrite(path: string): void;
  noteSync(path: string): void;
}

/**
 * Warns once of a file in memory that a process probably takes for one on a disk, because its loss would look like the
 * program's bug. Temporary files and those beside the adapter's files are expected to be lost.
 */
export class OutsideDiskWarning implements DataWarning {
  private readonly given: ProgramArguments["files"];
  private readonly isOfProgram: (path: string) => boolean;
  private hasWarned = false;

  /** @param isOfProgram whether a path lies among the program's own files, which are not temporary even in /tmp */
  constructor(given: ProgramArguments["files"], isOfProgram: (path: string) => boolean) {
    this.given = given;
    this.isOfProgram = isOfProgram;
  }

  noteWrite(path: string): void {
    if (this.hasWarned || (isWithin(path, TEMPORARY_FOLDER) && !this.isOfProgram(path))) return;
    if (isWithin(path, SHARED_MEMORY_FOLDER)) return;
    const where = posix.dirname(path);
    if ([...this.given.keys()].some((given) => posix.dirname(given) === where)) return;
    this.hasWarned = true;
    warnings.add({ kind: "outside-disk", where, key: "" });
  }

  noteSync(): void {}
}

/**
 * Warns once of data in a root folder. It survives every fault there, so a run would pass without testing it. Only a path
 * suggests what is data, so no verdict may depend on this guess.
 */
export class RootFolderWarning implements DataWarning {
  private readonly given: ProgramArguments["files"];
  private hasWarned = false;

  constructor(given: ProgramArguments["files"]) {
    this.given = given;
  }

  noteWrite(path: string): void {
    // A hidden file is a cookie, a password or the like in a home folder.
    if (DATA.test(path) && !path.includes("/.")) this.noteSync(path);
  }

  noteSync(path: string): void {
    if (this.hasWarned || NO_DATA.test(path) || this.given.has(path)) return;
    this.hasWarned = true;
    warnings.add({ kind: "data-in-root", where: posix.dirname(path), key: "" });
  }
}
