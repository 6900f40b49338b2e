/**
 * Lets the real JVM parse the classes of a program's jars once, into an archive that each simulated start then only maps.
 * The archive is made before the first run, so a run is the same with an empty and with a filled cache.
 */

import { spawnSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { unzipSync } from "fflate/browser";
import { contentHash } from "../../../files/content-hash.ts";
import { isFile } from "../../../files/real-files.ts";
import { hashFile } from "../../files/hash-once.ts";
import { MODIFIED, type HostFolder } from "../../files/host-folders.ts";
import { RealFile } from "../../files/real-file.ts";
import { isWithin } from "../../files/resolve-path.ts";
import { buildOnce, evictUnused } from "../build-once.ts";
import { OWN_FOLDER } from "../elf/program-files.ts";
import { expandEntry, readClassPath } from "./class-path.ts";
import type { CachedLanguage, CommandLine, Language } from "./language.ts";

/** A real jar, and where the program sees it. */
interface PlacedJar {
  readonly path: string;
  readonly at: string;
}

const PREFIX = "java-classes-";
const ARCHIVE = "classes.jsa";
const NAMES_JARS = /^(-cp|-classpath|--class-path|-jar)$/;
/** With these options, the JVM would refuse our archive, and then do without its own as well. */
const CHANGES_CLASSES = /^(-Xshare|-XX:Shared|-XX:\+UseZGC|-Xbootclasspath|-javaagent|-p$|--(\w+-)?module|--add-)/;
/** An archive of this many classes has about 150 MB, most of which no start would use. */
const MAX_CLASSES = 20_000;
/**
 * The JVM refuses an archive unless the paths in it lead to the jars of its class path. A path that begins with this many
 * `..` does so both from a copy of the jars on the real machine, and from any working directory of the simulated one.
 */
const DEPTH = 16;

/**
 * Returns undefined unless the first node's class path has only jars. Nodes with another class path get no archive.
 *
 * @param folders all real folders that the program sees
 */
export function addClassArchive(
  language: Language,
  [first]: readonly CommandLine[],
  home: string,
  folders: readonly HostFolder[],
): CachedLanguage | undefined {
  const classPath = first && findClassPath(language.adapt(first));
  const entries = classPath?.split(":").map((entry) => listJars(entry, folders)) ?? [];
  const jars = entries.flat();
  const isPlainJar = ({ path }: PlacedJar): boolean => /\.jar$/i.test(path) && readClassPath(path).length === 0;
  if (jars.length === 0 || entries.some(({ length }) => length === 0) || !jars.every(isPlainJar)) return undefined;
  const path = findArchive(home, jars);
  const at = `${OWN_FOLDER}/${ARCHIVE}`;
  const adapt = (given: CommandLine): CommandLine => {
    const { args, env } = language.adapt(given);
    if (findClassPath({ args, env }) !== classPath) return { args, env };
    // The JVM expands a wildcard in the order of the folder, which need not be that of the archive.
    const expanded = args.map((word) => (word === classPath ? jars.map((jar) => jar.at).join(":") : word));
    return { args: [`-XX:SharedArchiveFile=${at}`, ...expanded], env };
  };
  return path === undefined ? undefined : { language: { ...language, adapt }, file: { path, at } };
}

function findClassPath({ args }: CommandLine): string | undefined {
  const option = args.findIndex((word) => NAMES_JARS.test(word));
  return option < 0 || args.some((word) => CHANGES_CLASSES.test(word)) ? undefined : args[option + 1];
}

/** @param entry as the program sees it */
function listJars(entry: string, folders: readonly HostFolder[]): PlacedJar[] {
  const folder = folders.findLast(({ path, at = path }) => isWithin(entry, at));
  if (folder === undefined) return [];
  const paths = expandEntry(join(folder.path, relative(folder.at ?? folder.path, entry)));
  return paths.map((path) => ({ path, at: basename(entry) === "*" ? join(dirname(entry), basename(path)) : entry }));
}

/** Returns the real path of the archive; undefined if the JDK makes none for these jars. */
function findArchive(home: string, jars: readonly PlacedJar[]): string | undefined {
  const inputs = [{ path: join(home, "lib/modules"), at: home }, ...jars];
  const key = inputs.map(({ path, at }) => [at, hashFile(new RealFile(path, statSync(path)))]);
  const folder = buildOnce(PREFIX + contentHash(Buffer.from(JSON.stringify(key))), (fresh) => dump(home, jars, fresh));
  evictUnused(folder, PREFIX);
  return existsSync(join(folder, ARCHIVE)) ? join(folder, ARCHIVE) : undefined;
}

function dump(home: string, jars: readonly PlacedJar[], folder: string): void {
  const ofJdk = join(home, "lib/classlist");
  const classes = jars.flatMap(({ path }) => listClasses(path));
  if (!isFile(ofJdk) || classes.length > MAX_CLASSES) return;
  const root = join(folder, "root");
  const cwd = join(root, "_/".repeat(DEPTH));
  mkdirSync(cwd, { recursive: true });
  for (const { path, at } of jars) {
    mkdirSync(dirname(join(root, at)), { recursive: true });
    copyFileSync(path, join(root, at));
    // The JVM also compares the dates of the jars.
    utimesSync(join(root, at), MODIFIED / 1e6, MODIFIED / 1e6);
  }
  writeFileSync(join(cwd, "classes"), `${readFileSync(ofJdk, "utf8")}${classes.join("\n")}\n`);
  const classPath = jars.map(({ at }) => "../".repeat(DEPTH) + at.slice(1)).join(":");
  const options = ["-XX:+UseSerialGC", "-XX:SharedClassListFile=classes", `-XX:SharedArchiveFile=${folder}/${ARCHIVE}`];
  const { status } = spawnSync(join(home, "bin/java"), ["-Xshare:dump", ...options, "-cp", classPath], {
    cwd,
    env: {},
    stdio: "ignore",
  });
  rmSync(root, { recursive: true });
  if (status !== 0) rmSync(join(folder, ARCHIVE), { force: true });
}

function listClasses(jar: string): string[] {
  const names: string[] = [];
  const noteName = ({ name }: { readonly name: string }): boolean => {
    names.push(name);
    return false;
  };
  unzipSync(readFileSync(jar), { filter: noteName });
  return names.flatMap((name) => /^(?!META-INF\/)([^\s-]+)\.class$/.exec(name)?.[1] ?? []);
}
