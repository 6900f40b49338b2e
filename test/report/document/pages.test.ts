import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { GENERATED_PAGES } from "../../../report/document/pages.ts";
import { shippedFigure } from "../../../report/document/shipped-figures.ts";
import { isMessageId } from "../../../messages/english.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";
import { plantedBugs, plantedDesignBugs } from "../../../scenarios/bugs/catalogue.ts";
import { MECHANISMS } from "../../../scenarios/bugs/mechanisms.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import type { SystemName } from "../../../scenarios/claims/compared.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { runPlan } from "../../../scenarios/definition/run-plan.ts";

const read = (path: string): string =>
  readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8").replaceAll("\r\n", "\n");
const commandsOf = (name: string): string[] => read(`docs/${name}.md`).match(/npx faultline [^`;\n]+/g) ?? [];

async function findingsOf(scenario: string, topology: string, seed: number): Promise<string[]> {
  const plan = drawPlan(scenarios.get(scenario) as Scenario, topology, seed);
  return (await runPlan(plan, { drain: new NodeDrain() })).findings.map(({ kind }) => kind);
}

test.each(GENERATED_PAGES)("$path is what `faultline claims --pages` writes", { tags: ["slow"] }, ({ path, write }) => {
  expect(read(path)).toBe(write(() => read(path)));
});

test("the conclusions have the same commands in both languages, and link to existing claims", () => {
  expect(commandsOf("conclusions.zh-CN")).toEqual(commandsOf("conclusions"));
  const links = [...read("docs/conclusions.md").matchAll(/\[([\w-]+)\]\(claim-list\.md#([\w-]+)\)/g)];
  expect(links.length).toBeGreaterThan(0);
  for (const [, id = "", anchor] of links) expect([ledger.has(id), anchor], id).toEqual([true, id.toLowerCase()]);
});

describe("the conclusions", () => {
  const replays = commandsOf("conclusions").filter((command) => command.includes(" replay "));

  test("are five, each with a command", () => {
    expect(read("docs/conclusions.md").match(/^### \d\./gm)).toHaveLength(5);
    expect(replays).toHaveLength(5);
  });

  test("answer the document's question as the shipped measurements do", () => {
    const figure = (system: SystemName, design: string, name: string): number =>
      shippedFigure(system, design, name, "en")?.value ?? NaN;
    for (const system of ["three-zones", "three-regions"] as const) {
      const [unsafe, safe] = ["wal-stream:async", "wal-stream:semi"].map(
        (design) => figure(system, design, "write") / figure(system, "raft:read-index", "write"),
      );
      // Only asynchronous writes are clearly faster than Raft's.
      expect(unsafe).toBeLessThan(0.8);
      expect(safe).toBeGreaterThan(0.8);
      // A comparison calls a design better only from a factor of 1.2 on.
      const rates = ["wal-stream:semi", "raft:read-index"].map((design) => figure(system, design, "throughput"));
      expect(Math.max(...rates) / Math.min(...rates)).toBeLessThan(1.2);
    }
    expect(figure("three-zones", "wal-stream:async", "rpo")).toBeGreaterThan(0);
    expect(figure("three-zones", "raft:read-index", "rpo")).toBe(0);
  });
});

describe("the checklist for implementers", () => {
  const commands = commandsOf("conclusions");

  // The gate's job planted-bugs fails unless each of them is caught.
  test("names only bugs that are planted, each in the design whose mechanism it removes", () => {
    const named = read("docs/conclusions.md").match(/(?<=\| `)[A-Z]+-\d+(?=` \|)/g) ?? [];
    expect(named.length).toBeGreaterThan(30);
    for (const id of named) expect(plantedBugs.has(id) || plantedDesignBugs.has(id), id).toBe(true);
    for (const [design, mechanisms] of Object.entries(MECHANISMS)) {
      for (const { id, bugs } of mechanisms) {
        expect(isMessageId(`mechanism-${id}`), id).toBe(true);
        for (const bug of bugs) expect(plantedDesignBugs.get(bug)?.topology.id, bug).toMatch(new RegExp(`^${design}:`));
      }
    }
  });

  test("shows replicas that differ for good without log positions", { tags: ["slow"] }, async () => {
    const [, scenario = "", topology = "", seeds] =
      /run (\S+) --design (\S+) --seeds (\d+)/.exec(commands.join("\n")) ?? [];
    const found: string[] = [];
    for (let seed = 1; seed <= Number(seeds) && !found.includes("divergence"); seed++) {
      found.push(...(await findingsOf(scenario, topology, seed)));
    }
    expect(found).toContain("divergence");
  });
});
