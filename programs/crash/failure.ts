import type { Volume } from "../../sim/fs/volume.ts";
import type { CrashCase } from "./case-code.ts";
import type { LibraryProblem } from "./judge.ts";
import type { CrashPoint, ProgramRecording } from "./recording.ts";

/** A crash or a disk fault after which the library lost data, found damaged data or hung, with all that the error message needs. */
export interface Failure {
  readonly where: CrashCase;
  readonly problem: LibraryProblem;
  readonly recording: ProgramRecording;
  /** How far the recorded program had come. */
  readonly point: CrashPoint;
  /** The disk at the last crash, with all that was not synced. */
  readonly before: Volume;
  /** Returns the disk that the library found. */
  readonly found: () => Volume;
  /** What followed a fault of the disk; undefined if the library was simply opened again. */
  readonly afterFault?: "kill" | "power loss" | undefined;
}
