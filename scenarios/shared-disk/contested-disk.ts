import { MILLISECOND, SECOND } from "../../host/time.ts";
import type { PlannedFault } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { counterClients } from "../workloads/counter.ts";
import { registerClients } from "../workloads/register.ts";

const PROMOTIONS = 8;
/** The time between two promotions: long enough for one on a slow disk. */
const INTERVAL = 500 * MILLISECOND;

/**
 * A replica is promoted while clients write to the primary, again and again. The disk is slow, so writes, checks of the primary's epoch
 * and refreshes of replicas are in progress whenever an epoch ends. At the end, nothing may remain of the earlier epochs.
 */
export const contestedDisk: Scenario = {
  name: "contested-disk",
  summary: "replicas are promoted again and again while clients write, and the disk is slow",
  claims: [],
  expectations: new Map(hold("shared-disk:careful")),

  plan(random) {
    const moments = random("moments");
    const span = PROMOTIONS * INTERVAL;
    const registers = { steps: 40, pause: [0, Math.floor(span / 30)], keys: 6, bytes: [20, 200] } as const;
    const promotions = Array.from({ length: PROMOTIONS }, (_, round): PlannedFault => ({
      at: round * INTERVAL + moments.below(INTERVAL),
      lasts: 0,
      duringWrite: true,
      on: { role: "replica", choice: moments.below(60) },
      fault: { kind: "operator", action: "promote" },
    }));
    const slow = { at: 0, lasts: span, duringWrite: false } as const;
    return {
      cluster: {
        replicas: 2,
        engine: { writeBufferBytes: 1_024, tableBytes: 1_024, level0CompactionTrigger: 2 },
        settings: { lease: 400 * MILLISECOND },
      },
      ...machines("nvme"),
      clients: [
        ...registerClients(random("writers"), {
          ...registers,
          name: "writer",
          clients: 3,
          weights: { read: 1, write: 6, delete: 1 },
          readFrom: "primary",
        }),
        ...counterClients(random("counters"), {
          name: "counter",
          clients: 4,
          // An increment is in progress nearly all the time.
          steps: 80,
          pause: [0, 40 * MILLISECOND],
          keys: 2,
          delta: [1, 5],
          readOneIn: 5,
          readFrom: "primary",
        }),
        ...registerClients(random("readers"), {
          ...registers,
          name: "reader",
          clients: 2,
          weights: { read: 1, write: 0, delete: 0 },
          readFrom: { role: "replica", fresh: moments.pick([100, 400]) * MILLISECOND },
        }),
      ],
      faults: [
        { ...slow, on: { role: "disk", choice: 0 }, fault: { kind: "disk-slow", factor: moments.pick([1, 3]) } },
        {
          ...slow,
          on: { role: "replica", choice: moments.below(60) },
          fault: { kind: "slow-link", latency: moments.pick([5, 15, 50]) * MILLISECOND },
        },
        ...promotions.sort((a, b) => a.at - b.at),
      ],
      onCall: { reaction: 500 * MILLISECOND },
      healing: { after: span + 10 * SECOND, core: moments.below(60), rest: true },
      limit: 300 * SECOND,
    };
  },
};
