import { expect, test } from "vitest";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { PLAN_SCHEMA } from "../../runs/plans/plan.ts";
import { runPlan } from "../../scenarios/definition/run-plan.ts";

/** Lets the primary lose power under a light load, with an operator on call. Returns the verdict and the last write. */
async function failOver(topology: string, roundTrip: Duration, duration: Duration): Promise<unknown> {
  const network = { like: "cross-region", latency: roundTrip / 2, jitter: MILLISECOND } as const;
  const { verdict, operations } = await runPlan(
    {
      schema: PLAN_SCHEMA,
      scenario: "distant-machines",
      topology,
      seed: 1,
      cluster: { replicas: 2, engine: {}, settings: { roundTrip } },
      disks: { local: "nvme", shared: "network-fast" },
      mount: { attributeCacheMin: 0, attributeCacheMax: 0 },
      network,
      clients: [],
      load: { rate: 1, keys: 10, reads: 0, duration, retry: 8 * SECOND, network },
      faults: [
        {
          at: 3 * SECOND,
          lasts: 2 * duration,
          duringWrite: false,
          on: { role: "primary", choice: 0 },
          fault: { kind: "power-loss" },
        },
      ],
      onCall: { reaction: SECOND },
      healing: { after: duration + 3 * SECOND, core: 0 },
      limit: 900 * SECOND,
    },
    { drain: new NodeDrain() },
  );
  return { verdict, lastWrite: operations.filter(({ by }) => by === "client").at(-1)?.outcome };
}

test.each([
  ["wal-stream:semi", 300, 20],
  ["raft:read-index", 300, 20],
  ["shared-disk:careful", 150, 70],
])(
  "%s fails over between machines %i ms apart if setting roundTrip says so",
  { tags: ["slow"] },
  async (topology, apart, seconds) => {
    expect(await failOver(topology, apart * MILLISECOND, seconds * SECOND)).toEqual({
      verdict: "holds",
      lastWrite: "ok",
    });
  },
);
