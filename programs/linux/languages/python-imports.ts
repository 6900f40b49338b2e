/** Finds the modules and packages that Python code may import, without running it. */

import { readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { isFile, isOfTool, listFiles, listNames } from "../../../files/real-files.ts";
import type { HostFolder } from "../../files/host-folders.ts";
import { isWithin } from "../../files/resolve-path.ts";

const IMPORT = /(?:^|[:;])[ \t]*(?:from[ \t]+(\w+)[\w.]*[ \t]+import\b|import[ \t]+([\w., \t]+))/gm;
/** A library's imports within functions are mostly optional. Following them would reach everything that is installed. */
const UNCONDITIONAL_IMPORT = /^(?:from (\w+)[\w.]* import\b|import ([\w., ]+))/gm;
/** Such as the argument of `import_module("plugins.disk")`, or "app:main" for a web server. */
const QUOTED_MODULE = /["'](\w+)[\w.:{}%]*["']/g;
const MODULE_NAME = /^(\w+)(?:\.py|(?:\.[\w-]+)?\.so)?$/;
const IN_TESTS = /\/tests?\//;

/** A folder in which Python looks for modules. */
export interface ImportRoot {
  readonly path: string;
  /** Whether it has the user's own code, and not installed packages. */
  readonly isOwn: boolean;
}

/** A module or a whole package, directly in its root. */
export interface ImportedModule {
  readonly root: ImportRoot;
  readonly path: string;
  readonly sources: readonly string[];
  /** Whether it may be an ordinary folder such as "data": only a string names it, and it has no `__init__.py`. */
  readonly isGuessed: boolean;
}

/** The first parts of the names of modules. */
export interface ModuleNames {
  readonly imported: readonly string[];
  /** Words in strings and arguments, most of which name no module. */
  readonly mentioned: readonly string[];
}

/** The decoder drops a byte order mark, which would hide an import in the first line. */
export function readSource(path: string): string {
  return new TextDecoder().decode(readFileSync(path));
}

/** Returns the modules that the user's code may import. */
export function listImports(code: string): ModuleNames {
  return { imported: readNames(code, IMPORT), mentioned: readNames(code, QUOTED_MODULE) };
}

/** Returns the modules with these names, and those that they import in turn. */
export function followImports(first: readonly ModuleNames[], roots: readonly ImportRoot[]): ImportedModule[] {
  const candidates = roots.flatMap((root) =>
    listNames(root.path).map((file) => ({ root, path: join(root.path, file), name: MODULE_NAME.exec(file)?.[1] })),
  );
  const wanted = new Set<string>();
  const certain = new Set<string>();
  const add = ({ imported, mentioned }: ModuleNames): void => {
    for (const name of [...imported, ...mentioned]) wanted.add(name);
    for (const name of imported) certain.add(name);
  };
  first.forEach(add);
  const found: Omit<ImportedModule, "isGuessed">[] = [];
  for (const name of wanted) {
    for (const { root, path } of candidates.filter((candidate) => candidate.name === name)) {
      if (isOfTool(name) || isFile(join(path, "pyvenv.cfg"))) continue;
      const sources = listFiles(path, ".py").filter((file) => root.isOwn || !IN_TESTS.test(relative(root.path, file)));
      if (sources.length > 0 || path.endsWith(".so")) found.push({ root, path, sources });
      for (const code of sources.map(readSource))
        add(root.isOwn ? listImports(code) : { imported: readNames(code, UNCONDITIONAL_IMPORT), mentioned: [] });
    }
  }
  const isCode = (path: string): boolean =>
    certain.has(basename(path)) || isFile(path) || isFile(join(path, "__init__.py"));
  return found.map((module) => ({ ...module, isGuessed: !isCode(module.path) }));
}

/** Returns what a program sees of one of the user's modules. Files in a folder such as "cases" must not change a run. */
export function selectFiles({ path, sources, isGuessed }: ImportedModule): HostFolder {
  if (!isGuessed) return { path, accepts: (name) => !isOfTool(basename(name)) };
  return { path, accepts: (name) => sources.some((source) => isWithin(source, join(path, name))) };
}

function readNames(code: string, pattern: RegExp): string[] {
  return [...code.replaceAll(/\\\r?\n/g, " ").matchAll(pattern)].flatMap(
    ([, single, list = ""]) => single ?? list.split(",").flatMap((part) => /\w+/.exec(part)?.[0] ?? []),
  );
}
