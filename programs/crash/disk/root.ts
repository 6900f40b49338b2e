/** Chooses the paths of the simulated disk. Its root cannot exist on the real disk, so a call that bypasses the simulation fails. */
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";

/** What statfs(2) calls SYSFS_MAGIC. */
const SYSFS = 0x6265_6572;

/**
 * Returns a real folder in which not even root can create anything. Linux's /sys and the root of macOS are such
 * folders. /dev/null is the last choice, because libraries that inspect each part of a path notice that it is no
 * folder.
 */
function sealedFolder(): string {
  if (process.platform === "darwin") return "";
  try {
    if (statfsSync("/sys").type === SYSFS) return "/sys";
  } catch {
    // Some sandboxes have no /sys.
  }
  return "/dev/null";
}

/** Paths below this folder are simulated. It cannot exist on the real disk, so what bypasses the simulation fails. */
export const ROOT = `${sealedFolder()}/faultline-crash-test`;

/** The folder that workloads and checks get. */
export const FOLDER = `${ROOT}/folder`;

/** New files in this folder are simulated too, as a file system of their own that a power loss empties. */
export const TEMPORARY = resolve(tmpdir());
