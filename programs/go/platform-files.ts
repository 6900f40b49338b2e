/** The files that libraries have for each operating system or processor, but lack for WASI. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { isFile } from "../../files/real-files.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";
import type { GoPackage } from "./toolchain.ts";

export interface PlatformFile {
  /** Its name in the package. */
  readonly name: string;
  readonly content: string;
  readonly origin: string;
}

/** Platform files by import path. */
export type PlatformFiles = ReadonlyMap<string, readonly PlatformFile[]>;

/**
 * Files for other platforms that also work in Faultline. A library's own file fits each of its versions and forks, and
 * keeps its real way of locking and syncing under test. It is used only if nothing else declares the name.
 */
const REUSED = [
  // Bolt, and bbolt up to 1.4.0
  { file: "bolt_amd64.go", declares: "maxMapSize" },
  // bbolt's package internal/common in later versions
  { file: "bolt_amd64.go", declares: "MaxMapSize" },
  // goleveldb
  { file: "file_storage_unix.go", declares: "newFileLock" },
  // logrus, which etcd imports
  { file: "terminal_check_js.go", declares: "isTerminal" },
  // mmap-go
  { file: "mmap_unix.go", declares: "mmap" },
  // x/crypto/ssh/terminal before it became a wrapper of x/term. Like Plan 9, a node has no terminal.
  { file: "util_plan9.go", declares: "IsTerminal" },
];

const BUILD_CONSTRAINT = /^\/\/(?:go:build| \+build) .*/gm;

/** Reads FOLDER/IMPORT/PATH/*.go. @throws UsageError if the folder is not laid out like that */
export function readPlatformFolder(folder: string): PlatformFiles {
  const isFolder = existsSync(folder) && statSync(folder).isDirectory();
  const entries = isFolder ? readdirSync(folder, { recursive: true, encoding: "utf8" }) : [];
  // The name of a folder can end in .go too, as in github.com/nats-io/nats.go.
  const paths = entries.filter((path) => path.endsWith(".go") && isFile(join(folder, path)));
  const layout = text("go-platform-layout", { folder });
  if (paths.length === 0) throw new UsageError(text("go-platform-empty", { folder }), layout);
  const files = new Map<string, PlatformFile[]>();
  for (const path of paths.toSorted()) {
    const origin = join(folder, path);
    const importPath = dirname(path).replaceAll(sep, "/");
    if (importPath === ".") throw new UsageError(text("go-platform-loose", { file: origin }), layout);
    const file = { name: basename(path), content: readFileSync(origin, "utf8"), origin: resolve(origin) };
    files.set(importPath, [...(files.get(importPath) ?? []), file]);
  }
  return files;
}

/** Returns the files to add to a package. Of two with the same name, the later one counts. */
export function choosePlatformFiles(listed: GoPackage, folders: readonly PlatformFiles[]): PlatformFile[] {
  const { Dir = "", GoFiles = [], IgnoredGoFiles = [] } = listed;
  const given = folders.flatMap((files) => files.get(importPathOf(listed)) ?? []);
  const read = (name: string): string =>
    given.findLast((file) => file.name === name)?.content ?? readSource(listed, name);
  const added = given.map(({ name }) => name).filter((name) => !IgnoredGoFiles.includes(name));
  const reused = REUSED.filter(({ file, declares }) => {
    const hasName = (name: string): boolean => declaresName(read(name), declares);
    return IgnoredGoFiles.includes(file) && hasName(file) && ![...GoFiles, ...added].some(hasName);
  });
  const copies = reused.map(({ file }) => ({
    name: nameCopy(file),
    content: read(file).replaceAll(BUILD_CONSTRAINT, ""),
    origin: join(Dir, file),
  }));
  return [...copies, ...given];
}

/** Returns the name under which Go compiles a file of another platform. Only its last part names a platform. */
export function nameCopy(file: string): string {
  return file.replace(/\.go$/, "_wasip1.go");
}

/** Returns the path that the sources import. In GOPATH mode, Go lists a vendored package under a longer one. */
export function importPathOf({ ImportPath }: GoPackage): string {
  return ImportPath.replace(/^.*\/vendor\//, "");
}

/** Returns the text of a package's file, or nothing if only the overlay has the file. */
export function readSource({ Dir = "" }: GoPackage, name: string): string {
  return isFile(join(Dir, name)) ? readFileSync(join(Dir, name), "utf8") : "";
}

/** Returns whether a file, as gofmt formats it, declares a name at its top level. */
export function declaresName(source: string, name: string): boolean {
  const groups = source.match(/^(?:const|var|type) \($[^]*?^\)/gm) ?? [];
  const inGroup = new RegExp(`^\\t${name}\\b`, "m");
  return (
    new RegExp(`^(?:const|var|type|func) ${name}\\b`, "m").test(source) || groups.some((group) => inGroup.test(group))
  );
}
