import { completeTopology, openLog, SECOND } from "../../../topologies/index.ts";
import type { DurableLog, Host, ReportState, StepInvariant, Topology } from "../../../topologies/index.ts";
import { clientDoing, planOf, read } from "../../runs/support/scripted.ts";

export type NodeScript = (report: ReportState, log: DurableLog, host: Host) => unknown;

/** Returns a design whose nodes each run their script at every start, node-2 a second later than node-1. */
export function reportingDesign(invariants: readonly StepInvariant[], ...scripts: readonly NodeScript[]): Topology {
  return completeTopology({
    invariants,
    promises: ["values-written"],
    async serve(host, _config, report) {
      const log = await openLog(host);
      const place = Number(host.name.at(-1)) - 1;
      host.spawn("script", async () => {
        await host.clock.sleep(place * SECOND);
        await scripts[place]?.(report, log, host);
      });
      return async () => ({ ok: true });
    },
  });
}

const client = clientDoing("client", [read("a")], { wait: 5 * SECOND });
const cluster = { replicas: 1, engine: {} };

export const FAULT_FREE = planOf([client], { cluster });

/** Both nodes restart after their scripts have run. */
export const WITH_RESTART = planOf([client], {
  cluster,
  faults: [
    {
      at: 2 * SECOND,
      lasts: SECOND,
      duringWrite: false,
      on: { role: "node", choice: 0, count: 2 },
      fault: { kind: "power-loss" },
    },
  ],
});
