import { posix } from "node:path";
import { MILLISECOND } from "../../../host/time.ts";
import { ProgramStopped } from "../../program.ts";
import { numberOfCall } from "../abi/call-names.ts";
import { numberOfError, RefusedFeature } from "../abi/errors.ts";
import type { LinuxKernel } from "./kernel.ts";
import type { Process, Thread } from "./process.ts";

/** The calls with which a program searches its PATH, each with the position of the path among its arguments. */
const LOOKUPS = new Map(
  Object.entries({ execve: 0, stat: 0, access: 0, newfstatat: 1, statx: 1, faccessat: 1, faccessat2: 1 }).map(
    ([name, position]) => [numberOfCall(name), position],
  ),
);
const EXECVE = numberOfCall("execve");
const NOT_FOUND = -numberOfError("ENOENT");
const DEFAULT_FOLDER = /^(\/usr(\/local)?)?\/s?bin$/;
const SHELL = /^((a|ba|da|k|mk|z)?sh|busybox)$/;
/** A shell complains as soon as its search has failed. */
const COMPLAINT_TIME = 10 * MILLISECOND;

interface Search {
  readonly name: string;
  readonly isSearch: boolean;
  /** Whether the thread wants to start the program. A server may only look whether an optional one is installed. */
  readonly isStart: boolean;
}

/**
 * Notices the search for a program that the node lacks. A real machine may have it, so a failure that follows is no finding.
 * A search may be a mere probe, as with `command -v`, and therefore counts only like a refused feature.
 */
export class MissingPrograms {
  private readonly kernel: LinuxKernel;
  /** The names that threads have not found so far. They may still find them in a later folder. */
  private readonly searched = new Map<Thread, Search>();
  private latest: { readonly name: string; readonly process: Process; readonly time: number } | undefined;

  constructor(kernel: LinuxKernel) {
    this.kernel = kernel;
  }

  /** Call this before the current thread's call is served. */
  noteCall(thread: Thread): void {
    if (this.searched.size > 0 && !LOOKUPS.has(thread.call)) this.endSearch(thread);
  }

  noteResult(thread: Thread, result: number): void {
    const position = LOOKUPS.get(thread.call);
    if (position === undefined || (result !== NOT_FOUND && !this.searched.has(thread))) return;
    // The memory with the path is gone.
    if (thread.call === EXECVE && result === 0) return void this.searched.delete(thread);
    const at = thread.args[position] ?? 0;
    if (at === 0 || (result < 0 && result !== NOT_FOUND)) return;
    const { dir, base: name } = posix.parse(this.kernel.memory.readText(at));
    const isRepeated = name === this.searched.get(thread)?.name;
    if (!isRepeated) this.endSearch(thread);
    if (result === 0) this.searched.delete(thread);
    else if (thread.call === EXECVE || DEFAULT_FOLDER.test(dir)) {
      // A root folder is complete, so one look into it is only the test of a file.
      const isSearch = isRepeated || thread.call === EXECVE || this.kernel.files.tree.root === undefined;
      const isStart = thread.call === EXECVE || SHELL.test(posix.basename(thread.process.program.path));
      this.searched.set(thread, { name, isSearch, isStart });
    }
  }

  /**
   * Takes what the current thread writes to the node's standard error. A shell goes on after "not found", and a script that
   * lacks `sync` would lose data. Only a root folder shows that the real machine lacks the program too.
   *
   * The calls alone cannot tell a complaint from a probe: dash neither forks nor exits for a missing command, and under `set -x`
   * it writes after `command -v` too. So this looks for the searched name, and for no wording. A wrong match costs the run its
   * verdict and names the remedy, but never makes a finding or a pass.
   *
   * @throws ProgramStopped
   */
  noteOutput(bytes: Buffer): void {
    const { latest, kernel } = this;
    if (latest === undefined || kernel.clocks.now > latest.time + COMPLAINT_TIME) return;
    const { process, loader, files } = kernel;
    if (files.tree.root !== undefined || loader.program.language !== undefined) return;
    const isOfSearcher = process === latest.process || process.parent === latest.process;
    if (
      isOfSearcher &&
      bytes
        .toString()
        .split(/[^\w.+-]+/)
        .includes(latest.name)
    )
      throw new ProgramStopped(
        `needs the program ${latest.name}, which it was not given; add it to the option 'commands'`,
      );
  }

  private endSearch(thread: Thread): void {
    const search = this.searched.get(thread);
    this.searched.delete(thread);
    if (search?.isSearch !== true) return;
    const { name } = search;
    const { clocks, refusals, files } = this.kernel;
    if (search.isStart) this.latest = { name, process: thread.process, time: clocks.now };
    const remedy = files.tree.root === undefined ? "add it to the option 'commands'" : "add it to the root folder";
    refusals.noteFailure(new RefusedFeature("ENOENT", `a program that it was not given (${name})`, remedy));
  }
}
