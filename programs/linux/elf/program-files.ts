/** Decides which real files a native program sees, and where: itself, its libraries, and its host folders. */

import { basename, posix } from "node:path";
import { furtherInputs } from "../../../files/further-inputs.ts";
import { listHostFolders, type HostFolder, type ListedFolder } from "../../files/host-folders.ts";
import { HostTree } from "../../files/host-tree.ts";
import type { RealFile } from "../../files/real-file.ts";
import { isWithin } from "../../files/resolve-path.ts";
import type { LinkedProgram, ProgramFiles } from "../linux-program.ts";
import { readImage, type Image } from "./image.ts";
import { findLibrary, isInLibraryFolder, linkPlugins, listLibraryPaths } from "./libraries.ts";

/** Where the program finds itself and its libraries. Their real folders would make a run depend on the machine. */
export const OWN_FOLDER = "/faultline";
export const LIBRARY_FOLDER = `${OWN_FOLDER}/lib`;

/** Mapping a file that is held open copies nothing, but each costs a descriptor in every process. */
const HELD = { leastBytes: 1 << 17, mostFiles: 128 } as const;
const LIBRARY_NAME = /\.so(\.[^/]*)?$/;

/** @returns also the listings that the hashes of the executable and of its libraries do not cover */
export function mountProgramFiles(
  linked: LinkedProgram,
  hostFolders: readonly HostFolder[],
): ProgramFiles & { readonly listed: readonly ListedFolder[] } {
  const { executable, libraries } = linked;
  const named = listHostFolders(hostFolders);
  const shown = listFiles(named);
  const plugins = shown.flatMap(({ file }) => readImage(file.path) ?? []);
  const later = linkPlugins(linked, plugins);
  const listed = [...named, ...listHostFolders(placeLibraries(later))];

  const name = basename(executable.path);
  const defaultPath = `${OWN_FOLDER}/bin/${name}`;
  const own = listHostFolders([{ path: executable.path, at: defaultPath }, ...placeLibraries(libraries)]);
  const copies = shown.filter(({ file }) => file.path === executable.file.path);
  // The dynamic loader tries many paths in our folder. As one mount, it refuses them without a turn of the simulator.
  const ownFolder = { at: OWN_FOLDER, entries: [], hiddenLinks: [] };
  const starting = [executable, ...libraries.values()];
  const large = selectLargest(
    listFiles(listed).map(({ file }) => file),
    HELD,
  );
  const held = [...starting.map(({ file }) => file), ...large];
  const images = new Map([...plugins, ...later.values(), ...starting].map((image) => [image.file.path, image]));
  return {
    hostTree: new HostTree([ownFolder, ...own, ...listed]),
    programPath: (copies.find(({ at }) => basename(at) === name) ?? copies[0])?.at ?? defaultPath,
    images,
    held: [...new Map(held.map((file) => [file.path, file])).values()],
    ...(hostFolders.length === 0 && { findUnnamedLibrary: createLibrarySearch(linked, images) }),
    listed,
  };
}

export function selectLargest(
  files: readonly RealFile[],
  { leastBytes, mostFiles }: Record<keyof typeof HELD, number>,
): RealFile[] {
  return files
    .filter(({ size }) => size >= leastBytes)
    .sort((one, other) => other.size - one.size)
    .slice(0, mostFiles);
}

/** @param images gets each library that is found */
function createLibrarySearch(
  { libraryFolders }: LinkedProgram,
  images: Map<string, Image>,
): (path: string) => RealFile | undefined {
  const searched = new Map<string, Image | undefined>();
  return (path) => {
    const name = posix.dirname(path) === LIBRARY_FOLDER ? posix.basename(path) : path;
    // With musl, every call seems to come from the dynamic loader, so the path must look like that of a library too.
    if (!LIBRARY_NAME.test(name) || isWithin(name, OWN_FOLDER)) return undefined;
    if (name.includes("/") && !isInLibraryFolder(name, libraryFolders)) return undefined;
    furtherInputs.add(...listLibraryPaths(name, libraryFolders));
    if (!searched.has(name)) searched.set(name, findLibrary(name, libraryFolders));
    const image = searched.get(name);
    if (image !== undefined && !images.has(image.file.path)) images.set(image.file.path, image);
    return image?.file;
  };
}

/** A library that is needed by an absolute path lies at that path. */
function placeLibraries(libraries: ReadonlyMap<string, Image>): HostFolder[] {
  return [...libraries].map(([name, { path }]) => ({ path, at: posix.resolve(LIBRARY_FOLDER, name) }));
}

function listFiles(folders: readonly ListedFolder[]): { at: string; file: RealFile }[] {
  return folders.flatMap(({ at, entries }) =>
    entries.flatMap(({ relative, file }) => (file === undefined ? [] : { at: posix.join(at, relative), file })),
  );
}
