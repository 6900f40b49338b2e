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

const [first, ...plans] = JSON.parse(readFileSync("plans.json", "utf8"));
const options = { design: "./design.mjs" };
// The first run loads the program and warms the compiler. It also shows whether this version can keep connections.
try {
  await runPlan({ ...first, cluster: { keepsConnections: false, ...first.cluster } }, options);
} catch (error) {
  if (error.name !== "PlanShapeError") throw error;
  for (const { cluster } of [first, ...plans]) delete cluster.keepsConnections;
  await runPlan(first, options);
}
const begun = countSeconds();
let succeeded = 0;
let struck = 0;
for (const plan of plans) {
  const { verdict, remarks, operations, faults } = await runPlan(plan, options);
  if (verdict === "failed") throw new Error(`${plan.scenario}, seed ${plan.seed}: ${remarks.join()}`);
  succeeded += operations.filter(({ outcome }) => outcome === "ok").length;
  struck += faults.reduce((sum, { fired }) => sum + fired, 0);
}
console.log(JSON.stringify({ seconds: countSeconds() - begun, succeeded, struck }));
