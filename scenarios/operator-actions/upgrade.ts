import { defineScenario, hold, machines, MILLISECOND, SECOND, type PlannedFault, type Scenario } from "../kit.ts";
import { READS_ALONE, registerClients, WRITES_ALONE } from "../workloads/register.ts";

/**
 * The action that an operator carries out, the topologies that have it, and what the evaluated document claims about
 * it.
 */
export interface UpgradePath {
  readonly action: string;
  readonly topologies: readonly string[];
  readonly claims: readonly string[];
}

interface UpgradeOptions {
  readonly path: UpgradePath;
  readonly name: string;
  readonly summary: string;
  /** Whether the primary or leader fails for some seconds during the upgrade. */
  readonly injected: boolean;
}

/** An operator changes the design of a cluster under load. */
export function upgradeOf({ name, summary, path, injected }: UpgradeOptions): Scenario {
  return defineScenario({
    name,
    summary,
    claims: path.claims,
    expectations: hold(...path.topologies),

    plan(random) {
      const limits = random("limits");
      // The clients run for much longer than the upgrade takes, so that an outage of writes is fully visible.
      const common = { keys: 64, steps: 150, pause: [0, 200 * MILLISECOND], bytes: [100, 200] } as const;
      const faults = random("faults");
      const at = faults.between(SECOND, 2 * SECOND);
      const upgrade: PlannedFault = {
        at,
        lasts: 0,
        duringWrite: true,
        on: { role: "primary", choice: 0 },
        fault: { kind: "operator", action: path.action },
      };
      const loss: PlannedFault = {
        at: at + faults.below(SECOND),
        lasts: faults.between(SECOND, 3 * SECOND),
        duringWrite: false,
        on: { role: "primary", choice: 0 },
        fault: { kind: faults.pick(["kill", "power-loss"] as const) },
      };
      return {
        // Where the upgrade sends the data to other groups, it does so in several parts.
        cluster: { replicas: 2, engine: {}, ...(injected ? { settings: { partBytes: 1_000 } } : {}) },
        ...machines(limits.pick(["nvme", "ssd"]), limits.pick(["rack", "region"])),
        clients: [
          ...registerClients(random("writers"), {
            ...common,
            name: "writer",
            clients: 6,
            weights: WRITES_ALONE,
            readFrom: "primary",
          }),
          ...registerClients(random("readers"), {
            ...common,
            name: "reader",
            clients: 1,
            weights: READS_ALONE,
            readFrom: "primary",
          }),
          ...registerClients(random("sessions"), {
            ...common,
            name: "session",
            clients: 1,
            weights: { read: 3, write: 1, delete: 0 },
            readFrom: { role: "replica", fresh: "session" },
          }),
        ],
        faults: injected ? [upgrade, loss] : [upgrade],
        // The operator who started the upgrade also completes it.
        ...(injected ? { onCall: { reaction: SECOND } } : {}),
        healing: { after: 60 * SECOND, core: 0, rest: true },
      };
    },
  });
}
