import { drawFaults, MILLISECOND, SECOND, type Duration, type PlannedFault } from "../kit.ts";
import { expectFinding } from "../shared-disk/expectations.ts";
import { busyClients, busyCluster, eagerWriter, slowPrimary } from "./busy-cluster.ts";
import { defineColumn } from "./column.ts";
import { expectationsWith, WITHIN_SEEDS } from "./expectations.ts";
import { chooseOutages, withOutages } from "./replica-outages.ts";

/** About how long the clients work. They must still write when the replica is back. */
const SPAN: Duration = 360 * MILLISECOND;

/**
 * A node uses a manifest that its writer has replaced. On a shared disk, the node's mount caches the old one, which
 * names tables that are gone. In the other designs, a replica that was down gets a copy of all files, and the primary's
 * manifest changes while the copy is on its way.
 */
export const manifestHazard = defineColumn({
  name: "hazard-manifest",
  summary: "a replica works from a manifest that the primary has replaced",
  expectations: expectationsWith(["shared-disk:as-written", expectFinding("table-vanished", "SD-2", WITHIN_SEEDS)]),

  plan(random, seed, traits) {
    const draws = random("faults");
    const away: PlannedFault = {
      at: draws.below(SPAN / 20),
      lasts: draws.between(SPAN / 3, SPAN / 2),
      duringWrite: false,
      on: { role: "replica", choice: draws.choice(), mount: "local" },
      fault: { kind: draws.pick(["kill", "power-loss", "wipe"] as const) },
    };
    const slowCopy: PlannedFault = {
      ...away,
      at: away.at + away.lasts + MILLISECOND,
      lasts: SPAN,
      on: { role: "replica", choice: 0, count: 2 },
      fault: { kind: "slow-link", latency: 2 * MILLISECOND },
    };
    const others = drawFaults(draws, {
      classes: ["clog", "slow-link", "pause"],
      roles: ["replica"],
      span: SPAN,
      longest: SPAN / 4,
    });
    const lengths = chooseOutages(seed, traits);
    // In a run without outages, a longer time would keep the first manifest to the end, and that one names no table.
    const cached = Math.max(random("mount").between(60, 120) * MILLISECOND, ...lengths.map((lasts) => lasts + SECOND));
    const plan = {
      ...busyCluster(
        random,
        [...busyClients(random, SPAN, 4, 16), eagerWriter(random, SPAN, 22)],
        [away, slowCopy, slowPrimary(SPAN), ...others],
      ),
      mount: { attributeCacheMin: cached, attributeCacheMax: cached },
    };
    return withOutages(plan, lengths, { fault: { kind: "kill" }, bytes: 400 });
  },
});
