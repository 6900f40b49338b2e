import { describe, expect, it } from "vitest";
import { printFailure } from "../../../../cli/crash/crash-failure.ts";
import { textTerminal } from "../../../../terminal/terminal.ts";
import { defaultEngineParts } from "../../../../engine/index.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { excludedBugs, plantedBugs } from "../../../../scenarios/bugs/catalogue.ts";
import { hunt } from "../../../../scenarios/bugs/hunt.ts";
import { replayCrash } from "../../../../runs/crash/engine/replay-crash.ts";
import { crashWorkloads } from "../../../../runs/crash/engine/workloads.ts";
import { ErrorExplorer } from "../../../../runs/crash/engine/explore-errors.ts";
import { RotExplorer } from "../../../../runs/crash/engine/explore-rot.ts";
import type { CrashWorkload } from "../../../../runs/crash/engine/workload.ts";
import type { PlantedBug } from "../../../../scenarios/bugs/planted-bug.ts";
import { pattern, saying } from "../../../support/saying.ts";

describe("published bugs of storage engines", () => {
  it("are all planted, or listed as impossible here", () => {
    const ids = [...plantedBugs.keys(), ...excludedBugs.map(({ id }) => id)];
    expect(new Set(ids)).toEqual(new Set(Array.from({ length: 22 }, (_, index) => `ST-${index + 1}`)));
    expect(ids).toHaveLength(22);
  });

  async function expectFound(bug: PlantedBug): Promise<void> {
    const { failure, tried } = await hunt(bug, new NodeDrain());
    expect(failure, `${bug.id} was missed in ${tried} tries`).toBeDefined();
    if (failure === undefined) return;
    const { model, seed, crashes, fault, damage } = failure;
    const workload = crashWorkloads.get(failure.workload) as CrashWorkload;
    const common = { drain: new NodeDrain(), parts: bug.plant.parts, seed };
    if (fault !== undefined) {
      const again = await new ErrorExplorer(workload, { ...common, model, every: 1, bound: 8 }).inject(fault);
      expect(again.failures).not.toEqual([]);
    } else if (damage !== undefined) {
      const again = await new RotExplorer(workload, { ...common, moments: 1, bits: 1 }).tryOne(
        crashes[0]?.call ?? 0,
        damage,
      );
      expect(again.failures[0]?.problem).toEqual(failure.problem);
    } else if (crashes.length > 0) {
      const again = await replayCrash(workload, { ...common, model, crashes });
      expect(again.problem).toEqual(failure.problem);
    }
  }

  const all = [...plantedBugs.values()];
  const slow = new Set(["ST-6", "ST-7", "ST-9", "ST-11", "ST-13", "ST-19", "ST-20", "ST-21"]);
  const title = "$id is found, and its case reproduces it: $title";
  it.each(all.filter(({ id }) => !slow.has(id)))(title, expectFound);
  // The first tier of the gate hunts all planted bugs, whatever they cost.
  it.each(all.filter(({ id }) => slow.has(id)))(title, { tags: ["slow"] }, expectFound);

  const printed = async (id: string): Promise<string> => {
    const { failure } = await hunt(plantedBugs.get(id) as PlantedBug, new NodeDrain());
    const out = textTerminal("en");
    if (failure !== undefined) printFailure(out, failure);
    return out.text.replaceAll(/\s+/g, " ");
  };

  it("names the key, both values and the step of a wrong read", async () => {
    const wrong = saying("crash-problem-value-returned", {
      key: /\S+/,
      found: /".+/,
      origin: /\d+/,
      wanted: "nothing",
      last: /\d+/,
      kind: "delete",
    });
    const step = saying("crash-problem-step", { step: /\d+/, what: /\w+/ });
    expect(await printed("ST-22")).toMatch(pattern`${saying("crash-problem-read")}: ${wrong}; ${step}`);
  });

  it("names what a power loss found unsynced, also one after the recovery", { tags: ["long"] }, async () => {
    expect(await printed("ST-3")).toContain("lost: the name MANIFEST-000002");
    expect(await printed("ST-4")).toMatch(saying("crash-unsynced-later", { changes: /.*CURRENT: 0 of 16 bytes/ }));
  });

  it("does not blame the engine for a lock that stays because the call that releases it has failed", async () => {
    const options = { drain: new NodeDrain(), seed: 1, every: 1, bound: 1 };
    const explorer = new ErrorExplorer(crashWorkloads.get("reopen") as CrashWorkload, options);
    const { errors, failures } = await explorer.inject({ call: 22, text: "unlock /db/LOCK", fault: "EIO:before" });
    expect({ errors, failures }).toEqual({ errors: 1, failures: [] });
  });

  const hunts = new Map(
    [...plantedBugs.values()].flatMap((bug) => bug.hunts).map((each) => [JSON.stringify(each), each]),
  );

  // `faultline crash` explores all workloads to their end.
  const enough = (tried: number): boolean => tried >= 120;

  it.each([...hunts.values()])(
    "finds nothing in the engine without the bug: $kind of $workload",
    { tags: ["long"] },
    async (each) => {
      const healthy = { plant: { parts: defaultEngineParts }, hunts: [each] };
      const { failure, tried } = await hunt(healthy, new NodeDrain(), enough);
      expect(failure).toBeUndefined();
      expect(tried).toBeGreaterThan(50);
    },
  );
});
