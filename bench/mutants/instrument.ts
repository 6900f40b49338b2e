import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { writeOutput } from "../../files/output-file.ts";
import { assignsEqual, isConstant, mutatedFiles, reasonToSkip, type SyntaxPath } from "./mutated-code.ts";
import { Numbering, onOneLine, type Mutant } from "./mutant.ts";

/** The sources with all mutants in them, each behind a switch. */
export interface Instrumented {
  readonly mutants: readonly Mutant[];
  /** The instrumented text of each file. */
  readonly files: Readonly<Record<string, string>>;
}

interface Position {
  /** Counted from 0, like the columns. */
  readonly line: number;
  readonly column: number;
}

/** The part of StrykerJS's mutant type that is used here. Its own types are unavailable until it is installed. */
interface StrykerMutant {
  readonly id: string;
  readonly replacement: string;
  readonly location: { readonly start: Position; readonly end: Position };
  /** "Ignored" if the mutant is not in the code. */
  readonly status?: string;
}

interface Stryker {
  readonly Instrumenter: new (logger: object) => {
    instrument(
      files: readonly { readonly name: string; readonly content: string; readonly mutate: boolean }[],
      options: object,
    ): Promise<{ readonly files: readonly { readonly content: string }[]; readonly mutants: readonly StrykerMutant[] }>;
  };
}

/** Increase this if the same sources would now give other mutants. */
const EDITION = 3;

/** A file with its mutants, kept until it changes: StrykerJS needs half a minute for all files. */
interface KeptFile {
  /** Identifies the content. */
  readonly hash: string;
  readonly instrumented: string;
  /** The traits identify a mutant; see {@link Numbering}. */
  readonly mutants: readonly (Omit<Mutant, "number" | "file"> & { readonly traits: string })[];
}

/**
 * Returns the instrumented sources.
 *
 * @param home the folder of the package.json that names StrykerJS's version
 * @param folder where results are kept
 */
export async function instrument(root: string, home: string, folder: string): Promise<Instrumented> {
  const path = join(folder, "instrumented.json");
  const before = existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Record<string, KeptFile>) : {};
  const lock = readFileSync(join(home, "package-lock.json"), "utf8");
  const files: Record<string, KeptFile> = {};
  let stryker: Stryker | undefined;
  for (const name of mutatedFiles(root)) {
    const source = readFileSync(join(root, name), "utf8");
    const hash = hashText(JSON.stringify([EDITION, lock, source]));
    const kept = before[name];
    if (kept?.hash === hash) {
      files[name] = kept;
      continue;
    }
    stryker ??= await importStryker(home);
    files[name] = { hash, ...(await instrumentFile(stryker, name, source)) };
  }
  if (stryker !== undefined) writeOutput(path, JSON.stringify(files));
  const numbering = new Numbering();
  return {
    mutants: Object.entries(files).flatMap(([file, { mutants }]) =>
      mutants.map(({ traits, ...mutant }) => ({ number: numbering.numberFor(file, traits), file, ...mutant })),
    ),
    files: Object.fromEntries(Object.entries(files).map(([name, { instrumented }]) => [name, instrumented])),
  };
}

async function instrumentFile(
  { Instrumenter }: Stryker,
  name: string,
  source: string,
): Promise<Pick<KeptFile, "instrumented" | "mutants">> {
  const constants = new Set<string>();
  const shouldIgnore = (path: SyntaxPath): string | undefined => {
    if (isConstant(path)) constants.add(startAndEnd(path));
    return reasonToSkip(path);
  };
  const options = { ignorers: [{ shouldIgnore }], excludedMutations: [], plugins: null };
  const made = await new Instrumenter(SILENT).instrument([{ name, content: source, mutate: true }], options);
  const lines = source.split("\n");
  const mutants = made.mutants.flatMap(({ id, location: { start, end }, replacement, status }) => {
    if (status === "Ignored" || constants.has(placeName(start, end))) return [];
    const before = cut(lines, start, end);
    const line = lines[start.line] ?? "";
    if (assignsEqual(line, before, replacement)) return [];
    return {
      line: start.line + 1,
      before: onOneLine(before),
      after: onOneLine(replacement),
      id,
      traits: hashText(JSON.stringify([line.trim(), before, replacement])),
    };
  });
  return { instrumented: made.files[0]?.content ?? source, mutants };
}

function hashText(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

const SILENT = {
  isDebugEnabled: () => false,
  debug: () => undefined,
  info: () => undefined,
  warn: console.warn,
  error: console.error,
};

async function importStryker(home: string): Promise<Stryker> {
  const name = "@stryker-mutator/instrumenter";
  if (!existsSync(join(home, "node_modules", name))) {
    console.log("installing the packages of bench/mutants/package.json, once...");
    const { status } = spawnSync("npm", ["ci", "--no-audit", "--no-fund", "--loglevel=error"], {
      cwd: home,
      stdio: "inherit",
    });
    if (status !== 0) throw new Error(`npm ci in ${home} failed; the mutators need its packages`);
  }
  const path = createRequire(join(home, "package.json")).resolve(name);
  return (await import(/* @vite-ignore */ pathToFileURL(path).href)) as Stryker;
}

function startAndEnd({ node }: SyntaxPath): string {
  const { start, end } = node["loc"] as { readonly start: Position; readonly end: Position };
  // Babel counts lines from 1, and StrykerJS from 0.
  return placeName({ ...start, line: start.line - 1 }, { ...end, line: end.line - 1 });
}

function placeName(start: Position, end: Position): string {
  return [start.line, start.column, end.line, end.column].join(" ");
}

function cut(lines: readonly string[], start: Position, end: Position): string {
  if (start.line === end.line) return (lines[start.line] ?? "").slice(start.column, end.column);
  return [
    (lines[start.line] ?? "").slice(start.column),
    ...lines.slice(start.line + 1, end.line),
    (lines[end.line] ?? "").slice(0, end.column),
  ].join("\n");
}
