/** Finds the modules and packages that Python code may import, without running it. */

import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { isFile, listFiles, listNames } from "./real-files.ts";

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
}

/** Returns the first parts of the names of the modules that the user's code may import. */
export function listImports(code: string): string[] {
  return [...readNames(code, IMPORT), ...readNames(code, QUOTED_MODULE)];
}

/** Returns the modules with these names, and those that they import in turn. */
export function followImports(names: readonly string[], roots: readonly ImportRoot[]): ImportedModule[] {
  const candidates = roots.flatMap((root) =>
    listNames(root.path).map((file) => ({ root, path: join(root.path, file), name: MODULE_NAME.exec(file)?.[1] })),
  );
  const wanted = new Set(names);
  const found: ImportedModule[] = [];
  for (const name of wanted) {
    for (const { root, path } of candidates.filter((candidate) => candidate.name === name)) {
      if (isFile(join(path, "pyvenv.cfg"))) continue;
      const sources = listFiles(path, ".py").filter((file) => root.isOwn || !IN_TESTS.test(relative(root.path, file)));
      if (sources.length > 0 || path.endsWith(".so")) found.push({ root, path, sources });
      for (const source of sources) {
        const code = readFileSync(source, "latin1");
        for (const next of root.isOwn ? listImports(code) : readNames(code, UNCONDITIONAL_IMPORT)) wanted.add(next);
      }
    }
  }
  return found;
}

function readNames(code: string, pattern: RegExp): string[] {
  return [...code.replaceAll(/\\\r?\n/g, " ").matchAll(pattern)].flatMap(
    ([, single, list = ""]) => single ?? list.split(",").flatMap((part) => /\w+/.exec(part)?.[0] ?? []),
  );
}
