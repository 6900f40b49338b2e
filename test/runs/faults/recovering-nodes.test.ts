import { expect, test } from "vitest";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { completeTopology, SECOND } from "../../../topologies/index.ts";
import { answered, clientDoing, planOf, read, runOn } from "../support/scripted.ts";

test.each([
  ["kill", "kill", false, ["fired", "fired", "fired"]],
  ["kill", "power-loss", true, ["fired", "withheld", "fired"]],
  ["wipe", "wipe", false, ["fired", "withheld", "withheld"]],
  ["wipe", "wipe", true, ["fired", "withheld", "fired"]],
] as const)(
  "a %s, then a %s during and after the recovery, if reportsRecovery is %s",
  async (first, next, reportsRecovery, fates) => {
    const topology = completeTopology({
      reportsRecovery,
      faultModel: { within: new Map([first, next].map((kind) => [kind, "minority"])) },
      async serve(host, _, report) {
        host.clock.timer(2 * SECOND, () => report({ recovered: true }));
        return async () => answered();
      },
    });
    const faults = [first, next, next].map((kind, choice): PlannedFault => {
      return {
        at: 2 * choice * SECOND,
        lasts: SECOND,
        duringWrite: false,
        on: { role: "node", choice },
        fault: { kind },
      };
    });
    const client = clientDoing("client", [read("a")], { wait: 6 * SECOND });
    const run = await runOn(topology, planOf([client], { cluster: { replicas: 2, engine: {} }, faults }));
    expect(run.faults.map(({ fate }) => fate)).toEqual(fates);
  },
);
