import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { declarationsIn, SPECIFIER } from "./trim-declarations.js";

/** The file that takes the joined declarations, in the library's folder. */
const JOINED = "internal.d.ts";

/** Modules of these folders never need Node's types, even if only an entry for Node leads to them. */
const PORTABLE_FOLDERS = ["engine", "topologies", "sim", "runs", "report"];

/**
 * Joins the portable declarations into one file of ambient modules. Most of them are far smaller
 * than the block that each would take on a disk. Those that need Node's types or a package stay files of their own,
 * because every user's compiler reads the whole joined file.
 *
 * @param {string} library the folder with the entries' declarations
 * @param {string} types the folder within it that has all others
 * @param {readonly string[]} portable the names of the entries that do not need Node
 */
export function joinDeclarations(library, types, portable) {
  const texts = new Map(declarationsIn(library).map((path) => [path, readFileSync(path, "utf8")]));
  const importsOf = (/** @type {string} */ path) =>
    (texts.get(path)?.match(SPECIFIER) ?? []).map((specifier) => resolve(path, specifier));

  const joined = new Set(portable.flatMap((name) => importsOf(join(library, `${name}.d.ts`))));
  for (const path of texts.keys())
    if (PORTABLE_FOLDERS.some((folder) => path.startsWith(join(library, types, folder, sep)))) joined.add(path);
  for (const path of joined) for (const each of importsOf(path)) joined.add(each);
  const staysApart = (/** @type {string} */ path) =>
    !texts.has(path) || importsOf(path).some((each) => !joined.has(each));
  for (let apart; (apart = [...joined].find(staysApart)) !== undefined;) joined.delete(apart);

  const nameOf = (/** @type {string} */ path) =>
    `faultline:${relative(join(library, types), path)
      .replaceAll("\\", "/")
      .replace(/\.d\.ts$/, "")}`;
  const modules = [];
  for (const [path, text] of texts) {
    const renamed = text.replaceAll(SPECIFIER, (specifier) =>
      joined.has(resolve(path, specifier)) ? nameOf(resolve(path, specifier)) : specifier,
    );
    if (joined.has(path)) {
      // Everything within an ambient module is ambient already, and may not say so again.
      modules.push(`declare module "${nameOf(path)}" {\n${renamed.replaceAll(/^(export )?declare /gm, "$1")}}\n`);
      rmSync(path);
    } else if (renamed !== text) {
      const reference = relative(dirname(path), join(library, JOINED)).replaceAll("\\", "/");
      writeFileSync(path, `/// <reference path="./${reference}" />\n${renamed}`);
    }
  }
  // Tabs take less space than the compiler's indentation.
  writeFileSync(join(library, JOINED), modules.join("").replaceAll(/(?<=^ *) {4}/gm, "\t"));
}

/**
 * Returns the path of the declaration that a specifier names, or the name of a package as it is.
 *
 * @param {string} importer
 * @param {string} specifier
 */
function resolve(importer, specifier) {
  return specifier.startsWith(".") ? join(dirname(importer), specifier.replace(/\.js$/, ".d.ts")) : specifier;
}
