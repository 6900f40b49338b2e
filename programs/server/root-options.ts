/** The options with which a program gets a root folder, and the place of the program in that folder. */
import { basename, posix } from "node:path";
import { isFile } from "../../files/real-files.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";
import { isWithin } from "../files/resolve-path.ts";
import { RootFolder } from "../files/root-folder.ts";
import { findRootUser } from "../files/root-user.ts";
import { OWN_FOLDER } from "../linux/elf/program-files.ts";
import type { ProgramRoot, ProgramUse } from "../linux/languages/language.ts";
import { loadRootProgram } from "../linux/load-program.ts";
import type { Program } from "../program.ts";
import { toRealPath, type FolderOptions } from "./folder-options.ts";

/** That of Debian's root, and of Docker. */
const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** All programs of an adapter share one listing of its root folder, which takes long to hash. */
const rootsOfAdapters = new WeakMap<object, ProgramRoot>();

/** Returns undefined without the option `rootFolder`. @throws MessageError */
export function findRoot(
  options: FolderOptions & { readonly mountPoint?: string | undefined },
): ProgramRoot | undefined {
  const { rootFolder, user: name, commands = [], mountPoint = "/data" } = options;
  if (rootFolder === undefined && name !== undefined) throw new MessageError(text("root-user-alone"));
  if (rootFolder === undefined || rootsOfAdapters.has(options)) return rootsOfAdapters.get(options);
  if (commands.length > 0) throw new MessageError(text("root-with-commands"));
  if (mountPoint === "/") throw new MessageError(text("root-covered"));
  const folder = new RootFolder(toRealPath(rootFolder));
  const { path } = folder.resolve(mountPoint);
  if (path !== mountPoint) throw new MessageError(text("root-linked-disk", { mountPoint, path }));
  const user = findRootUser(folder, name ?? "user", mountPoint);
  const root = { folder, user, added: user.files, env: { PATH: DEFAULT_PATH, HOME: user.home } };
  rootsOfAdapters.set(options, root);
  return root;
}

/**
 * Returns the paths at which a root folder may have a program, or undefined if the name is that of a real file outside it.
 * An absolute path never leads to the real machine, whose program would meet the libraries of another system.
 */
export function listPathsInRoot(
  file: string | URL,
  { folder, env }: ProgramRoot,
  use: ProgramUse,
): string[] | undefined {
  const real = toRealPath(file);
  const top = [folder.namedPath, folder.path].find((each) => isWithin(real, each));
  if (top !== undefined) return [real.slice(top.length)];
  if (typeof file !== "string" || file.startsWith("file:")) return undefined;
  if (file.startsWith("/")) return [file];
  if (file.includes("/")) return undefined;
  const searched = use.listCommandLines()[0]?.env["PATH"] ?? env["PATH"] ?? "";
  const paths = searched.split(":").map((each) => posix.resolve("/", each, file));
  return isFile(real) && !paths.some((path) => folder.resolve(path).entry?.file) ? undefined : paths;
}

/** Lets a real executable or script run in a root folder, with the libraries and interpreters of that folder. */
export function loadIntoRoot(path: string, root: ProgramRoot, { hostFolders }: ProgramUse): Program {
  const at = `${OWN_FOLDER}/bin/${basename(path)}`;
  return loadRootProgram([at], root, [...hostFolders, { path, at }]);
}
