import type { Launcher, Placement } from "../program.ts";
import { GuestProcess, type Setting } from "./process.ts";
import { ProgramThread } from "./program-thread.ts";

/** What differs between the front ends for WASI and for Linux. */
interface FrontEnd extends Pick<Setting, "module" | "isDiskAlsoRoot" | "hasOwnTimeout"> {
  /** The bundled program of its threads. */
  readonly entry: URL;
}

/** The permissions of the files on each disk of a run. A new build must find those that the old one has set. */
const permissionsOfRuns = new WeakMap<Placement, readonly Map<string, number>[]>();

/** Takes one thread of the real machine for each of the program's nodes. All its starts on a node use that thread. */
export async function openThreads(
  { entry, ...frontEnd }: FrontEnd,
  placement: Placement,
  ownNodes: readonly string[],
): Promise<Launcher> {
  const { nodes, mount, mountPoint } = placement;
  const threads = await Promise.all(ownNodes.map(() => ProgramThread.acquire(entry)));
  const permissionsOfDisks = permissionsOfRuns.get(placement) ?? nodes.map(() => new Map<string, number>());
  permissionsOfRuns.set(placement, permissionsOfDisks);
  return {
    createProcess(host, listener) {
      const thread = threads[ownNodes.indexOf(host.name)] as ProgramThread;
      const permissions = permissionsOfDisks[mount === "shared" ? 0 : nodes.indexOf(host.name)] as Map<string, number>;
      const setting = { ...frontEnd, thread, mount, mountPoint, hosts: nodes, permissions };
      return new GuestProcess(host, host.fs(mount), listener, setting);
    },
    async close() {
      await Promise.all(threads.map((thread) => thread.release()));
    },
  };
}
