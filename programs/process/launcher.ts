import type { Launcher, Placement } from "../program.ts";
import { GuestProcess, type Setting } from "./process.ts";
import type { Runner } from "./turns.ts";

/** What differs between the front ends for WASI and for Linux. */
type FrontEnd = Pick<Setting, "module" | "isDiskAlsoRoot" | "hostTree">;

/** @param runners by the names of the program's slots. All starts in a slot use the same runner. */
export function createLauncher(
  frontEnd: FrontEnd,
  placement: Placement,
  runners: ReadonlyMap<string, Runner>,
): Launcher {
  const { nodes, mount, mountPoint } = placement;
  return {
    createProcess(host, listener, slot = host.name) {
      const runner = runners.get(slot) as Runner;
      const setting = { ...frontEnd, runner, mount, mountPoint, hosts: nodes };
      return new GuestProcess(host, host.fs(mount), listener, setting);
    },
    async close() {
      await Promise.all([...runners.values()].map(async (runner) => runner.release()));
    },
  };
}
