/** Completes the lists of licenses that the bundler writes, as Markdown with a section for each package. */
import { readFileSync } from "node:fs";

/**
 * Joins lists into one that has each package once, and each text once. The packages of d3 and of memfs repeat theirs.
 *
 * @param {readonly string[]} lists
 */
export function joinLicenses(lists) {
  /** @type {Map<string, string>} */
  const owners = new Map();
  const sections = lists.flatMap((list) => list.split(/^## /m).slice(1)).map((section) => section.trim());
  const joined = [...new Set(sections)].map((section) => {
    const [heading = "", ...lines] = section.split("\n");
    const text = heading.startsWith("seedrandom ") ? readLicenseOfSeedrandom() : lines.join("\n").trim();
    const owner = owners.get(text);
    if (owner !== undefined) return `## ${heading}\n\nThe same copyright notice and license as ${owner}, above.\n`;
    if (text !== "") owners.set(text, heading);
    return `## ${heading}\n\n${text}\n`;
  });
  return `# Licenses of the bundled packages\n\n${joined.join("\n")}`;
}

/** The bundler looks for a license file, but this package has its license at the end of its README. */
function readLicenseOfSeedrandom() {
  const readme = readFileSync(new URL("README.md", import.meta.resolve("seedrandom")), "utf8");
  const [, license] = readme.split(/^LICENSE \(MIT\)\s+-+/m);
  if (license === undefined) throw new Error("the README of seedrandom no longer has its license");
  return license.trim();
}
