import { once } from "node:events";
import fs from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";

const { promises } = fs;
const require = createRequire(import.meta.url);

const read = (path: string): string => fs.readFileSync(path, "utf8");

/** Creates a file, and the folders above it. @returns its path */
function file(folder: string, name: string, content = "old"): string {
  const path = join(folder, name);
  fs.mkdirSync(join(path, ".."), { recursive: true });
  fs.writeFileSync(path, content);
  return path;
}

/** Returns what an action returns, or the fields by which programs recognize its error. */
async function attempt(action: () => unknown): Promise<unknown> {
  try {
    return await action();
  } catch (error) {
    const { name, code, errno, syscall } = error as NodeJS.ErrnoException;
    return code?.startsWith("ERR_") === true ? code : { name, code, errno, syscall };
  }
}

/** What only newer versions of Node have. */
const newer = fs as unknown as {
  readonly Utf8Stream?: new (options: object) => NodeJS.WritableStream;
  readonly mkdtempDisposableSync?: (prefix: string) => { path: string; remove: () => void };
  readonly promises: { readonly mkdtempDisposable?: (prefix: string) => Promise<{ remove: () => Promise<void> }> };
};

/**
 * Uses of `node:fs` that random calls do not reach. Each gets an empty folder, and returns what it has seen. The files that
 * it leaves are compared too.
 */
