import { MILLISECOND, registerClients } from "../kit.ts";
import type { ClientPlan, Duration, PlannedFault, RandomStream } from "../kit.ts";

/** How long the primary writes to its log while it is cut off. */
export const ALONE: Duration = 80 * MILLISECOND;

/** What all clients of these scenarios have in common. */
export const COMMON = { keys: 64, bytes: [20, 100], readFrom: "primary" } as const;

/** Hits the node that is the primary at that time. */
export const PRIMARY = { duringWrite: false, on: { role: "primary", choice: 0 } } as const;

/**
 * Gives a primary a long log that no other node has: it is cut off while clients write, killed before anybody can copy
 * its log, and returns later.
 *
 * @param random draws the clients
 * @param cut when it is cut off
 * @param absent how long it is down
 * @param name the prefix of the clients' names
 */
export function divergedPrimary(
  random: RandomStream,
  cut: Duration,
  absent: Duration,
  name = "early",
): { readonly clients: readonly ClientPlan[]; readonly faults: readonly PlannedFault[] } {
  return {
    // A client blocks on its write, so many clients with one write each are needed to fill the log of the isolated
    // primary.
    clients: registerClients(random, {
      ...COMMON,
      name,
      clients: 32,
      steps: 1,
      pause: [0, 150 * MILLISECOND],
      weights: { read: 0, write: 1, delete: 0 },
    }),
    faults: [
      { ...PRIMARY, at: cut, lasts: ALONE + 20 * MILLISECOND, fault: { kind: "partition", shape: "from-nodes" } },
      { ...PRIMARY, at: cut + ALONE, lasts: absent, fault: { kind: "kill" } },
    ],
  };
}
