import {
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
  type Stats,
} from "node:fs";
import { join, resolve } from "node:path";
import type { OpenedFiles } from "../runs/files-at.ts";
import { makeFolder, OutputError } from "./output-file.ts";
import { text, UsageError } from "../terminal/usage-error.ts";

/** Rejects a path at which writing a folder could overwrite something. @throws UsageError */
export function checkOutputFolder(option: string, path: string): void {
  let found: Stats | undefined;
  let names: readonly string[] = [];
  try {
    found = statSync(path, { throwIfNoEntry: false });
    if (found?.isDirectory() === true) names = readdirSync(path);
  } catch (error) {
    throw new OutputError(path, error);
  }
  const hint = text("folder-hint");
  if (found !== undefined && !found.isDirectory()) throw new UsageError(text("folder-is-file", { option, path }), hint);
  if (names.length > 0) throw new UsageError(text("folder-not-empty", { option, path }), hint);
}

/**
 * Writes folders into a new or empty folder. If writing fails, it removes what it has written. If the process is
 * killed, a hidden folder may remain, but never an incomplete folder under its final name.
 *
 * @param folders the content of each folder by its path
 * @throws OutputError
 */
export function writeFolders(path: string, folders: ReadonlyMap<string, OpenedFiles>): void {
  const target = resolve(path);
  const made: string[] = [];
  try {
    if (statSync(target, { throwIfNoEntry: false }) === undefined) {
      makeFolder(target);
      made.push(target);
    }
    const fresh = join(target, `.${process.pid}.tmp`);
    made.push(fresh);
    for (const [name, files] of folders) copyFolder(files, "/", join(fresh, name));
    for (const name of readdirSync(fresh)) {
      renameSync(join(fresh, name), join(target, name));
      made.push(join(target, name));
    }
    rmdirSync(fresh);
  } catch (error) {
    for (const each of made.reverse()) rmSync(each, { force: true, recursive: true });
    throw new OutputError(path, error);
  }
}

/** Copies a folder and preserves the times of its files. */
function copyFolder(files: OpenedFiles, from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const name of files.readdirSync(from) as string[]) {
    const [source, target] = [join(from, name), join(to, name)];
    const { mtime } = files.statSync(source);
    if (files.statSync(source).isDirectory()) copyFolder(files, source, target);
    else writeFileSync(target, files.readFileSync(source));
    utimesSync(target, mtime, mtime);
  }
}
