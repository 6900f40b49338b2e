// @module-tag long
import { describe, expect, test } from "vitest";
import { latencyBySite, measuredSiteLosses } from "../../evaluation/figures/by-site.ts";
import { sitesOf } from "../../evaluation/sites/sites.ts";
import { MINUTE } from "../../host/time.ts";
import { DEPLOYMENTS } from "./support/advised.ts";
import { deploymentOf, estimate, listDisagreements, simulate } from "./support/simulated-sites.ts";

describe.each(DEPLOYMENTS)("formula and simulation agree: %s", (file) => {
  const deployment = deploymentOf(file);
  const { topology, system, reader } = deployment;

  test("on the latency of each site's clients under load", async () => {
    const measurements = await simulate(deployment, reader === "replica" ? "replicaLoad" : "load");
    const latencies = latencyBySite(topology, measurements, reader) ?? [];
    expect(latencies).toHaveLength(sitesOf(system).filter(({ clients }) => clients > 0).length);
    const ofWrites = latencies.map(({ site, writeP50 }) => [site, writeP50] as const);
    const ofReads = system.load.reads === 0 ? [] : latencies.map(({ site, readP50 }) => [site, readP50] as const);
    expect([
      ...listDisagreements(estimate(deployment), "write", ofWrites),
      ...listDisagreements(estimate(deployment), "read", ofReads),
    ]).toEqual([]);
    for (const { writeP50, writeP99 } of latencies) expect(writeP99).toBeGreaterThan(Number(writeP50));
  });

  test("on what the loss of each site costs", async () => {
    const losses = measuredSiteLosses(topology, await simulate(deployment, "siteLoss")) ?? [];
    expect(losses).toHaveLength(3 * sitesOf(system).length);
    for (const { sites, way, down, assumes, lost, writeAfter } of losses) {
      const expected = estimate(deployment, sites);
      const name = `${sites.join()}: ${way}`;
      expect(assumes === undefined && down < MINUTE, name).toBe(expected.hasQuorum);
      if (expected.losesLeader) expect(down, name).toBeGreaterThan(0);
      if (expected.keepsWrites) expect(lost, name).toBe(0);
      else if (way === "destroyed") expect(lost, name).not.toBe(0);
      expect(writeAfter.size, name).toBe(assumes === "repair" ? 0 : sitesOf(system).length);
      expect.soft(listDisagreements(expected, "write", writeAfter), name).toEqual([]);
    }
  });
});
