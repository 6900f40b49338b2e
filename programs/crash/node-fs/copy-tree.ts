import fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { isWithin } from "../../files/resolve-path.ts";
import { nodeError } from "../disk/system-error.ts";
import { makeFolders } from "./folders.ts";
import type { Context, Sequence } from "./sequence.ts";
import { copyFile } from "./whole-files.ts";

interface CopyOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly errorOnExist?: boolean;
  readonly dereference?: boolean;
  readonly preserveTimestamps?: boolean;
  readonly verbatimSymlinks?: boolean;
  readonly mode?: number;
  readonly filter?: (from: string, to: string) => unknown;
}

/** Does what `fs.cp` does. The source may be on the real disk: Node's functions, once replaced, read from either. */
export function* cp(context: Context, from: string, to: string, options: CopyOptions = {}): Sequence<void> {
  const { disk } = context;
  if (!(yield* isWanted(context, from, to, options))) return;
  const look = options.dereference === true ? "stat" : "lstat";
  const source = fs[`${look}Sync`](from);
  const target = disk.find(to, look);
  const refusal = refusalOf(source, target, isWithin(resolve(to), resolve(from)), options);
  if (refusal !== undefined) throw nodeError(refusal, `Cannot copy ${from} to ${to}`);
  yield* makeFolders(context, dirname(to));
  if (source.isDirectory()) {
    if (target === undefined) disk.mkdir(to, source.mode);
    yield;
    for (const name of fs.readdirSync(from)) yield* cp(context, join(from, name), join(to, name), options);
    return;
  }
  if (target !== undefined && options.force === false) {
    if (options.errorOnExist === true) throw nodeError("ERR_FS_CP_EEXIST", `${to} already exists`);
    return;
  }
  if (target !== undefined) disk.unlink(to);
  yield;
  if (source.isSymbolicLink()) {
    const leadsTo = fs.readlinkSync(from);
    disk.symlink(options.verbatimSymlinks === true ? leadsTo : resolve(dirname(from), leadsTo), to);
    return;
  }
  yield* copyFile(context, from, to, options.mode);
  if (options.preserveTimestamps === true) disk.utimes(to, "utime", source.atimeMs, source.mtimeMs);
}

function* isWanted({ style }: Context, from: string, to: string, { filter }: CopyOptions): Sequence<boolean> {
  const answer = filter === undefined || filter(from, to);
  if (typeof (answer as Partial<Promise<unknown>> | undefined)?.then !== "function") return Boolean(answer);
  if (style !== "sync") return Boolean(yield answer);
  throw nodeError("ERR_INVALID_RETURN_VALUE", 'Expected a boolean from the "filter" function', TypeError);
}

function refusalOf(
  source: fs.Stats,
  target: fs.Stats | undefined,
  intoItself: boolean,
  options: CopyOptions,
): string | undefined {
  if (target?.dev === source.dev && target.ino === source.ino) return "ERR_FS_CP_EINVAL";
  if (!source.isDirectory()) return target?.isDirectory() === true ? "ERR_FS_CP_NON_DIR_TO_DIR" : undefined;
  if (target?.isDirectory() === false) return "ERR_FS_CP_DIR_TO_NON_DIR";
  if (intoItself) return "ERR_FS_CP_EINVAL";
  return options.recursive === true ? undefined : "ERR_FS_EISDIR";
}
