import { delimiter } from "node:path";
import { fromCondaForge } from "./conda-forge.js";

const FASTEST = "24.16.0";

/** The newest of each supported version that conda-forge has. The oldest, Node 20, usually runs this. */
const VERSIONS = ["22.22.3", FASTEST, "26.10.0"];

/**
 * Finds other versions of Node than the one that runs this.
 *
 * @returns {string[]} the programs that the variable NODES names, separated like those of PATH; without it, one of each version,
 *   which stays installed for the next time
 */
export function otherNodes() {
  const { NODES } = process.env;
  if (NODES !== undefined) return NODES.split(delimiter);
  return VERSIONS.map(install);
}

/** Returns the version of Node that runs seeds fastest: Node 24, or the last one that NODES names. */
export function fastestNode() {
  return process.env["NODES"]?.split(delimiter).at(-1) ?? install(FASTEST);
}

/** @param {string} version */
function install(version) {
  return fromCondaForge([`nodejs=${version}`], "node", ", or name other versions of Node in the variable NODES");
}
