import { SECOND } from "../../host/time.ts";
import type { MountPlan } from "../../runs/cluster.ts";
import type { Plan } from "../../runs/plans/plan.ts";

/** How long Linux caches file attributes on network mounts by default (acregmin and acregmax, nfs(5)). */
export const LINUX_MOUNT: MountPlan = { attributeCacheMin: 3 * SECOND, attributeCacheMax: 60 * SECOND };

/** Describes machines whose mounts cache no attributes, so that results depend only on the disks and the network. */
export function machines(
  local: Plan["disks"]["local"],
  network: Plan["network"] = "rack",
): Pick<Plan, "disks" | "network" | "mount"> {
  return { disks: { local, shared: "network" }, network, mount: { attributeCacheMin: 0, attributeCacheMax: 0 } };
}
