import { readPage } from "../../tooling/manual/pages.js";

/**
 * Returns the names that the API reference gives as the exports of a module: described, listed or shared.
 *
 * @param {string} module
 * @returns {string[]}
 */
export function documentedExportsOf(module) {
  const name = /(?<=^### )\w+|(?<=^- `)\w+|(?<=^This module also exports .*\[`)\w+/gm;
  return readPage(`docs/api-${module}.md`).match(name) ?? [];
}
