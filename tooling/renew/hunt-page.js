/** Runs the hunt whose page the guide to hunting and the home page of the site show. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { faultline, RenewError, ROOT } from "./step.js";

const TEMPLATE = "cli/project/templates/node-server";

/** These options limit the search and the shrinking by counts, so the result does not depend on the machine's speed. */
const HUNT = "hunt ./design.mjs --seed 1 --runs 50 --tries 500 --workers 1";

/**
 * Removes the line that syncs the log from a copy of the template, as the guide to servers does, and hunts that server.
 *
 * @returns {string} the address of the hunt's page, which exists until this process ends
 */
export function writeHuntPage() {
  const project = mkdtempSync(join(tmpdir(), "faultline-hunt-"));
  process.once("exit", () => rmSync(project, { recursive: true }));
  cpSync(join(ROOT, TEMPLATE), project, { recursive: true });
  const store = join(project, "store.mjs");
  writeFileSync(store, readFileSync(store, "utf8").replace(/.*BREAK ME.*\r?\n/, ""));

  const { status, stdout } = faultline(HUNT.split(" "), { cwd: project });
  if (status !== 1)
    throw new RenewError(`faultline ${HUNT} must find the bug in ${TEMPLATE}, but exited with ${status}:\n${stdout}`);
  const page = join(project, "out/hunt.html");
  if (!existsSync(page)) throw new RenewError("the hunt wrote no page; unset FAULTLINE_HUNT_PAGE if it is set");
  return pathToFileURL(page).href;
}
