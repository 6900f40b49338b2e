/** Lists folders of the real machine. A listing has nothing that differs between two copies of a folder. */
import { accessSync, constants, existsSync, lstatSync, readdirSync, realpathSync } from "node:fs";
import { join, posix } from "node:path";
import { contentHash } from "../../files/content-hash.ts";
import { MessageError, text } from "../../terminal/usage-error.ts";
import { hashOnce } from "./hash-once.ts";
import { suggestInstallScript } from "./install-script.ts";
import { RealFile } from "./real-file.ts";
import { isWithin } from "./resolve-path.ts";

/** A real folder or file that a program may read. */
export interface HostFolder {
  /** An absolute path. It may lead through symbolic links. */
  readonly path: string;
  /** Where the program finds it. Default: at the same path. */
  readonly at?: string | undefined;
  /** Whether the program sees an entry, given its path within the folder. Default: it sees all. */
  readonly accepts?: (relative: string, isFolder: boolean) => boolean;
  /** Whether a link that leaves the named folders shows its target. Only for the installation of a runtime. */
  readonly followsLinks?: boolean;
}

/** A folder, unless it has a file or a target. */
export interface ListedEntry {
  /** The path within the listed folder, and "" for that folder itself. */
  readonly relative: string;
  /** Only the owner's permissions, because the others depend on the umask of whoever copied the folder. */
  readonly mode: number;
  readonly file?: RealFile;
  /** The relative path to which a symbolic link leads. */
  readonly target?: string;
  /** Seconds since the Unix epoch, for the few files of a root folder that show their real date. */
  readonly modified?: number;
}

export interface ListedFolder {
  readonly at: string;
  /** Sorted by name, with each folder before its content. */
  readonly entries: readonly ListedEntry[];
  /** The real paths of the links that were left out, because they lead to nothing that was named. */
  readonly hiddenLinks: readonly string[];
}

/** The limits of one folder, and the option that errors name. */
export interface FolderLimits {
  readonly option: string;
  readonly entries: number;
  readonly mebibytes: number;
}

type Root = HostFolder & { readonly at: string; readonly real: string };

/** All files have the date 2025-01-01. With 0, Java would take a file for missing. */
export const MODIFIED = 1_735_689_600_000_000;

export const HOST_FOLDER_LIMITS: FolderLimits = { option: "hostFolders", entries: 100_000, mebibytes: 4096 };
/** Tools write these by themselves, so two copies of a project differ in them. */
const CACHES = new Set(["__pycache__", ".pytest_cache", ".mypy_cache", ".ruff_cache", ".DS_Store", ".git"]);
const OWNER = 0o700;
/** The only permission of a real file that a program sees. */
export const EXECUTABLE = 0o100;
export const READ_BY_ALL = 0o444;

/** Reads no file. @throws MessageError if a folder is missing, unreadable or too large */
export function listHostFolders(folders: readonly HostFolder[], limits = HOST_FOLDER_LIMITS): ListedFolder[] {
  return translateErrors(limits.option, () => {
    const roots = folders.map((each) => ({ ...each, at: each.at ?? each.path, real: realpathSync.native(each.path) }));
    return roots.map((root) => listFolder(root, roots, limits));
  });
}

/** @throws MessageError that names the option, if a real file is missing or unreadable */
export function translateErrors<Value>(option: string, read: () => Value): Value {
  try {
    return read();
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code === undefined || path === undefined) throw error;
    if (code === "ENOENT") suggestInstallScript(path);
    const where = { option, path };
    throw new MessageError(
      code === "ENOENT" ? text("folder-missing", where) : text("folder-unreadable", { ...where, code }),
    );
  }
}

/** @param modeBits the permissions that the program sees */
export function hashFolder({ entries }: ListedFolder, modeBits = OWNER): string {
  const listRows = (identify: (file: RealFile) => string): unknown[] =>
    entries.map(({ relative, mode, file, target, modified }) => [
      relative,
      mode & modeBits,
      file && identify(file),
      target ?? modified,
    ]);
  const files = entries.flatMap(({ file }) => file ?? []);
  const layout = listRows(({ path }) => path);
  return hashOnce(files, layout, () => contentHash(Buffer.from(JSON.stringify(listRows((file) => file.hash())))));
}

function listFolder(root: Root, roots: readonly Root[], { option, ...most }: FolderLimits): ListedFolder {
  const entries: ListedEntry[] = [];
  const hiddenLinks: string[] = [];
  let bytes = 0;

  function add(entry: ListedEntry): void {
    entries.push(entry);
    bytes += entry.file?.size ?? 0;
    if (entries.length > most.entries)
      throw new MessageError(text("folder-too-many", { option, path: root.path, limit: most.entries }));
    if (bytes > most.mebibytes * 2 ** 20)
      throw new MessageError(text("folder-too-large", { option, path: root.path, limit: most.mebibytes }));
  }

  /** @param above the real folders on the way, to which a link must not lead back */
  function visit(path: string, relative: string, above: readonly string[]): void {
    const stats = lstatSync(path);
    if (stats.isSymbolicLink()) return visitLink(path, relative, above);
    if (relative !== "" && root.accepts?.(relative, stats.isDirectory()) === false) return;
    const mode = stats.mode & OWNER;
    if (stats.isFile()) {
      if ((stats.mode & READ_BY_ALL) !== READ_BY_ALL) accessSync(path, constants.R_OK);
      add({ relative, mode, file: new RealFile(path, stats) });
    } else if (stats.isDirectory()) {
      add({ relative, mode });
      for (const name of readdirSync(path).sort())
        if (!CACHES.has(name)) visit(join(path, name), posix.join(relative, name), [...above, path]);
    }
  }

  function visitLink(path: string, relative: string, above: readonly string[]): void {
    if (!existsSync(path)) return void hiddenLinks.push(path);
    const real = realpathSync.native(path);
    const home = [root, ...roots].find((each) => isWithin(real, each.real));
    if (home !== root && root.followsLinks === true && !above.some((folder) => isWithin(folder, real)))
      return visit(real, relative, above);
    if (home === undefined) return void hiddenLinks.push(path);
    if (root.accepts?.(relative, lstatSync(real).isDirectory()) === false) return;
    const shown = posix.join(home.at, real.slice(home.real.length));
    add({ relative, mode: OWNER, target: posix.relative(posix.join(root.at, relative, ".."), shown) || "." });
  }

  visit(root.real, "", []);
  if (entries.length === 0) throw new MessageError(text("folder-special", { option, path: root.path }));
  return { at: root.at, entries, hiddenLinks };
}
