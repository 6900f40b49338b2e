import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { contentHash } from "../../files/content-hash.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";
import { hashFile } from "../files/hash-once.ts";
import { listHostFolders, type HostFolder } from "../files/host-folders.ts";
import { hashHostFolders } from "../files/host-tree.ts";
import { createLauncher } from "../process/launcher.ts";
import type { Launcher, Placement, Program } from "../program.ts";
import { placeScript } from "./elf/commands.ts";
import { readImage, type Image } from "./elf/image.ts";
import { linkProgram } from "./elf/libraries.ts";
import { mountProgramFiles } from "./elf/program-files.ts";
import { findRootProgram } from "./elf/root-program.ts";
import type { Shebang } from "./elf/shebang.ts";
import { KernelRunner } from "./kernel-runner.ts";
import { recogniseGo } from "./languages/go.ts";
import type { InterpretedProgram, Language, ProgramRoot, ProgramUse } from "./languages/language.ts";
import { recogniseRuntime } from "./languages/runtimes.ts";
import { HOOKS, type LinuxProgram } from "./linux-program.ts";
import { buildShim } from "./sealed/build-shim.ts";
import { startSupervisor } from "./sealed/supervisor.ts";

/** This path is right both in the sources and in the bundle, which is two folders deep too. */
const SHIM_SOURCES = fileURLToPath(new URL("../../programs/linux/shim/", import.meta.url));

/** Reads an ELF executable and finds its libraries. No code of it runs. @throws MessageError that says why it cannot run */
export function loadLinuxProgram(
  path: string,
  hostFolders: readonly HostFolder[],
  known: Pick<LinuxProgram, "language" | "firstArgs"> = {},
): Program {
  checkMachine();
  const executable = readImage(path);
  if (executable === undefined || executable.entry === 0) throw new MessageError(text("linux-no-executable", { path }));
  const linked = linkProgram(executable);
  const { supervisor, hooks } = buildShim(SHIM_SOURCES);
  const hooked = { ...linked, libraries: new Map(linked.libraries).set(HOOKS, readImage(hooks) as Image) };
  const { listed, ...files } = mountProgramFiles(hooked, hostFolders);
  return {
    path,
    hash: hashFile(executable.file),
    libraries: Object.fromEntries([...linked.libraries].map(([name, image]) => [name, hashFile(image.file)])),
    hashFolders: () => hashHostFolders(listed),
    hasSockets: true,
    hasDatagrams: true,
    interleaves: true,
    open(placement, slots) {
      const language = known.language ?? recogniseGo(executable);
      return open({ ...hooked, ...files, ...known, language }, supervisor, placement, slots);
    },
  };
}

/** Loads a script, such as one for a shell, with the real interpreter that its first line names. @throws MessageError */
export function loadScript(path: string, shebang: Shebang, hostFolders: readonly HostFolder[]): Program {
  const { at, files } = placeScript(path, shebang, hostFolders);
  const interpreter = loadLinuxProgram(shebang[0], [...hostFolders, ...files], { firstArgs: [...shebang, at] });
  return { ...interpreter, path, hash: contentHash(readFileSync(path)) };
}

/** Loads an executable or a script of a root folder, from the first of the paths that exists. @throws MessageError */
export function loadRootProgram(
  paths: readonly string[],
  root: ProgramRoot,
  hostFolders: readonly HostFolder[],
): Program {
  checkMachine();
  const { supervisor, hooks } = buildShim(SHIM_SOURCES);
  const { started, listed, ...program } = findRootProgram(root, paths, hostFolders, hooks);
  const runtime = recogniseRuntime(program.executable);
  const language: Language = {
    ...runtime,
    adapt({ args, env }) {
      const given = { args, env: { ...root.env, ...env } };
      return runtime?.adapt(given) ?? given;
    },
  };
  return {
    path: started.path,
    name: basename(program.firstArgs?.at(-1) ?? started.path),
    hash: hashFile(started),
    libraries: {},
    hashFolders: () => [["/", root.folder.hash()], ...hashHostFolders(listed)],
    hasSockets: true,
    hasDatagrams: true,
    interleaves: true,
    open: (placement, slots) => open({ ...program, language, user: root.user }, supervisor, placement, slots),
  };
}

/** Loads a program of Python or Java. Its hash is that of the user's code. @throws MessageError */
export function loadInterpretedProgram(interpret: (use: ProgramUse) => InterpretedProgram, use: ProgramUse): Program {
  checkMachine();
  const { language, executable, installation, code, path, name, sources, withCache } = interpret(use);
  const folders = [...installation, ...code, ...use.hostFolders];
  const interpreter = loadLinuxProgram(executable, folders, { language });
  let faster: Program | undefined;
  const ofCode = new Map(hashHostFolders(listHostFolders(code)));
  return {
    ...interpreter,
    path,
    name,
    hash: contentHash(Buffer.from([...ofCode.values()].join())),
    hashFolders: () => interpreter.hashFolders?.().filter(([at]) => !ofCode.has(at)) ?? [],
    modules: sources ?? [],
    isScript: sources !== undefined,
    open(placement, slots) {
      if (withCache === undefined) return interpreter.open(placement, slots);
      faster ??= loadLinuxProgram(executable, [...folders, withCache.file], { language: withCache.language });
      return faster.open(placement, slots);
    },
  };
}

function checkMachine(): void {
  if (process.platform !== "linux" || process.arch !== "x64")
    throw new MessageError(text("linux-other-machine", { machine: `${process.platform} on ${process.arch}` }));
}

async function open(
  program: Omit<LinuxProgram, "template">,
  supervisorPath: string,
  placement: Placement,
  slots: readonly string[],
): Promise<Launcher> {
  const { held, hostTree } = program;
  const heldPaths = held.map(({ path }) => path);
  const supervisor = await startSupervisor(supervisorPath, heldPaths);
  try {
    const changed = held.find((file) => file.hasChanged());
    const template =
      changed === undefined ? supervisor.template : `${changed.path} has changed meanwhile; repeat the command`;
    const module: LinuxProgram = { ...program, template };
    const runners = new Map(slots.map((slot) => [slot, new KernelRunner()]));
    const launcher = createLauncher({ module, hostTree, isDiskAlsoRoot: false }, placement, runners);
    return {
      ...launcher,
      async close() {
        try {
          await launcher.close();
        } finally {
          await supervisor.close();
        }
      },
    };
  } catch (error) {
    await supervisor.close();
    throw error;
  }
}
