import type { Launcher, Placement } from "../program.ts";
import { GuestProcess, type Setting } from "./process.ts";
import type { Runner } from "./turns.ts";

/** What differs between the front ends for WASI and for Linux. */
type FrontEnd = Pick<Setting, "module" | "isDiskAlsoRoot">;

/** The permissions of the files on each disk of a run. A new build must find those that the old one has set. */
const permissionsOfRuns = new WeakMap<Placement, readonly Map<string, number>[]>();

/** @param runners by the names of the program's nodes. All starts on a node use the same runner. */
export function createLauncher(
  frontEnd: FrontEnd,
  placement: Placement,
  runners: ReadonlyMap<string, Runner>,
): Launcher {
  const { nodes, mount, mountPoint, timeWait = true } = placement;
  const permissionsOfDisks = permissionsOfRuns.get(placement) ?? nodes.map(() => new Map<string, number>());
  permissionsOfRuns.set(placement, permissionsOfDisks);
  return {
    createProcess(host, listener) {
      const runner = runners.get(host.name) as Runner;
      const permissions = permissionsOfDisks[mount === "shared" ? 0 : nodes.indexOf(host.name)] as Map<string, number>;
      const setting = { ...frontEnd, runner, timeWait, mount, mountPoint, hosts: nodes, permissions };
      return new GuestProcess(host, host.fs(mount), listener, setting);
    },
    async close() {
      await Promise.all([...runners.values()].map(async (runner) => runner.release()));
    },
  };
}
