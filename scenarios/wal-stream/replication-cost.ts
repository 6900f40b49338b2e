import { defineScenario, hold, machines, MILLISECOND, SECOND, type Scenario } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";
import type { NetworkProfileName } from "../../sim/network/profile.ts";
import type { DiskProfileName } from "../../runs/plans/hardware.ts";
import { CAREFUL } from "./expectations.ts";

/** The network and the disks of the machines. */
interface Profile {
  readonly network: NetworkProfileName;
  readonly disk: DiskProfileName;
}

/** The networks and disks on which the cost of an acknowledgement is measured, from fastest to slowest. */
export const COST_PROFILES = [
  { network: "rack", disk: "nvme" },
  { network: "rack", disk: "ssd" },
  { network: "region", disk: "ssd" },
  { network: "cross-region", disk: "ssd" },
] as const satisfies readonly Profile[];

export function replicationCostOn({ network, disk }: Profile): string {
  return `replication-cost-${network}-${disk}`;
}

/**
 * Measures the cost of a write. Nothing fails, nothing compacts, and there are too few clients for queues to form. The
 * additional latency and traffic compared with a single node are the cost of replication.
 */
export const replicationCost: readonly Scenario[] = COST_PROFILES.map((profile) =>
  defineScenario({
    name: replicationCostOn(profile),
    summary: `writes and reads at low load, nothing fails; network ${profile.network}, disks ${profile.disk}`,
    claims: ["WS-1", "WS-9"],
    expectations: hold("single", ...CAREFUL, "raft:read-index"),

    plan(random) {
      const limits = random("limits");
      const common = {
        keys: 32,
        pause: [0, 4 * MILLISECOND],
        bytes: [100, limits.pick([200, 1000])],
      } as const;
      return {
        cluster: { replicas: 2, engine: {} },
        ...machines(profile.disk, profile.network),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 3,
            steps: 25,
            weights: WRITES_ALONE,
            readFrom: "primary",
          }),
          ...(["primary", "replica"] as const).flatMap((role) =>
            registerClients(random(`${role}-readers`), {
              ...common,
              name: `${role}-reader`,
              clients: 1,
              steps: 15,
              weights: READS_ALONE,
              readFrom: role,
            }),
          ),
        ],
        limit: 100 * SECOND,
      };
    },
  }),
);
