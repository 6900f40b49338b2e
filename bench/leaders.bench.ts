/** Measures what balancing leaders costs the sharded cluster in latency and outage, by turning it off on the same seeds. */
import { EXPERIMENTS } from "../evaluation/experiments.ts";
import { isStandardSystem, STANDARD_NAMES, STANDARD_SYSTEMS } from "../evaluation/standard-systems.ts";
import { planOf, quantileOf, type Conditions } from "../evaluation/experiment.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { MILLISECOND, SECOND, type Duration } from "../host/time.ts";
import { isEvent } from "../runs/events.ts";
import { PreparedDatabases } from "../runs/load/prepared-database.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { runPlanOn } from "../runs/run.ts";
import { RetainedTrace } from "../sim/trace.ts";
import { shardedReadIndex as topology } from "../topologies/sharded/sharded.ts";
import { readOptions, refuse } from "./options.ts";

const USAGE = "usage: npm run bench leaders -- [--system NAME] [--seeds N]";
/** The size of the database matters to none of these figures. */
const KEYS = 500;
/** Writes per second and shard while a machine returns. A transfer that is shorter than their gaps may delay none. */
const WRITE_RATE = 40;
const WATCHED: Duration = 6 * SECOND;

const databases = new PreparedDatabases();

/** Returns a plan in which a machine is down until others lead its groups. It measures the writes after its return. */
function planReturn(conditions: Conditions): Plan {
  const { timeouts, machines } = conditions.system;
  const lasts = 4 * timeouts.detection;
  const back = SECOND + lasts;
  const plan = planOf(conditions, "return-of-machine", {
    rate: 4 * machines.shards,
    // Every client must have found the new leaders before the machine returns.
    changes: [{ from: back - 2 * SECOND, rate: WRITE_RATE * machines.shards }],
    reads: 0,
    warmUp: back,
    duration: WATCHED,
  });
  const on = { role: "primary", choice: 0 } as const;
  return { ...plan, faults: [{ at: SECOND, lasts, duringWrite: false, on, fault: { kind: "power-loss" } }] };
}

async function measure(conditions: Conditions): Promise<Map<string, number>> {
  const run = async (plan: Plan, more = {}) =>
    (await runPlanOn(topology, plan, { drain: new NodeDrain(), databases, answersOnly: true, ...more })).metrics;
  const rest = EXPERIMENTS.rest.values(await run(EXPERIMENTS.rest.plan(conditions)), conditions);
  const failure = EXPERIMENTS.machine.values(await run(EXPERIMENTS.machine.plan(conditions)), conditions);
  const trace = new RetainedTrace();
  const returned = await run(planReturn(conditions), { trace });
  const inMilliseconds = (time: number | null | undefined): number => (time ?? NaN) / MILLISECOND;
  return new Map([
    ["median write at rest, ms", inMilliseconds(rest["writeP50"])],
    ["median read at rest, ms", inMilliseconds(rest["readP50"])],
    ["outage after a power loss, ms", inMilliseconds(failure["down"])],
    ["slowest write after the return, ms", inMilliseconds(quantileOf(returned, "load-write-latency", 1))],
    ["transfers", trace.records.filter(({ data }) => isEvent(data, "leader-balanced")).length],
  ]);
}

const options = readOptions(USAGE, {
  system: { type: "string", default: "three-regions" },
  seeds: { type: "string", default: "6" },
});
const seeds = Number(options.seeds);
if (!Number.isSafeInteger(seeds) || seeds < 1) refuse("--seeds must be a whole number of at least 1");
if (!isStandardSystem(options.system)) refuse(`--system must be one of ${STANDARD_NAMES.join(", ")}`);
const standard = STANDARD_SYSTEMS[options.system];
const system = { ...standard, load: { ...standard.load, keys: KEYS } };

for (const balanceLeaders of [false, true]) {
  const figures = new Map<string, number[]>();
  for (let seed = 1; seed <= seeds; seed++) {
    const measured = await measure({ system, topology, size: "quick", seed, settings: { balanceLeaders } });
    for (const [name, value] of measured) figures.set(name, [...(figures.get(name) ?? []), value]);
  }
  console.log(`${options.system}, balanceLeaders ${balanceLeaders}: the mean, and each seed`);
  for (const [name, values] of figures) {
    const mean = values.reduce((sum, value) => sum + value, 0) / seeds;
    const columns = [mean, ...values].map((value) => String(Number(value.toPrecision(3))).padStart(8));
    console.log(`  ${name.padEnd(36)}${columns.join("")}`);
  }
}