export const probes: Readonly<Record<string, (folder: string) => unknown>> = {
  "a source that fails leaves a partial file": (folder) => {
    const source = function* (): Generator<string> {
      yield "half";
      throw new RangeError("no more");
    };
    return attempt(() => promises.writeFile(file(folder, "a"), Readable.from(source(), { highWaterMark: 0 })));
  },
  "a source sees the pieces that it has given": async (folder) => {
    const path = file(folder, "a");
    const source = function* (): Generator<string> {
      for (const piece of ["1", "2", "3"]) yield `${read(path)}${piece}`;
    };
    await promises.writeFile(path, source());
  },
  "aborted signals": async (folder) => {
    const [path, signal] = [file(folder, "a"), AbortSignal.abort()];
    const later = new AbortController();
    const source = function* (): Generator<string> {
      yield "kept";
      later.abort();
      yield "not written";
    };
    return [
      await attempt(() => promises.writeFile(path, "new", { signal })),
      await attempt(() => promises.readFile(path, { signal })),
      await new Promise((done) => fs.writeFile(path, "new", { signal }, (error) => done(error?.name))),
      await attempt(() => promises.writeFile(join(folder, "b"), source(), { signal: later.signal })),
    ];
  },
  "copies of trees": async (folder) => {
    const [from, to] = [join(folder, "from"), join(folder, "deep/to")];
    for (const name of ["wanted", "skipped", "inner/wanted"]) file(from, name);
    fs.chmodSync(join(from, "wanted"), 0o600);
    fs.symlinkSync("wanted", join(from, "link"));
    const filter = (path: string): Promise<boolean> => Promise.resolve(!path.endsWith("skipped"));
    await promises.cp(from, to, { recursive: true, filter, verbatimSymlinks: true });
    fs.cpSync(join(from, "inner"), join(folder, "sync"), { recursive: true });
    return [
      await attempt(() => promises.cp(from, join(folder, "flat"))),
      await attempt(() => promises.cp(from, join(from, "inner/self"), { recursive: true })),
      await attempt(() => promises.cp(join(from, "wanted"), to)),
      await attempt(() => promises.cp(join(from, "wanted"), join(to, "wanted"), { force: false, errorOnExist: true })),
    ];
  },
  "a copy onto itself": (folder) => fs.copyFileSync(file(folder, "a"), join(folder, "a")),
  "a closed handle": async (folder) => {
    const handle = await promises.open(join(folder, "a"), "w");
    const unawaited = handle.write("last");
    await handle.close();
    await unawaited;
    return [handle.fd, await attempt(() => handle.sync()), await handle.close()];
  },
  "streams on handles": async (folder) => {
    const path = join(folder, "a");
    await pipeline(["o", "ne"], fs.createWriteStream("", { fd: await promises.open(path, "w") }));
    await pipeline(["two"], (await promises.open(path, "a")).createWriteStream({ flush: true }));
    return fs.createReadStream("", { fd: await promises.open(path), encoding: "utf8", start: 1 }).toArray();
  },
  "whole files by their number": (folder) => {
    const fd = fs.openSync(file(folder, "a"), "a+");
    fs.writeFileSync(fd, " and new");
    fs.close(fd);
  },
  "require()": (folder) =>
    [require(file(folder, "a.json", "[7]")), require(file(folder, "b.cjs", "exports.n = 8"))] as unknown[],
  "import()": async (folder) => {
    const module = (await import(/* @vite-ignore */ file(folder, "a.mjs", "export default 9"))) as { default: number };
    return module.default;
  },
  "another working directory": (folder) => {
    const before = process.cwd();
    process.chdir(folder);
    try {
      fs.writeFileSync("relative", "text");
      return resolve("relative") === fs.realpathSync(join(folder, "relative"));
    } finally {
      process.chdir(before);
    }
  },
  "classes and times of results": (folder) => {
    const path = file(folder, "a");
    fs.utimesSync(path, 5, new Date(7_000));
    const [stats, big] = [fs.statSync(path), fs.statSync(path, { bigint: true })];
    const [entry] = fs.readdirSync(folder, { withFileTypes: true });
    const classes = [
      stats instanceof fs.Stats,
      entry instanceof fs.Dirent,
      entry?.isFile(),
      entry?.parentPath === folder,
    ];
    return [classes, stats.atimeMs, stats.mtime.getTime(), big.mtimeNs, big.size, big.isFile()];
  },
  "lists of trees": async (folder) => {
    for (const name of ["b/c/d", "a", "b/e"]) file(folder, name);
    const opened: string[] = [];
    for await (const entry of await promises.opendir(folder)) opened.push(entry.name);
    const all = fs.readdirSync(folder, { recursive: true, encoding: "utf8" });
    return [all.sort(), opened.sort(), fs.readdirSync(folder, "buffer")];
  },
  "modes of new files and folders": (folder) => {
    fs.mkdirSync(join(folder, "plain"));
    fs.mkdirSync(join(folder, "private"), 0o700);
    for (const mode of [0o666, 0o600, 0o444]) fs.writeFileSync(join(folder, String(mode)), "text", { mode });
  },
  "a folder renamed over a full one": (folder) => {
    for (const name of ["a/x", "b/y"]) file(folder, name);
    return attempt(() => fs.renameSync(join(folder, "a"), join(folder, "b")));
  },
  "an open file that loses its names": (folder) => {
    const path = file(folder, "a");
    const fd = fs.openSync(path, "r");
    fs.linkSync(path, `${path}2`);
    const links = [path, `${path}2`].map((each) => (fs.unlinkSync(each), fs.fstatSync(fd).nlink));
    const content = fs.readFileSync(fd, "utf8");
    const behindTheEnd = fs.readSync(fd, Buffer.alloc(4), 0, 4, 100);
    fs.closeSync(fd);
    return [links, content, behindTheEnd];
  },
  "the fields of errors": async (folder) => {
    const missing = join(folder, "missing");
    const actions = [
      () => fs.statSync(missing),
      () => read(missing),
      () => read(folder),
      () => fs.readdirSync(missing),
      () => fs.unlinkSync(folder),
      () => fs.renameSync(missing, `${missing}2`),
      () => fs.copyFileSync(missing, `${missing}2`),
      () => fs.writeFileSync(`${missing}/`, ""),
      () => fs.writeFileSync(join(folder, "x".repeat(256)), ""),
      () => fs.writeFileSync(missing, 7 as unknown as string),
      () => fs.statSync(join(file(folder, "a"), "below"), { throwIfNoEntry: false }),
    ];
    const answers: unknown[] = [];
    for (const action of actions) answers.push(await attempt(action));
    return answers;
  },
  "two writes at once, which may end in any mixture": async (folder) => {
    const path = join(folder, "a");
    await Promise.all(["AAAAAA", "BB"].map((content) => promises.writeFile(path, content)));
    const content = read(path);
    fs.unlinkSync(path);
    return ["AAAAAA", "BB", "BBAAAA"].includes(content);
  },
  "files in the temporary folder": (folder) => {
    const own = fs.mkdtempSync(join(tmpdir(), "faultline-probe-"));
    fs.copyFileSync(file(own, "a"), join(folder, "a"));
    fs.rmSync(own, { recursive: true });
    return fs.existsSync(own);
  },
  "a watcher": async (folder) => {
    const watcher = fs.watch(folder);
    const noticed = once(watcher, "change");
    fs.mkdirSync(join(folder, "a"));
    const event: unknown = await noticed;
    watcher.close();
    return event;
  },
  Utf8Stream: async (folder) => {
    if (newer.Utf8Stream === undefined) return;
    const stream = new newer.Utf8Stream({ dest: join(folder, "a"), fsync: true });
    stream.write("line\n");
    stream.end();
    await once(stream, "close");
  },
  "folders that delete themselves": async (folder) => {
    const first = newer.mkdtempDisposableSync?.(join(folder, "a"));
    const second = await newer.promises.mkdtempDisposable?.(join(folder, "b"));
    const count = fs.readdirSync(folder).length;
    first?.remove();
    await second?.remove();
    return count;
  },
};
