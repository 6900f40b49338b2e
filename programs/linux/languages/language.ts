/** What the runtimes of Python, Java and Go need beyond their executable, so that an adapter need not say it. */

import type { HostFolder } from "../../files/host-folders.ts";
import type { RootFiles } from "../../files/root-folder.ts";
import type { RootUser } from "../../files/root-user.ts";
import type { HandlerPanic, ProgramArguments, ProgramPart } from "../../program.ts";

export type CommandLine = Pick<ProgramArguments, "args" | "env">;

/** How the kernel treats the programs of a language. */
export interface Language {
  /** Adds the runtime's options to the adapter's, and replaces real paths by those that the program sees. */
  readonly adapt: (given: CommandLine) => CommandLine;
  /** The features that the runtime asks for at each start, only to learn whether they exist. Default none. */
  readonly probes?: readonly string[];
  /** Whether only the runtime takes the locks of pthread, so that a pause at them tests nothing. Default false. */
  readonly hidesLocks?: boolean;
  /** How long a thread may compute without a system call before it counts as endless. Default: as for compiled code. */
  readonly maxBusySeconds?: number;
  /** Reads the report of an uncaught exception with which a thread's output ends. */
  readonly readException?: (printed: string) => UncaughtException | undefined;
  /**
   * Says whether one write to standard error begins the report of an exception that has ended the main thread. The runtime
   * keeps that thread, and lets it wait for the others.
   *
   * @param listCallers returns the names of the native functions on the thread's stack
   */
  readonly reportsEndOfMain?: (written: string, listCallers: () => string[]) => boolean;
}

export interface UncaughtException extends Omit<HandlerPanic, "part"> {
  /** What the runtime ends after this report. Undefined if the program's own top level may have printed it and gone on. */
  readonly ends: ProgramPart | undefined;
  /** Whether it says only that a peer has gone. That is no finding unless it ends the whole program. */
  readonly isDisconnect: boolean;
}

export interface CachedLanguage {
  readonly language: Language;
  readonly file: HostFolder;
}

/** A program that an interpreter runs. */
export interface InterpretedProgram {
  readonly language: Language;
  /** A faster way to run it, with a file that is derived from its code. That file's bytes differ between machines. */
  readonly withCache?: CachedLanguage | undefined;
  /** The real executable of the interpreter. */
  readonly executable: string;
  /** The files of the interpreter, and the installed packages. */
  readonly installation: readonly HostFolder[];
  /** The user's modules or classes. */
  readonly code: readonly HostFolder[];
  /** The file or folder by which people know the program. */
  readonly path: string;
  /** What messages call the program. Default: the last part of its path. */
  readonly name?: string | undefined;
  /** The user's source files. Absent if the program must be built before it runs. */
  readonly sources?: readonly string[];
}

/** The system in which a program runs, in place of the real machine's libraries and interpreters. */
export interface ProgramRoot extends RootFiles {
  readonly user: RootUser;
  /** The variables that the program gets unless its adapter sets them. */
  readonly env: CommandLine["env"];
}

/** What an adapter says about a program. */
export interface ProgramUse {
  readonly hostFolders: readonly HostFolder[];
  /** Default: it has no root folder. */
  readonly root?: ProgramRoot | undefined;
  /** Whether standard output carries its messages, and not its log. Default false. */
  readonly sendsOnStdout?: boolean;
  /** Returns the command line of each node. Those of an interpreter name the code that it runs. */
  readonly listCommandLines: () => readonly CommandLine[];
}
