/** Runs scripts as Linux programs: on the real kernel, disk and network of the simulator, but without a compiler or a process. */
import type { Stats } from "node:fs";
import { expect } from "vitest";
import { MINUTE } from "../../../../host/time.ts";
import { listHostFolders, type HostFolder } from "../../../../programs/files/host-folders.ts";
import { HostTree } from "../../../../programs/files/host-tree.ts";
import { RealFile } from "../../../../programs/files/real-file.ts";
import type { Image } from "../../../../programs/linux/elf/image.ts";
import { KernelRunner } from "../../../../programs/linux/kernel-runner.ts";
import type { Language, ProgramRoot } from "../../../../programs/linux/languages/language.ts";
import type { LinuxProgram } from "../../../../programs/linux/linux-program.ts";
import { createLauncher } from "../../../../programs/process/launcher.ts";
import type { Ending, Launcher, Placement, ProcessListener, Program } from "../../../../programs/program.ts";
import { VirtualDisk, type VirtualDiskOptions } from "../../../../sim/fs/virtual-disk.ts";
import type { Machine } from "../../../../sim/machine.ts";
import type { RunOptions, RunResult } from "../../../../sim/simulation.ts";
import { World } from "../../../sim/network/support/world.ts";
import { ScriptedProcess } from "./scripted-process.ts";
import { ScriptedCode, type Script } from "./scripted-thread.ts";

const EXECUTABLE: Image = {
  path: "/scripted",
  file: new RealFile("/scripted", { size: 0 } as Stats),
  isRelocatable: true,
  entry: 0,
  headersOffset: 0,
  headerCount: 0,
  segments: [{ type: 1, flags: 4, offset: 0, address: 0, fileBytes: 0, memoryBytes: 0 }],
  interpreter: undefined,
  needed: [],
  searchPath: [],
};

interface ScriptedNode {
  /** Its `requestStop` sends SIGTERM to the program. */
  readonly machine: Machine;
  readonly disk: VirtualDisk;
  /** One for each start that has ended by itself. */
  readonly endings: Ending[];
  readonly lines: string[];
}

interface NodeOptions {
  readonly disk?: VirtualDiskOptions;
  readonly hostFolders?: readonly HostFolder[];
  readonly root?: ProgramRoot | undefined;
  readonly files?: Readonly<Record<string, string>>;
  readonly language?: Language;
  readonly listener?: Partial<ProcessListener>;
}

/** Each start runs the script. Closing the launcher throws what a script has thrown, and checks that no process is left. */
function launchScript(
  script: Script,
  placement: Placement,
  { hostFolders = [], root, language }: NodeOptions,
): Launcher {
  const hostTree = new HostTree(listHostFolders(hostFolders), root);
  const code = new ScriptedCode(script);
  const module: LinuxProgram = {
    executable: EXECUTABLE,
    interpreter: undefined,
    libraries: new Map(),
    libraryFolders: [],
    hostTree,
    programPath: "/faultline/bin/scripted",
    images: new Map(),
    held: [],
    language,
    ...(root && { user: root.user }),
    template: new ScriptedProcess(code).asSealed,
  };
  const runners = new Map(placement.nodes.map((node) => [node, new KernelRunner()]));
  const launcher = createLauncher({ module, hostTree, isDiskAlsoRoot: false }, placement, runners);
  return {
    ...launcher,
    async close() {
      await launcher.close();
      if (code.errors.length > 0) throw code.errors[0];
      expect(code.processes).toBe(0);
    },
  };
}

/** Returns a program for a design, each start of which runs the script. */
export function createScriptedProgram(script: Script, language?: Language): Program {
  const open = (placement: Placement) => Promise.resolve(launchScript(script, placement, language ? { language } : {}));
  return { path: "/scripted", hash: "0", hasSockets: true, hasDatagrams: true, interleaves: true, open };
}

/** The nodes are n0 at 10.0.0.1, n1 at 10.0.0.2, and n2. Each begins in /data, which is its disk. */
export class LinuxWorld extends World {
  private readonly placement: Placement = { nodes: ["n0", "n1", "n2"], mount: "local", mountPoint: "/data" };
  private readonly launchers: Launcher[] = [];

  /** @param scripts one for each start of the node */
  addNode(scripts: readonly Script[], options: NodeOptions = {}): ScriptedNode {
    const name = `n${this.launchers.length}`;
    const waiting = [...scripts];
    const launcher = launchScript((thread) => (waiting.shift() as Script)(thread), this.placement, options);
    this.launchers.push(launcher);
    const disk = new VirtualDisk(this.simulation.kernel, name, options.disk ?? {});
    const endings: Ending[] = [];
    const lines: string[] = [];
    const print = (line: string): void => void lines.push(line);
    const files = new Map(Object.entries(options.files ?? {}).map(([path, text]) => [path, Buffer.from(text)]));
    const kept = { keptRoot: {}, processIds: { used: new Set<number>() } };
    const machine = this.simulation.host(
      name,
      async (host) => {
        const process = launcher.createProcess(host, { stdout: print, stderr: print, ...options.listener });
        void host.stop.whenRequested.then(() => process.signal("SIGTERM"));
        endings.push(await process.run({ args: [], env: {}, files, ...kept }));
      },
      { mounts: { local: disk } },
    );
    return { machine, disk, endings, lines };
  }

  /** Call this once. It rejects with ProgramStopped if a program meets a gap or a limit. */
  override async run(options: Partial<RunOptions> = {}): Promise<RunResult> {
    try {
      return await super.run({ deadline: 10 * MINUTE, ...options });
    } finally {
      for (const launcher of this.launchers) await launcher.close();
    }
  }
}

/** Runs one program, which must reach its end. */
export async function runScript(script: Script, options: NodeOptions & { seed?: string } = {}): Promise<ScriptedNode> {
  const world = new LinuxWorld({ seed: options.seed ?? "1" });
  const node = world.addNode([script], options);
  await world.run();
  expect(node.endings).toMatchObject([{ status: 0 }]);
  return node;
}
