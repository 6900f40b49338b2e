/** Runs a store that has its data, or only its log, in a root folder, where no fault hits. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";

const IN_ROOT = "/opt/store/data /data/log";
const ON_DISK = "/data/data /opt/store/log";

/** The arguments of the store, the exit code, and the limits of the result. */
const STORES = /** @type {const} */ ([
  [IN_ROOT, 2, "data-outside /opt/store"],
  [`${IN_ROOT} quote`, 2, "data-outside /opt/store"],
  [`${IN_ROOT} sync-log`, 2, "data-outside /opt/store"],
  [`${IN_ROOT} sync-log map`, 2, "data-outside /opt/store"],
  [`${IN_ROOT} encrypt`, 2, "data-outside /opt/store"],
  [`${IN_ROOT} encrypt sync-log`, 0, "growth-outside /opt/store"],
  ["/tmp/data /data/log sync-data", 2, "data-outside /tmp"],
  [`${ON_DISK} sync-data quote`, 0, ""],
  [`${ON_DISK} sync-data quote encrypt sync-log`, 0, ""],
  [`${ON_DISK} quote sync-log`, 1, ""],
]);

/** @param {import("./project.js").Project} project */
export function checkDataOutside(project) {
  const rootFolder = join(project.folder, "two-files-root");
  for (const folder of ["bin", "opt/store"]) mkdirSync(join(rootFolder, folder), { recursive: true });
  project.compile("two-files-root/bin/store", "cc -static programs/two-files.c");
  for (const [args, exitCode, expected] of STORES) {
    const design = project.design("/bin/store", { rootFolder, args: args.split(" ") }, "two-files");
    const words = ["run", "hazard-crash", "--design", design, "--seeds", "2", "--workers", "1", "--reporter", "json"];
    const { status, stdout, text } = project.faultline(words);
    const { limits = [] } = /** @type {{ limits?: { kind: string, names: string[] }[] }} */ (JSON.parse(stdout));
    const named = limits.map(({ kind, names }) => `${kind} ${names.join()}`).join();
    check(
      `a store with "${args}" exits with ${exitCode}, and has the limits "${expected}"`,
      status === exitCode && named === expected,
      `${status}, "${named}": ${text.slice(-500)}`,
    );
  }
}
