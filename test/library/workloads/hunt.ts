import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { runOnThisThread } from "../../../hunt/plan-runner.ts";
import { huntDesign } from "../../../hunt/hunt-design.ts";
import { checkedTopology } from "../../../loading/load-topology.ts";
import type { Design } from "../../../topologies/definition/design.ts";

/** Hunts as `faultline hunt --seed 1 --runs 20` does. Returns the name of its finding, or else its verdict. */
export async function hunt(given: Design): Promise<string> {
  const cases = mkdtempSync(join(tmpdir(), "faultline-workloads-"));
  onTestFinished(() => rmSync(cases, { recursive: true, force: true }));
  const design = checkedTopology("store", given);
  const { verdict, findings } = await huntDesign({
    design,
    word: "store",
    seed: 1,
    cases,
    workers: 1,
    search: { runs: 20, seconds: Infinity },
    shrinking: { runs: 0, seconds: Infinity },
    run: runOnThisThread(design),
  });
  const identity = findings[0]?.identity;
  return identity?.detail ?? identity?.kind ?? verdict;
}
