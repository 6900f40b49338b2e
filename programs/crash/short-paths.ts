import { relative } from "node:path";
import { FOLDER } from "./disk/root.ts";

/** Names a real file by its package, or relative to the project. */
export function shortenSourcePath(file: string): string {
  return file.includes("/node_modules/") ? file.replace(/^.*\/node_modules\//, "") : relative(process.cwd(), file);
}

/** Names the simulated files in a text as the list of calls does: relative to the test's folder. */
export function shortenSimulatedPaths(text: string): string {
  return text.replaceAll(`${FOLDER}/`, "");
}
