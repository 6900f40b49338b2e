import { expect, test } from "vitest";
import type { Host } from "../../../host/host.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { faultFreeRequests } from "../../../scenarios/client-traffic/fault-free-requests.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";

const drawn = drawPlan(faultFreeRequests, walStreamSemi.id, 1);
const [client] = drawn.clients;
const resting: Plan = {
  ...drawn,
  clients: [{ ...client, steps: client.steps.slice(0, 3) }],
  healing: { after: 5_000 * MILLISECOND, core: 0, rest: true },
};

async function complaints(topology: Topology, plan = resting): Promise<string[]> {
  const { findings } = await runPlanOn(topology, plan, { drain: new NodeDrain() });
  return findings.map(({ message }) => message.id);
}

/** The same design with a node that also does something every 50 ms, for ever. */
function busyWith(work: (host: Host) => Promise<void> | void): Topology {
  return {
    ...walStreamSemi,
    startNode(host, config) {
      host.spawn("busy", async () => {
        for (;;) {
          await host.clock.sleep(50 * MILLISECOND);
          if (host.name === "node-2") await work(host);
        }
      });
      return walStreamSemi.startNode(host, config);
    },
  };
}

const chatty = busyWith((host) => {
  const socket = host.net.bind(0);
  socket.send({ host: "node-1", port: 9 }, Uint8Array.of(1));
  socket.close();
});

test("a cluster that nobody uses sends only heartbeats", { tags: ["slow"] }, async () => {
  expect(await complaints(walStreamSemi)).toEqual([]);
  expect(await complaints(chatty)).toEqual(["leftover-traffic"]);
  expect(await complaints({ ...chatty, idlePackets: () => undefined })).toEqual([]);
});

test("a cluster that nobody uses leaves its disks alone", { tags: ["slow"] }, async () => {
  expect(await complaints(busyWith((host) => host.fs("local").syncDirectory("/")))).toEqual(["leftover-writes"]);
});

test("a cluster may work as long as clients use it", { tags: ["slow"] }, async () => {
  const write = (value: string) => ({
    wait: 300 * MILLISECOND,
    operation: { op: "write", key: "k00", value, bytes: 0 },
  });
  const steps = Array.from({ length: 150 }, (_, step) => write(`late-${step}`));
  expect(await complaints(walStreamSemi, { ...resting, clients: [{ ...client, steps }] })).toEqual([]);
});
