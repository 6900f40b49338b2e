import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { HASHED_FOLDERS, NOT_HASHED } from "./source-folders.js";

/** The number of hexadecimal digits in a build's hash: 48 bits. */
const DIGITS = 12;

/** Matches package names in `import ... from "name"`, `export ... from "name"`, `import "name"` and `import("name")`. */
const IMPORT =
  /(?:^(?:import|export|\})[^"'`\n]*\bfrom|^import|^[^"'`*/\n]*\bimport\()\s*["'](?!node:)([^"'.][^"']*)["']/gm;

const LOCK = "package-lock.json";

/** npm's record of the packages that it has installed. */
const INSTALLED = "node_modules/.package-lock.json";

/**
 * Thrown if the installed packages differ from package-lock.json. The bundle would contain the installed ones, but the hash
 * would name the locked ones.
 */
export class PackageMismatchError extends Error {
  /** @override */
  name = "PackageMismatchError";

  /** @param {string} difference */
  constructor(difference) {
    super(`packages do not match package-lock.json: run npm ci (${difference})`);
  }
}

/**
 * @typedef {object} LockedPackage
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [optionalDependencies]
 * @property {Record<string, string>} [peerDependencies]
 */

/**
 * Computes the hash that identifies a build. It depends only on the sources that can change a run, and on the versions
 * of the packages that they use, directly or indirectly, and not on where the repository is.
 *
 * @param {string} root the repository's directory
 * @returns {string} 12 hexadecimal digits
 * @throws {PackageMismatchError} if one of those packages is not installed as package-lock.json specifies
 * @throws {Error} if one of those packages is not in package-lock.json
 */
export function computeBuildHash(root) {
  const hash = createHash("sha256");
  /** @type {Set<string>} */
  const packages = new Set();
  for (const path of listSources(root)) {
    // Git may have converted the line endings on checkout.
    const content = readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");
    for (const [, specifier] of content.matchAll(IMPORT)) packages.add(packageOf(/** @type {string} */ (specifier)));
    hash.update(`${path}\0${content.length}\0${content}\0`);
  }
  for (const line of lockedClosure(root, packages)) hash.update(`${line}\0`);
  return hash.digest("hex").slice(0, DIGITS);
}

/**
 * Lists the sources that a build's hash covers, sorted, with "/" as the separator.
 *
 * @param {string} root
 * @returns {string[]}
 * @throws {Error} if a listed folder is missing, as after a move, because the hash would no longer cover its files
 */
export function listSources(root) {
  /** @type {string[]} */
  const found = [];
  /** @param {string} folder */
  const walk = (folder) => {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      const path = `${folder}/${entry.name}`;
      if (NOT_HASHED.includes(path)) continue;
      if (entry.isDirectory()) walk(path);
      else if (/\.(ts|json|c|h)$/.test(entry.name)) found.push(path);
    }
  };
  for (const folder of HASHED_FOLDERS) {
    if (!existsSync(join(root, folder)))
      throw new Error(`${folder}/ is missing, but tooling/source-folders.js lists it`);
    walk(folder);
  }
  return found.sort();
}

/**
 * Returns a line for each package that `names` depend on, directly or indirectly: its location, version and archive hash.
 *
 * @param {string} root
 * @param {Iterable<string>} names
 * @returns {string[]}
 */
function lockedClosure(root, names) {
  const locked = readPackages(root, LOCK);
  /** @type {Record<string, LockedPackage> | undefined} */
  let installed;
  /** @type {Map<string, string>} */
  const lines = new Map();
  /**
   * @param {string} name
   * @param {string} from the location of the package that depends on it; "" for the sources
   * @param {boolean} required
   */
  const visit = (name, from, required) => {
    const place = resolvePlace(locked, name, from);
    if (place === undefined) {
      if (!required) return;
      throw new Error(`package '${name}', used by ${from || "the sources"}, is not in ${LOCK}: run npm install`);
    }
    installed ??= readPackages(root, INSTALLED);
    const found = resolvePlace(installed, name, from);
    // An optional package may be missing, because it may be for another platform.
    if (found !== place && (required || found !== undefined)) {
      throw new PackageMismatchError(
        found === undefined ? `${place} is missing` : `${found} is in the way of ${place}`,
      );
    }
    if (lines.has(place)) return;
    const entry = /** @type {LockedPackage} */ (locked[place]);
    if (found !== undefined) checkInstalled(root, place, entry, /** @type {LockedPackage} */ (installed[place]));
    lines.set(place, `${place} ${entry.version} ${entry.integrity}`);
    for (const dependency of Object.keys(entry.dependencies ?? {})) visit(dependency, place, found !== undefined);
    for (const dependency of Object.keys(entry.optionalDependencies ?? {})) visit(dependency, place, false);
    for (const dependency of Object.keys(entry.peerDependencies ?? {})) visit(dependency, place, false);
  };
  for (const name of names) visit(name, "", true);
  return [...lines.values()].sort();
}

/**
 * @param {string} root
 * @param {string} file a lock file
 * @returns {Record<string, LockedPackage>} the packages by location
 */
function readPackages(root, file) {
  const path = join(root, file);
  if (file === INSTALLED && !existsSync(path)) throw new PackageMismatchError(`${file} is missing`);
  return JSON.parse(readFileSync(path, "utf8")).packages;
}

/**
 * Checks npm's record and also the package itself, because another tool may have replaced the package since.
 *
 * @param {string} root
 * @param {string} place
 * @param {LockedPackage} locked
 * @param {LockedPackage} installed
 */
function checkInstalled(root, place, locked, installed) {
  const manifest = join(root, place, "package.json");
  if (!existsSync(manifest)) throw new PackageMismatchError(`${place} is missing`);
  const { version } = JSON.parse(readFileSync(manifest, "utf8"));
  for (const found of [version, installed.version]) {
    if (found !== locked.version) throw new PackageMismatchError(`${place} is ${found}, not ${locked.version}`);
  }
  if (installed.integrity !== locked.integrity) {
    throw new PackageMismatchError(`${place} ${version} came from another archive`);
  }
}

/**
 * Resolves a package name as Node does from a package at `from`: in the nearest node_modules, going up.
 *
 * @param {Record<string, LockedPackage>} locked
 * @param {string} name
 * @param {string} from
 * @returns {string | undefined}
 */
function resolvePlace(locked, name, from) {
  for (
    let base = from;
    ;
    base = base.includes("/node_modules/") ? base.slice(0, base.lastIndexOf("/node_modules/")) : ""
  ) {
    const place = base === "" ? `node_modules/${name}` : `${base}/node_modules/${name}`;
    if (Object.hasOwn(locked, place)) return place;
    if (base === "") return undefined;
  }
}

/** @param {string} specifier */
function packageOf(specifier) {
  const [first = "", second = ""] = specifier.split("/");
  return first.startsWith("@") ? `${first}/${second}` : first;
}
