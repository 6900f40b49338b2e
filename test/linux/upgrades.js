/** Upgrades Debian's Redis 7.0 to builds with known incompatibilities. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { fromCondaForge } from "../../tooling/programs/conda-forge.js";
import { check } from "../package/tools.js";
import { saying } from "../support/bundled-saying.js";

const OLD = "/usr/bin/redis-server";
const DESIGN = "./redis-builds/design.mjs";
const SCENARIO = "./redis-builds/restart-replica.mjs";

/** @param {import("./project.js").Project} project */
export function checkRedisUpgrades(project) {
  cpSync(join(import.meta.dirname, "redis-builds"), join(project.folder, "redis-builds"), { recursive: true });
  checkRollback(project);
  checkMixedCluster(project);
}

/**
 * Valkey rewrites its log in a format that Redis 7.0 does not know.
 *
 * @param {import("./project.js").Project} project
 */
function checkRollback(project) {
  const env = { OLD, NEW: fromCondaForge(["valkey-server=9.0.3"], "valkey-server"), MODE: "rollback" };
  const run = (/** @type {string} */ seeds, NEW = env.NEW) =>
    project.faultline(["run", "rolling-upgrade", "--design", DESIGN, "--seeds", seeds], { env: { ...env, NEW } });
  const { status, text } = run("5");
  check("Redis cannot start after a rollback from Valkey", status === 1 && text.includes("Bad file format"), text);
  const same = run("2", OLD);
  const rollbacks = saying("count-rollback-one");
  const upgrades = saying("count-upgrade", { count: 2 });
  const isCounted = saying("upgrades-with-rollbacks", { upgrades, rollbacks, before: rollbacks }).test(same.text);
  check("a rollback between equal builds passes, and is counted", same.status === 0 && isCounted, same.text);
}

/**
 * A replica with Redis 7.2.3 saves a description of its older primary that it refuses at its next start. Later releases
 * of 7.2 accept it.
 *
 * @param {import("./project.js").Project} project
 */
function checkMixedCluster(project) {
  const NEW = fromCondaForge(["redis-server=7.2.3"], "redis-server");
  const showsBug = (/** @type {string} */ MODE, /** @type {string[]} */ words, /** @type {string} */ what) => {
    const { status, text } = project.faultline([...words, "--seed", "1"], { env: { OLD, NEW, MODE } });
    check(what, status === 1 && text.includes("corrupted cluster config file"), text);
  };
  showsBug("mixed", ["replay", SCENARIO, "--design", DESIGN], "a new replica of an old primary cannot restart");
  const limits = ["--runs", "9", "--time", "1h", "--tries", "0", "--cases", "upgrade-cases"];
  showsBug("cluster", ["hunt", DESIGN, ...limits], "a hunt finds that during an upgrade");
}
