import { MILLISECOND, SECOND } from "../../host/time.ts";
import { FOR_GOOD } from "../../runs/faults/fault.ts";
import type { Scenario } from "../../runs/scenario.ts";
import { hold } from "../expectations.ts";
import { machines } from "../machines.ts";
import { reader, registerClients } from "../workloads/register.ts";
import { ALONE, COMMON, divergedPrimary, PRIMARY } from "./diverged-primary.ts";
import { CAREFUL } from "./expectations.ts";

/**
 * An old primary has written much that no replica has. It returns just as its successor is lost, which has written only little. Now
 * its log is the longest, but only the short one of the other replica has what clients were told since.
 */
export const longerLog: Scenario = {
  name: "longer-log",
  summary: "an old primary returns with a long log that nobody has, just as its successor is lost",
  claims: [],
  expectations: new Map(hold(...CAREFUL)),

  plan(random) {
    const moments = random("moments");
    const cut = moments.between(50, 80) * MILLISECOND;
    const lost = cut + moments.between(600, 900) * MILLISECOND;
    const old = divergedPrimary(random("early"), cut, lost - cut - ALONE + moments.between(0, 50) * MILLISECOND);
    // Even the shortest log keeps what the old primary has not shown to anybody yet.
    const log = random("log").chance(1, 2) ? { keptBytes: 512, mostKeptBytes: 2_048, segmentBytes: 256 } : {};
    const limits = random("limits");
    // What is undone at a time is little, or too much to be undone at all.
    const rewind = limits.chance(1, 2) ? { frameBytes: 64, rewoundKeys: limits.pick([1, 10_000]) } : {};
    const settings = { ...log, ...rewind };
    return {
      cluster: { replicas: 2, engine: {}, settings },
      ...machines("nvme"),
      clients: [
        ...old.clients,
        ...registerClients(random("late"), {
          ...COMMON,
          name: "late",
          clients: 3,
          steps: 6,
          pause: [100 * MILLISECOND, 300 * MILLISECOND],
          weights: { read: 1, write: 2, delete: 0 },
        }).map((client) => ({ ...client, patience: 200 * MILLISECOND })),
        // A mode that waits for all replicas serves nobody between the cut and the healing.
        reader("reader", random("reader"), {
          keys: COMMON.keys,
          readFrom: COMMON.readFrom,
          steps: 4,
          pause: [0, 10 * MILLISECOND],
        }),
      ],
      faults: [
        ...old.faults,
        { ...PRIMARY, at: lost, lasts: FOR_GOOD, fault: { kind: moments.pick(["kill", "power-loss"] as const) } },
      ],
      onCall: { reaction: 20 * MILLISECOND },
      healing: { after: 30 * SECOND, core: 0, rest: true },
      limit: 300 * SECOND,
    };
  },
};
