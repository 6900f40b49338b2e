import { assertRule } from "../../../sim/assertion.ts";
import { codeOf, fail } from "../abi/errors.ts";
import { O } from "../abi/flags.ts";
import { has, int } from "../abi/words.ts";
import type { Process } from "../kernel/process.ts";
import { limitOf, RESOURCE } from "../kernel/resource-limits.ts";
import type { Task } from "../kernel/task.ts";
import type { Description } from "./description.ts";

/** The file descriptors of one process. */
export class DescriptorTable {
  /** Those with FD_CLOEXEC. */
  readonly closedOnExec: Set<number>;
  private readonly process: Process;
  private readonly open: Map<number, Description>;

  constructor(process: Process, inherited?: DescriptorTable) {
    this.process = process;
    this.open = new Map(inherited?.open);
    this.closedOnExec = new Set(inherited?.closedOnExec);
    for (const description of this.open.values()) description.retain();
  }

  get numbers(): number[] {
    return [...this.open.keys()].sort((a, b) => a - b);
  }

  get(fd: number): Description | undefined {
    const description = this.open.get(int(fd));
    assertRule(description?.isReleased !== true, "a file stays open while a descriptor refers to it");
    return description;
  }

  find(fd: number): Description {
    const description = this.findAny(fd);
    return has(description.flags, O.PATH) ? fail("EBADF") : description;
  }

  /** Also finds a descriptor with O_PATH, which only the few calls that open(2) lists accept. */
  findAny(fd: number): Description {
    return this.get(fd) ?? fail("EBADF");
  }

  /** Returns the lowest free descriptor from `lowest` on. @param flags may have O_CLOEXEC */
  add(description: Description, flags = 0, lowest = 0): number {
    let fd = lowest;
    while (this.open.has(fd)) fd++;
    if (fd >= limitOf(this.process, RESOURCE.NOFILE)) fail("EMFILE");
    assertRule(!this.closedOnExec.has(fd), "a new descriptor does not get the flags of an earlier one");
    this.open.set(fd, description.retain());
    if (has(flags, O.CLOEXEC)) this.closedOnExec.add(fd);
    return fd;
  }

  /** Does the work of dup2, during which no other thread may take the descriptor. */
  *replace(fd: number, description: Description, flags: number): Task {
    if (fd < 0 || fd >= limitOf(this.process, RESOURCE.NOFILE)) fail("EBADF");
    const replaced = this.remove(fd);
    this.add(description, flags, fd);
    if (replaced !== undefined) yield* ignoreFailure(replaced.release(this.process));
  }

  close(fd: number): Task {
    return (this.remove(int(fd)) ?? fail("EBADF")).release(this.process);
  }

  *closeRange(first: number, last: number): Task {
    for (const fd of this.numbers)
      if (fd >= first && fd <= last && this.open.has(fd)) yield* ignoreFailure(this.close(fd));
  }

  *closeForExec(): Task {
    for (const fd of this.numbers) if (this.closedOnExec.has(fd)) yield* ignoreFailure(this.close(fd));
  }

  private remove(fd: number): Description | undefined {
    const description = this.open.get(fd);
    this.open.delete(fd);
    this.closedOnExec.delete(fd);
    return description;
  }
}

/** Runs a task whose failure Linux does not report, such as closing a file by another call than close(2). */
export function* ignoreFailure(task: Task<unknown>): Task {
  try {
    yield* task;
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
  }
}
