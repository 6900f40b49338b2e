import { isAbsolute, sep } from "node:path";
import { fileURLToPath } from "node:url";

/** The folders whose code meets that of users, if Faultline runs from its sources and not from its bundles. */
const SOURCES = [
  "host",
  "engine",
  "sim",
  "topologies",
  "checkers",
  "runs",
  "scenarios",
  "explain",
  "programs",
  "library",
  "dist",
];

const OWN = [".", "../lib/", ...(import.meta.url.endsWith(".ts") ? SOURCES : []).map((folder) => `../${folder}/`)].map(
  (folder) => fileURLToPath(new URL(folder, import.meta.url)),
);

/** Converts the name of a script, which is a URL for an ES module, to a path. */
export function pathOfScript(name: string): string {
  return name.startsWith("file:") ? fileURLToPath(name) : name;
}

/** Returns whose code a script is. Code that has no file counts as Node's. */
export function ownerOfCode(script: string): "user" | "package" | "faultline" | "node" {
  const path = pathOfScript(script);
  if (!isAbsolute(path)) return "node";
  if (OWN.some((folder) => path.startsWith(folder))) return "faultline";
  return path.includes(`${sep}node_modules${sep}`) ? "package" : "user";
}
