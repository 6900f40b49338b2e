/** Shows a Java program the jars and folders of its class path. */

import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { unescape } from "node:querystring";
import { unzipSync } from "fflate/browser";
import { isFile, isFolder, isOfTool, listFiles, listNames } from "../../../files/real-files.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import type { HostFolder } from "../../files/host-folders.ts";
import { isWithin } from "../../files/resolve-path.ts";
import type { CodeLayout } from "./code-layout.ts";

const MANIFEST = "META-INF/MANIFEST.MF";
const CLASS_OR_SETTINGS = /\.(class|properties|xml)$/;

/** Returns the real paths of an entry, which may end in `*`. It has none if only the simulated machine has it. */
export function expandEntry(entry: string): string[] {
  const folder = dirname(entry);
  const jars = (): string[] => listNames(folder).flatMap((name) => (/\.jar$/i.test(name) ? join(folder, name) : []));
  return (basename(entry) === "*" ? jars() : [entry]).filter(existsSync).map((path) => realpathSync(path));
}

/** Shows an entry with all that its manifest names, and returns where the program sees it. @throws MessageError */
export function showEntry(entry: string, layout: CodeLayout): string {
  // What a manifest names by a relative path moves together with the entry. An absolute path must stay as it is.
  const moved = new Set([entry]);
  const fixed = new Set<string>();
  for (const group of [moved, fixed]) {
    for (const jar of group) {
      for (const named of readClassPath(jar)) {
        const path = resolve(dirname(jar), named);
        if (existsSync(path)) (isAbsolute(named) ? fixed : group).add(path);
      }
    }
  }
  let root = isFolder(entry) ? entry : dirname(entry);
  for (const path of moved) while (!isWithin(path, root)) root = dirname(root);
  layout.folders.push(...[...fixed].map(selectCode));
  return [...moved].map((path) => layout.show(root, selectCode(path)))[0] as string;
}

/** With `-cp .`, the classes lie among the project's cases and reports, which must not change a run. */
function selectCode(path: string): HostFolder {
  const isProject = isWithin(process.cwd(), path) || isFile(join(path, "package.json"));
  if (!isProject) return { path };
  const accepts = (name: string, isDirectory: boolean): boolean => {
    if (isWithin(name, "META-INF")) return true;
    if (!isDirectory) return CLASS_OR_SETTINGS.test(name);
    return !isOfTool(basename(name)) && listFiles(join(path, name), ".class").length > 0;
  };
  return { path, accepts };
}

export function readClassPath(path: string): string[] {
  if (!/\.jar$/i.test(path) || !isFile(path)) return [];
  // A line that begins with a space continues the previous one.
  const manifest = readManifest(path).replaceAll(/\r?\n /g, "");
  const urls = /^Class-Path: (.*)/im.exec(manifest)?.[1]?.match(/\S+/g) ?? [];
  return urls.map((url) => unescape(url.replace(/^file:/, "")));
}

function readManifest(path: string): string {
  try {
    const files = unzipSync(readFileSync(path), { filter: ({ name }) => name === MANIFEST });
    return new TextDecoder().decode(files[MANIFEST]);
  } catch (error) {
    throw new MessageError(text("linux-no-jar", { path, reason: (error as Error).message }));
  }
}
