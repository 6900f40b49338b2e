import fs from "node:fs";
import { join } from "node:path";
import fc from "fast-check";

/** A call of one of the functions of `node:fs`. Arguments that are paths are relative to the folder of the test. */
export interface Step {
  readonly call: string;
  /** How many of the first arguments are paths. */
  readonly paths: number;
  readonly args: readonly unknown[];
}

const name = fc.constantFrom("a", "b", "dir", "dir/c", "dir/deep", "dir/deep/d", "link", "missing/x");
const text = fc.constantFrom("", "one", "longer than one", "x".repeat(5_000));
const flags = fc.constantFrom("r", "r+", "w", "wx", "w+", "a", "a+", "ax");
const recursive = fc.constant({ recursive: true, force: true });

function calls(names: readonly string[], paths: number, ...args: readonly fc.Arbitrary<unknown>[]): fc.Arbitrary<Step> {
  return fc.record({ call: fc.constantFrom(...names), paths: fc.constant(paths), args: fc.tuple(...args) });
}

export const steps: fc.Arbitrary<readonly Step[]> = fc.array(
  fc.oneof(
    calls(["writeFileSync", "appendFileSync"], 1, name, text),
    calls(["truncateSync"], 1, name, fc.constantFrom(0, 2, 6_000)),
    calls(["renameSync", "linkSync", "copyFileSync"], 2, name, name),
    calls(["unlinkSync", "rmdirSync", "mkdirSync", "readdirSync"], 1, name),
    calls(["readFileSync", "readlinkSync"], 1, name, fc.constant("utf8")),
    calls(["rmSync", "mkdirSync"], 1, name, recursive),
    calls(["linkTo"], 1, name, fc.constantFrom("a", "dir", "nowhere")),
    calls(["edit"], 1, name, flags, text, fc.constantFrom(null, 0, 3)),
  ),
  { maxLength: 25 },
);

/** Opens a file, writes, reads and closes it. */
function edit(path: string, flag: string, content: string, position: number | null): unknown {
  const fd = fs.openSync(path, flag);
  try {
    const written = fs.writeSync(fd, Buffer.from(content), 0, content.length, position);
    const buffer = Buffer.alloc(4);
    const read = flag.includes("+") ? fs.readSync(fd, buffer, 0, 4, position) : 0;
    return [written, read, buffer.toString("latin1"), fs.fstatSync(fd).size];
  } finally {
    fs.closeSync(fd);
  }
}

const functions = {
  edit,
  linkTo: (path: string, target: string) => {
    fs.symlinkSync(target, path);
  },
} as unknown as Readonly<Record<string, (...args: readonly unknown[]) => unknown>>;

/** Performs a step in a folder. @returns its result, or the code of its error */
export function perform(folder: string, { call, paths, args }: Step): unknown {
  const given = args.map((value, at) => (at < paths ? join(folder, String(value)) : value));
  try {
    const own = (fs as unknown as typeof functions)[call] ?? functions[call];
    const result = own?.(...given);
    if (Array.isArray(result)) return result.map(String).sort();
    return typeof result === "string" ? result.replace(folder, "") : result;
  } catch (error) {
    // Whether rmSync() fails on a whole tree below a file or a loop of links, and how, differs between versions of Node.
    // The files that remain are still compared.
    const { code } = error as NodeJS.ErrnoException;
    if (call === "rmSync" && args[1] !== undefined && ["ENOTDIR", "ELOOP", ""].includes(code ?? "")) return undefined;
    // Which of two errors copyFile() reports differs between systems.
    return call === "copyFileSync" ? "failed" : code;
  }
}

/** Lists all files of a folder with their contents. */
export function contentOf(folder: string): readonly unknown[] {
  return fs
    .readdirSync(folder)
    .sort()
    .map((entry): unknown => {
      const path = join(folder, entry);
      const found = fs.lstatSync(path);
      if (found.isDirectory()) return [entry, contentOf(path)];
      return [entry, found.isSymbolicLink() ? `-> ${fs.readlinkSync(path)}` : fs.readFileSync(path, "latin1")];
    });
}
