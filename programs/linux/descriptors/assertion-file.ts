import { ASSERTION_FILE } from "../../program.ts";
import type { LinuxKernel } from "../kernel/kernel.ts";
import type { Task } from "../kernel/task.ts";
import { Device } from "./system-file.ts";

/** The numbers of /dev/pts/0, by which glibc knows a terminal. */
const PSEUDO_TERMINAL = [136, 0] as const;

/**
 * The file to which a program writes its assertions. It looks like a terminal, because the C library then passes on
 * each line at once. The SDK for C++ never flushes, so a broken assertion would otherwise stay in the program's buffer.
 * Unlike a terminal, it can be truncated and synced, without which the SDK for Go gives up.
 */
export class AssertionFile extends Device {
  constructor(kernel: LinuxKernel, flags: number) {
    super(kernel, flags, ASSERTION_FILE, { numbers: PSEUDO_TERMINAL, produce: () => new Uint8Array() });
  }

  override *write(bytes: Buffer): Task<number> {
    const { guest } = this.kernel;
    guest.countWritten(bytes.length);
    guest.orders.push({ kind: "assertions", bytes });
    return bytes.length;
  }
}
