import { join } from "node:path";
import type { Pass } from "./hunt/plans.ts";
import { buildWithBoth, call, home, RELEASED } from "./hunt/released.ts";
import { print } from "./measure.ts";

/** The first pass runs code that V8 has not compiled yet, as in a short run. The others show the speed of a long hunt. */
const PASSES = 4;

const [seeds = "2", rounds = "3"] = process.argv.slice(2);
if (![seeds, rounds].every((given) => /^[1-9]\d*$/.test(given))) {
  console.error("usage: npm run bench hunt [SEEDS [ROUNDS]], both at least 1");
  process.exit(254);
}
const programs = await buildWithBoth("bench/hunt/plans.ts");
const plans = join(home, "plans.json");
call(programs.before, "draw", plans, seeds);

const measured: Record<keyof typeof programs, Pass[][]> = { before: [], now: [] };
// They take turns, so that changes of the machine's speed affect both.
for (let round = 0; round < Number(rounds); round++) {
  for (const which of ["before", "now"] as const) {
    measured[which].push(JSON.parse(call(programs[which], "run", plans, String(PASSES))) as Pass[]);
  }
}

/** The least processor time, because other programs on the machine can only add to it. */
function min(which: keyof typeof programs, passes: readonly number[]): number {
  return Math.min(...measured[which].flatMap((round) => passes.map((pass) => round[pass]?.seconds ?? Infinity)));
}

function compare(passes: readonly number[]): string {
  const [before, now] = [min("before", passes), min("now", passes)];
  return `${(before / now).toFixed(2)} times the speed (${before.toFixed(2)} s before, ${now.toFixed(2)} s now)`;
}

const { events = 0 } = measured.now[0]?.[0] ?? {};
const warm = Array.from({ length: PASSES - 1 }, (_, index) => index + 1);
console.log(`failover and raft-chaos, ${seeds} plans for each topology, compared with ${RELEASED}`);
print([
  ["a new process", compare([0])],
  ["compiled code", compare(warm)],
  ["  processor time of an event", `${((min("now", warm) / events) * 1e6).toFixed(1)} µs`],
]);
