/**
 * Replays a case that Faultline saved for a Go server at commit 26b1bfdd. Its fingerprint changes with the adapter check, the
 * adapter's requests, the calls on files and sockets, and the overlay, and users' saved cases may then lose their findings.
 * The case must still show its finding. A commit that changes its fingerprint says so.
 */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../../package/tools.js";
import { run } from "../../support/run.js";

/** @param {string} project a folder in which the package is installed */
export async function checkReleasedCase(project) {
  const cwd = join(project, "released");
  cpSync(import.meta.dirname, cwd, { recursive: true });
  const faultline = [process.execPath, "../node_modules/faultline/cli/faultline.js"];
  const built = await run([...faultline, "build", "main.go"], cwd);
  check("the server is built", built.status === 0, built.stdout);
  const { status, stdout } = await run([...faultline, "replay", "case.json", "--json"], cwd);
  const { fingerprint } = JSON.parse(readFileSync(join(cwd, "case.json"), "utf8"));
  check("the case shows its finding", status === 1, stdout);
  check(`its fingerprint is still ${fingerprint}`, JSON.parse(stdout).fingerprint === fingerprint, stdout);
}
