import { spawn } from "node:child_process";
import { buffer, text } from "node:stream/consumers";
import { decodeAddress, Message, REPORT_BYTES } from "./protocol.ts";
import { SealedProcess } from "./sealed-process.ts";

/** The process of shim/supervisor.c, which is the parent of all sealed processes of a run. */
export interface Supervisor {
  /** The first sealed process, or the reason why there is none. */
  readonly template: SealedProcess | string;
  /** Resolves when no process of the run is left. They also end if this thread or process does. */
  close(): Promise<void>;
}

/** @param heldPaths the files that sealed processes can map */
export async function startSupervisor(path: string, heldPaths: readonly string[]): Promise<Supervisor> {
  // In a session of its own, Ctrl-C does not reach it, so a run that is interrupted does not look like a crash.
  const child = spawn(path, heldPaths, { env: {}, detached: true });
  let failure: string | undefined;
  const ended = new Promise<void>((resolve) => {
    child.on("exit", () => resolve());
    child.on("error", (error) => {
      failure = `${error.message}; set XDG_CACHE_HOME to a folder from which programs may run`;
      resolve();
    });
  });
  const [greeting, complaint] = await Promise.all([buffer(child.stdout), text(child.stderr)]);
  const template = greeting.length === REPORT_BYTES ? attach(greeting) : undefined;
  const close = (): Promise<void> => {
    if (typeof template === "object") template.end();
    child.stdin.destroy();
    return ended;
  };
  if (template !== undefined) return { template, close };
  await close();
  const reason = complaint.trim() || "a system call was forbidden";
  return {
    template: failure ?? `its process could not be sealed (${reason}); it needs Linux 4.17 with seccomp`,
    close,
  };
}

function attach(greeting: Uint8Array): SealedProcess | string {
  const message = new Message();
  message.bytes.set(greeting);
  try {
    return new SealedProcess(decodeAddress(message.getReport()));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return `the memory of its process cannot be reached (${code}); mount /proc, and set kernel.yama.ptrace_scope to 0 or 1`;
  }
}
