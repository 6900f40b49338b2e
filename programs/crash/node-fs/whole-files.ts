/** Implements `writeFile`, `readFile`, `copyFile` and the like as separate system calls, so that a crash can come between them. */
import fs, { constants } from "node:fs";
import { openFlags } from "../disk/open-flags.ts";
import type { Target } from "../disk/simulated-disk.ts";
import { codeOf, systemError } from "../disk/system-error.ts";
import { bytesOf, checkSignal, modeOf, optionsOf, type FileOptions } from "./arguments.ts";
import type { Context, Sequence } from "./sequence.ts";

/** The functions of `fs.promises` write files in pieces of at most this many bytes. */
const MAX_BYTES = 524_288;

export function* sync({ disk }: Context, fd: number, syscall: "fsync" | "fdatasync"): Sequence<void> {
  const complete = disk.files.beginSync(fd, syscall);
  for (let turn = 0; turn < disk.turns.sync; turn++) yield;
  complete();
}

/** Opens a file unless it is open already, uses it, and closes what it has opened. */
function* withFile<T>(
  { disk }: Context,
  target: Target,
  { flag, mode }: FileOptions,
  use: (fd: number) => Sequence<T>,
): Sequence<T> {
  if (typeof target === "number") return yield* use(target);
  const fd = disk.files.open(target, openFlags(flag), modeOf(mode, 0o666));
  try {
    yield;
    return yield* use(fd);
  } finally {
    disk.files.close(fd);
  }
}

function* writeAll({ disk, style }: Context, fd: number, bytes: Uint8Array, signal?: AbortSignal): Sequence<void> {
  const max = style === "promise" ? MAX_BYTES : Infinity;
  for (let at = 0; at < bytes.length;) {
    checkSignal(signal);
    at += disk.files.write(fd, bytes.subarray(at, at + max));
    yield;
  }
}

/**
 * Writes each piece of a stream or an iterable before it asks for the next, so that a failure leaves a partial file.
 */
function* writePieces(context: Context, fd: number, data: object, { encoding, signal }: FileOptions): Sequence<void> {
  const pieces = (async function* () {
    yield* data as AsyncIterable<unknown>;
  })();
  try {
    for (;;) {
      const { done, value } = (yield pieces.next()) as IteratorResult<unknown, undefined>;
      if (done === true) return;
      checkSignal(signal);
      yield* writeAll(context, fd, bytesOf(value, encoding), signal);
    }
  } finally {
    // Destroys a stream that has not ended.
    yield pieces.return();
  }
}

function isIterable(data: unknown): data is object {
  if (typeof data !== "object" || data === null || ArrayBuffer.isView(data)) return false;
  return Symbol.asyncIterator in data || Symbol.iterator in data;
}

function signalOf({ style }: Context, given: unknown): AbortSignal | undefined {
  return style === "sync" ? undefined : optionsOf(given).signal;
}

export function* writeFile(
  context: Context,
  target: Target,
  data: unknown,
  given: unknown,
  flag = "w",
): Sequence<void> {
  const options = optionsOf(given);
  const signal = signalOf(context, given);
  const isPromised = context.style === "promise";
  const bytes = isPromised && isIterable(data) ? undefined : bytesOf(data, options.encoding);
  checkSignal(signal);
  yield* withFile(context, target, { ...options, flag: options.flag ?? flag }, function* (fd) {
    if (bytes === undefined) yield* writePieces(context, fd, data as object, options);
    else yield* writeAll(context, fd, bytes, signal);
    // Node ignores `flush` for a FileHandle.
    if (options.flush !== true || (isPromised && typeof target === "number")) return;
    yield* sync(context, fd, "fsync");
    yield;
  });
}

export function* readFile(context: Context, target: Target, given: unknown): Sequence<string | Buffer> {
  const { files } = context.disk;
  const options = optionsOf(given);
  const signal = signalOf(context, given);
  checkSignal(signal);
  const content = yield* withFile(context, target, options, function* (fd) {
    const whole = Buffer.alloc(context.disk.stat(fd, "fstat").size);
    checkSignal(signal);
    let count = 0;
    for (let read = -1; read !== 0 && count < whole.length; count += read) read = files.read(fd, whole.subarray(count));
    yield;
    return whole.subarray(0, count);
  });
  const { encoding } = options;
  return typeof encoding === "string" && encoding !== "buffer" ? content.toString(encoding) : content;
}

export function truncate(context: Context, path: Target, size = 0): Sequence<void> {
  return withFile(context, path, { flag: "r+" }, function* (fd) {
    context.disk.files.truncate(fd, Math.max(0, size));
    yield;
  });
}

/**
 * Follows libuv's uv__fs_copyfile. The source may be on the real disk: Node's functions, once replaced, read from
 * either.
 */
export function* copyFile(context: Context, from: string, to: string, mode = 0): Sequence<void> {
  const { disk } = context;
  const flags = constants.O_WRONLY | constants.O_CREAT | (mode & constants.COPYFILE_EXCL ? constants.O_EXCL : 0);
  let opened = false;
  try {
    const source = fs.statSync(from);
    fs.accessSync(from, constants.R_OK);
    yield* withFile(context, to, { flag: flags, mode: source.mode }, function* (fd) {
      opened = true;
      const target = disk.stat(fd, "fstat");
      if (target.dev === source.dev && target.ino === source.ino) return;
      disk.files.truncate(fd, 0);
      disk.chmod(fd, "fchmod", source.mode);
      yield;
      yield* writeAll({ disk, style: "sync" }, fd, fs.readFileSync(from));
    });
  } catch (error) {
    // Like libuv, delete the destination if the copy fails, even if the destination existed before.
    if (opened as boolean) disk.unlink(to);
    const code = codeOf(error);
    throw code === undefined ? error : systemError(code, "copyfile", from, to);
  }
}
