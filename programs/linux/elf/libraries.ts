/** Finds the libraries of a program as ld.so(8) would. Asking the dynamic loader would run it outside the seal. */

import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { isWithin } from "../../files/resolve-path.ts";
import type { LinkedProgram } from "../linux-program.ts";
import { readImage, type Image } from "./image.ts";

const SETTINGS = { file: "/etc/ld.so.conf", folder: "/etc/ld.so.conf.d" } as const;
const DEFAULT_FOLDERS = [
  "/lib/x86_64-linux-gnu",
  "/usr/lib/x86_64-linux-gnu",
  "/lib64",
  "/usr/lib64",
  "/lib",
  "/usr/lib",
];
/** An installation keeps its plugins below a folder with such a name. Any other may be a project or a home folder. */
const OF_INSTALLATION = /^lib(64)?$/;
/** glibc opens this library by itself, for pthread_exit, pthread_cancel and backtrace. */
const UNWINDER = "libgcc_s.so.1";

/** @throws MessageError if a library is missing */
export function linkProgram(executable: Image): LinkedProgram {
  const libraries = new Map<string, Image>();
  if (executable.interpreter === undefined)
    return { executable, interpreter: undefined, libraries, libraryFolders: [] };
  const interpreter = requireLibrary(executable.interpreter, [], executable);
  const libraryFolders = listLibraryFolders(executable, interpreter);
  libraries.set(basename(interpreter.path), interpreter);
  const users = [executable];
  for (const user of users) {
    for (const name of user.needed.filter((each) => !libraries.has(each))) {
      const library = requireLibrary(name, [...listOwnFolders(user), ...libraryFolders], user);
      libraries.set(name, library);
      users.push(library);
    }
  }
  return { executable, interpreter, libraries, libraryFolders };
}

/**
 * Returns the further libraries that the program needs if it opens or starts one of the ELF files in its host folders. A missing
 * one is no error, because most of those files are never opened.
 */
export function linkPlugins(linked: LinkedProgram, plugins: readonly Image[]): Map<string, Image> {
  const { libraries } = linked;
  const shown = new Set(plugins.map(({ file }) => file.path));
  const found = new Map<string, Image>();
  let { libraryFolders } = linked;
  for (const plugin of plugins) {
    if (plugin.interpreter === undefined) continue;
    const name = basename(plugin.interpreter);
    const interpreter = libraries.has(name) || found.has(name) ? undefined : findLibrary(plugin.interpreter, []);
    if (interpreter === undefined) continue;
    // The first program is static, or has another C library than this one.
    found.set(name, interpreter);
    libraryFolders = [...libraryFolders, ...listLibraryFolders(plugin, interpreter)];
  }
  const users: Image[] = [{ ...linked.executable, needed: [UNWINDER] }, ...plugins];
  for (const user of users) {
    for (const name of user.needed.filter((each) => !libraries.has(each) && !found.has(each))) {
      const beside = findLibrary(name, listOwnFolders(user));
      // The dynamic loader finds this one in its host folder, from where the library may look for further files.
      if (beside !== undefined && shown.has(user.file.path) && shown.has(beside.file.path)) continue;
      const library = beside ?? findLibrary(name, libraryFolders);
      if (library === undefined) continue;
      found.set(name, library);
      users.push(library);
    }
  }
  return found;
}

/** @param name a path, or a name to look for in the folders */
export function findLibrary(name: string, folders: readonly string[]): Image | undefined {
  for (const path of listLibraryPaths(name, folders)) {
    const image = readImage(path);
    if (image?.isRelocatable === true) return image;
  }
  return undefined;
}

/** Lists the paths that {@link findLibrary} tries. */
export function listLibraryPaths(name: string, folders: readonly string[]): string[] {
  return name.includes("/") ? [resolve(name)] : folders.map((folder) => join(folder, name));
}

/** Says whether a file lies in a folder in which the dynamic loader searches, or among the plugins below one. */
export function isInLibraryFolder(path: string, folders: readonly string[]): boolean {
  const parent = dirname(resolve(path));
  return folders
    .map((folder) => resolve(folder))
    .some((folder) => (OF_INSTALLATION.test(basename(folder)) ? isWithin(parent, folder) : parent === folder));
}

function requireLibrary(name: string, folders: readonly string[], user: Image): Image {
  const image = findLibrary(name, folders);
  if (image === undefined) throw new MessageError(text("linux-no-library", { path: user.path, name }));
  return image;
}

function listLibraryFolders(executable: Image, interpreter: Image): string[] {
  return [
    ...(process.env["LD_LIBRARY_PATH"] ?? "").split(":").flatMap((folder) => (folder === "" ? [] : resolve(folder))),
    ...listOwnFolders(executable),
    // This is where musl, and a glibc outside the system's folders, have their C library.
    dirname(realpathSync(interpreter.path)),
    ...listSystemFolders(),
  ];
}

function listOwnFolders({ path, searchPath }: Image): string[] {
  const origin = dirname(realpathSync(path));
  return searchPath.map((folder) => folder.replaceAll(/\$ORIGIN|\$\{ORIGIN\}/g, () => origin));
}

function listSystemFolders(): string[] {
  const names = existsSync(SETTINGS.folder) ? readdirSync(SETTINGS.folder).sort() : [];
  const files = [
    ...names.filter((name) => name.endsWith(".conf")).map((name) => join(SETTINGS.folder, name)),
    SETTINGS.file,
  ];
  const configured = files.flatMap((file) =>
    existsSync(file) ? (readFileSync(file, "utf8").match(/^\/\S*/gm) ?? []) : [],
  );
  return [...configured, ...DEFAULT_FOLDERS];
}
