import { posix } from "node:path";
import { warnings } from "../../host/warnings.ts";
import type { ProgramArguments } from "../program.ts";
import { isWithin } from "./resolve-path.ts";

export const TEMPORARY_FOLDER = "/tmp";
export const SHARED_MEMORY_FOLDER = "/dev/shm";

/**
 * Warns once of a file in memory that a process probably takes for one on a disk, because its loss would look like the
 * program's bug. Temporary files and those beside the adapter's files are expected to be lost.
 */
export class OutsideDiskWarning {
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
}
