// Runs plans.json on design.mjs with the Faultline that is installed beside them, and prints what that took.
import { readdirSync, readFileSync } from "node:fs";
import { runPlan } from "faultline/test";

// Node would print the whole line of the bundle that has thrown.
process.on("uncaughtException", ({ message }) => {
  console.error(message);
  process.exit(1);
});

const TICKS_PER_SECOND = 100;

/** Returns the parent of a process, and the processor time of its threads and of its children that have ended; see proc(5). */
function readProcess(id) {
  try {
    const fields = readFileSync(`/proc/${id}/stat`, "utf8").split(") ").at(-1).split(" ").map(Number);
    return [{ id, parent: fields[1], ticks: fields.slice(11, 15).reduce((sum, ticks) => sum + ticks) }];
  } catch {
    // The process has ended meanwhile.
    return [];
  }
}

/** Returns the processor time of this process and all its descendants. */
function countSeconds() {
  const all = readdirSync("/proc").map(Number).filter(Number.isInteger).flatMap(readProcess);
  const family = all.filter(({ id }) => id === process.pid);
  for (const { id } of family) family.push(...all.filter(({ parent }) => parent === id));
  return family.reduce((sum, { ticks }) => sum + ticks, 0) / TICKS_PER_SECOND;
}

/** Returns undefined if this version does not know a field of the plan. */
async function tryPlan(plan) {
  try {
    return await runPlan(plan, { design: "./design.mjs" });
  } catch (error) {
    if (error.name === "PlanShapeError") return undefined;
    throw error;
  }
}

const { plans, runs } = JSON.parse(readFileSync("plans.json", "utf8"));
const timing = { skipped: [], runs: 0, succeeded: 0, struck: 0 };
let begun;
for (const [index, plan] of plans.entries()) {
  const { keepsConnections: _keepsConnections, ...cluster } = plan.cluster;
  const result = (await tryPlan(plan)) ?? (await tryPlan({ ...plan, cluster }));
  if (result?.verdict === "failed") throw new Error(`${plan.scenario}, seed ${plan.seed}: ${result.remarks.join()}`);
  if (result === undefined) timing.skipped.push(index);
  // The first run loads the program and warms the compiler, so it is not measured.
  else if (begun === undefined) begun = countSeconds();
  else {
    timing.succeeded += result.operations.filter(({ outcome }) => outcome === "ok").length;
    timing.struck += result.faults.reduce((sum, { fired }) => sum + fired, 0);
    if (++timing.runs === runs) break;
  }
}
if (timing.runs < runs) throw new Error("this version can read too few of the plans");
console.log(JSON.stringify({ ...timing, seconds: countSeconds() - begun }));
