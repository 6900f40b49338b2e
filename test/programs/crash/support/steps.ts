import fs from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import fc from "fast-check";

/** A call of one of the functions of `node:fs`. Arguments that are paths are relative to the folder of the test. */
export interface FsStep {
  readonly call: string;
  readonly style: "sync" | "callback" | "promise";
  /** How many of the first arguments are paths. */
  readonly paths: number;
  readonly args: readonly unknown[];
}

const MAJOR = Number.parseInt(process.versions.node, 10);

const plainName = fc.constantFrom("a", "b", "dir", "dir/c", "dir/deep", "dir/deep/d", "link", "link/c", "missing/x");
const oddName = fc.constantFrom("a/", "dir/", "new/", "dir/../b", "dir/./c", "a\\b", "x".repeat(300));
const name = fc.oneof({ arbitrary: plainName, weight: 5 }, oddName);
const text = fc.constantFrom("", "one", "longer than one", "x".repeat(5_000));
const flag = fc.constantFrom("r", "r+", "w", "wx", "w+", "a", "a+", "ax");
const mode = fc.constantFrom(0o600, 0o444, 0o755, 0o777);
const recursive = fc.constant({ recursive: true, force: true });

function calls(
  names: readonly string[],
  paths: number,
  ...args: readonly fc.Arbitrary<unknown>[]
): fc.Arbitrary<FsStep> {
  const style = fc.constantFrom("sync", "callback", "promise");
  return fc.record({ call: fc.constantFrom(...names), style, paths: fc.constant(paths), args: fc.tuple(...args) });
}

/** Sequences of calls. Most begin with some files, or nearly all calls would fail with ENOENT. */
export const steps: fc.Arbitrary<readonly FsStep[]> = fc
  .tuple(
    fc.subarray<FsStep>([
      { call: "mkdir", style: "sync", paths: 1, args: ["dir"] },
      { call: "writeFile", style: "sync", paths: 1, args: ["a", "first"] },
      { call: "writeFile", style: "sync", paths: 1, args: ["dir/c", "second"] },
      { call: "linkTo", style: "sync", paths: 1, args: ["link", "dir"] },
    ]),
    fc.array(
      fc.oneof(
        calls(["writeFile", "appendFile"], 1, name, text),
        // Versions of Node differ in whether they call write() for no bytes, which fails with the flag "r".
        calls(
          ["writeFile"],
          1,
          name,
          text.filter((each) => each !== ""),
          fc.record({ flag, mode }),
        ),
        calls(["truncate"], 1, name, fc.constantFrom(0, 2, 6_000)),
        calls(["link", "copyFile"], 2, name, name),
        // Renaming a file over its own folder, named with a slash, is wrong in two ways, and either error may come first.
        calls(
          ["rename"],
          2,
          name,
          name.filter((each) => each !== "dir/"),
        ),
        calls(["unlink", "rmdir", "mkdir", "readdir", "access", "stat", "lstat"], 1, name),
        calls(["readlink"], 1, name, fc.constant("utf8")),
        calls(
          ["readFile"],
          1,
          name,
          fc.record({ flag: fc.constantFrom("r", "r+", "a+"), encoding: fc.constant("utf8") }),
        ),
        calls(["rm", "mkdir"], 1, plainName, recursive),
        calls(["rm"], 1, plainName, fc.record({ force: fc.boolean() })),
        calls(["chmod"], 1, name, fc.constantFrom(0o700, 0o755)),
        calls(["linkTo"], 1, name, fc.constantFrom("a", "dir", "nowhere", "link")),
        calls(["edit"], 1, name, flag, text, fc.constantFrom(null, 0, 3, 9_000)),
      ),
      { maxLength: 25, size: "max" },
    ),
  )
  .map((parts) => parts.flat());

/** Opens a file, writes, reads and closes it. */
function edit(path: string, flags: string, content: string, position: number | null): unknown {
  const fd = fs.openSync(path, flags);
  try {
    const written = fs.writeSync(fd, Buffer.from(content), 0, content.length, position);
    const buffer = Buffer.alloc(4);
    const read = flags.includes("+") ? fs.readSync(fd, buffer, 0, 4, position) : 0;
    return [written, read, buffer.toString("latin1"), fs.fstatSync(fd).size];
  } finally {
    fs.closeSync(fd);
  }
}

type Functions = Readonly<Record<string, ((...args: readonly unknown[]) => unknown) | undefined>>;

const OWN = { edit, linkTo: (path: string, target: string) => fs.symlinkSync(target, path) } as unknown as Functions;

function functionOf({ call, style }: FsStep): Functions[string] {
  const plain = fs as unknown as Functions;
  if (call in OWN) return OWN[call];
  if (style === "promise") return (fs.promises as unknown as Functions)[call];
  return style === "sync" ? plain[`${call}Sync`] : promisify(plain[call] as () => void);
}

/** Performs a step in a folder. @returns its result, or the code of its error */
export async function perform(folder: string, step: FsStep): Promise<unknown> {
  const { call, style, paths, args } = step;
  // Not join(), which would resolve the dots.
  const given = args.map((value, at) => (at < paths ? `${folder}/${String(value)}` : value));
  try {
    const result = await functionOf(step)?.(...given);
    if (result instanceof fs.Stats) return describe(result);
    return typeof result === "string" ? result.replace(folder, "") : result;
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    // Since Node 23, rmSync() is native code, and its answer for a tree below a file or a loop of links changes from
    // version to version. The files that remain are still compared.
    const isTree = call === "rm" && style === "sync" && "recursive" in (args[1] as object);
    return MAJOR >= 23 && isTree && ["ENOTDIR", "ELOOP", ""].includes(code) ? undefined : code;
  }
}

/** The size of a folder and the number of its links depend on the real file system. */
function describe(stats: fs.Stats): unknown {
  return [stats.mode.toString(8), ...(stats.isDirectory() ? [] : [stats.size, stats.nlink])];
}

/** Lists all files of a folder with their contents. */
export function contentOf(folder: string): readonly unknown[] {
  return fs.readdirSync(folder).map((entry): unknown => {
    const path = join(folder, entry);
    const found = fs.lstatSync(path);
    if (found.isDirectory()) return [entry, describe(found), contentOf(path)];
    const content = found.isSymbolicLink() ? `-> ${fs.readlinkSync(path)}` : fs.readFileSync(path, "latin1");
    return [entry, describe(found), content];
  });
}
