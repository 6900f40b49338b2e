/**
 * Estimates the processor time of a server's whole checklist, from a random sample of its items. Random runs, follow-ups
 * and the survey do not count. To measure 1.5.0, copy this file into its checkout. It needs Node 24, because only
 * unbundled sources can load an adapter outside the command line.
 */
import { existsSync, readFileSync } from "node:fs";
import { runOnThisThread, thisThread } from "../hunt/plan-runner.ts";
import { drawPlan } from "../runs/plans/draw-plan.ts";
import { total } from "../runs/results/tested.ts";
import type { RunReport } from "../runs/run.ts";
import { listChecklist, type ChecklistItem } from "../scenarios/checklist/checklist.ts";
import { surveyDesign } from "../scenarios/survey/design-survey.ts";
import { NamedStream } from "../sim/random.ts";
import { readOptions, refuse } from "./options.ts";

const USAGE = "usage: node bench/checklist-cost.ts --design ./etcd.mjs [--items 30] [--seed 1]";
const options = readOptions(USAGE, {
  design: { type: "string" },
  items: { type: "string", default: "30" },
  seed: { type: "string", default: "1" },
});
const word = options.design ?? refuse(USAGE);

/** A native program runs in child processes. proc(5) has their time, in hundredths of a second. */
function countSeconds(): number {
  const { user, system } = process.cpuUsage();
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (user + system) / 1e6 + (Number(fields[13]) + Number(fields[14])) / 100;
}

// The bundler would define this name, which the following modules read as they load.
Object.assign(globalThis, { __FAULTLINE_BUILD__: "bench" });
const { findTopology } = await import("../loading/find-topology.ts");
const { loadTopology } = await import("../loading/load-topology.ts");
await loadTopology(word);
const design = findTopology(word);
const run = runOnThisThread(design);
// Version 1.5.0 lacks this module, and runs the plan of each item once.
const hasModule = existsSync(new URL("../hunt/lone-node.ts", import.meta.url));
const loneNode = hasModule ? await import("../hunt/lone-node.ts") : undefined;
const hasLoneNode = (await loneNode?.servesAlone(design, run)) === true;

async function measureItem(item: ChecklistItem): Promise<number> {
  const before = countSeconds();
  const plan = drawPlan(item.scenario, design.id, item.seed);
  const tried = hasLoneNode ? await loneNode?.tryAloneFirst(plan, item.onOneNode, run) : { plan, run: await run(plan) };
  const seconds = countSeconds() - before;
  const fired = `${total(tried?.run.faults ?? [], (fault) => fault.fired)} of ${tried?.plan.faults.length} faults`;
  const where = tried?.plan.cluster.isLone === true ? " · alone" : "";
  console.log(`${item.kind} ${item.seed} · ${seconds.toFixed(2)} s · ${tried?.run.verdict} · ${fired}${where}`);
  return seconds;
}

const afterRun = ({ failure }: RunReport): void => failure && refuse(failure.message);
const survey = await surveyDesign(design, { ...thisThread, afterRun });
console.log(`survey · ${countSeconds().toFixed(1)} s`);
const items = listChecklist(design, survey, Number(options.seed));
// One item from each of equally long parts of the list varies less than a free sample, because kinds differ in cost.
const sorted = items.toSorted((a, b) => a.kind.localeCompare(b.kind) || a.seed - b.seed);
const size = Math.min(items.length, Number(options.items));
const random = new NamedStream(`${options.seed}/sample`);
const times: number[] = [];
for (let part = 0; part < size; part++) {
  const [from = 0, to = 0] = [part, part + 1].map((edge) => Math.floor((edge * items.length) / size));
  times.push(await measureItem(sorted[from + random.below(to - from)] as ChecklistItem));
}
const mean = total(times, (seconds) => seconds) / size;
const error = Math.sqrt(total(times, (seconds) => (seconds - mean) ** 2) / (size - 1) / size);
const toMinutes = (seconds: number): string => ((seconds * items.length) / 60).toFixed(1);
for (const kind of new Set(sorted.map((item) => item.kind)))
  console.log(`${kind}: ${items.filter((item) => item.kind === kind).length} items`);
console.log(
  `${items.length} items of ${mean.toFixed(2)} s: ${toMinutes(mean)} ± ${toMinutes(error)} processor minutes`,
);
