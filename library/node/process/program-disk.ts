import { withFolders } from "../../../crash/library/disk/power-loss.ts";
import { isWithin, TEMPORARY } from "../../../crash/library/disk/root.ts";
import { SimulatedDisk } from "../../../crash/library/disk/simulated-disk.ts";
import { beginProcess, type ProcessMachine, type SimulatedProcess } from "../../../crash/library/node-fs/scope.ts";
import { PAGE_BYTES } from "../../../sim/fs/page.ts";
import type { VirtualDisk } from "../../../sim/fs/virtual-disk.ts";
import type { NodeProcess } from "./node-process.ts";

/** The disk of a node: the simulator's own, reached through the `node:fs` of crash tests. */
export class ProgramDisk {
  readonly device: VirtualDisk;
  private calls: SimulatedDisk | undefined;
  private isFormatted = false;

  constructor(device: VirtualDisk) {
    this.device = device;
  }

  /** Returns the state of `node:fs` for a process that starts. */
  attach(node: NodeProcess): SimulatedProcess {
    const { folders, cwd } = node.node.program;
    // Only a mounted disk loses power with its machine.
    node.host.fs("local");
    const { kernel, volume, queue } = this.device;
    this.calls = new SimulatedDisk({ kernel, slabs: volume.slabs, cutBudget: 0, hasSampledCuts: false }, volume);
    const machine: ProcessMachine = {
      owns: (path) => folders.some((folder) => isWithin(path, folder)),
      nextTurn: () => new Promise((resolve) => node.background(resolve, queue.write(PAGE_BYTES))),
      refuse: (deed, reason) =>
        node.refuse(deed, reason ?? `but only its disk is simulated: ${folders.join(", ")}; see the option disk`),
    };
    return { ...beginProcess(this.calls), cwd, machine };
  }

  /** Makes the folders at the first start. Call this in the process, whose clock gives them their times. */
  prepare(folders: readonly string[]): void {
    if (!this.isFormatted && this.calls !== undefined) withFolders(this.calls, [...folders, TEMPORARY]);
    this.isFormatted = true;
  }

  /** Closes the files of a process that has ended. Its code may still be unwinding, and must change nothing. */
  detach(): void {
    if (this.calls === undefined) return;
    this.calls.files.closeAll();
    const refuse = (): never => {
      throw new Error("the process has ended");
    };
    this.calls.observer = { before: refuse, during: refuse, after: refuse };
    this.calls = undefined;
  }
}
