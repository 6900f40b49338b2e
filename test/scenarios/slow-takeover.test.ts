// @module-tag slow
import { expect, test } from "vitest";
import type { Host } from "../../host/host.ts";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { SECOND, type Duration } from "../../host/time.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import type { Program } from "../../programs/program.ts";
import { designOfServer } from "../../programs/server/adapter/server-design.ts";
import { beginProfile } from "../../scenarios/profile/design-profile.ts";
import { tolerates } from "../../topologies/definition/fault-model.ts";
import { ADAPTER, createProgram } from "../programs/server/adapter/fake-server.ts";

/** n0 leads first. Another process takes over once the leader has not renewed its lease in time, and until then none serves. */
function createLeasingProgram(lease: Duration): Program {
  let leader: { host: Host; renewed: number } | undefined;
  let now = 0;
  const plain = createProgram(() => (leader !== undefined && now - leader.renewed > SECOND / 4 ? "503 " : undefined));
  async function keepLease(host: Host, log: (line: string) => void): Promise<never> {
    for (;;) {
      now = host.clock.monotonic();
      const isFree = leader === undefined ? host.name === "n0" : now - leader.renewed > lease;
      if (isFree) log("leads");
      if (isFree || leader?.host === host) leader = { host, renewed: now };
      await host.clock.sleep(SECOND / 10);
    }
  }
  const open: Program["open"] = async (...placement) => {
    const launcher = await plain.open(...placement);
    leader = undefined;
    return {
      ...launcher,
      createProcess(host, listener) {
        const process = launcher.createProcess(host, listener);
        return { ...process, run: (given) => Promise.race([process.run(given), keepLease(host, listener.stderr)]) };
      },
    };
  };
  return { ...plain, open };
}

test.each([
  [3, 30],
  [7, 30],
  [35, 60],
])("the profile measures a lease of %d s, if progress is promised within %d s", async (lease, within) => {
  const design = designOfServer(createLeasingProgram(lease * SECOND), {
    ...ADAPTER,
    nodes: 3,
    faultModel: tolerates("kill"),
    promises: [{ property: "progress", within: within * SECOND }],
    leads: (line) => line === "leads",
  });
  const { takeover = 0, movesPrimary } = await beginProfile(checkedTopology("fake", design), {
    drain: new NodeDrain(),
  });
  expect([movesPrimary, Math.round(takeover / SECOND)]).toEqual([true, lease]);
});
