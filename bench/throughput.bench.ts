/**
 * Compares the throughput that `faultline compare` estimates on slowed machines with a run of the same seed at full
 * speed, with the number of requests in progress for which that throughput is stated:
 * `npm run bench throughput -- [--system NAME] [--seed N] [--requests N] [--replica-reads] [DESIGN...]`.
 */
import { parseArgs } from "node:util";
import { concurrencyOf } from "../evaluation/figures/concurrency.ts";
import { UNREDUCED } from "../evaluation/hardware.ts";
import { fullSpeedPlan, rateOf, throughput } from "../evaluation/performance.ts";
import { SHIPPED } from "../evaluation/saved/shipped.ts";
import { isStandardSystem, MAIN_DESIGNS, STANDARD_NAMES, STANDARD_SYSTEMS } from "../evaluation/standard-systems.ts";
import { NodeDrain } from "../host/nodejs/drain.ts";
import { fullLoad, LOAD_CLIENTS, type Load } from "../runs/load/load.ts";
import type { Plan } from "../runs/plans/plan.ts";
import { runPlanOn } from "../runs/run.ts";
import { topologies } from "../topologies/families.ts";
import { cpuSeconds } from "./measure.ts";
import { refuse } from "./options.ts";

const TOLERANCE = 0.25;
const REQUESTS_PER_SESSION = 32;
/** The sessions of all client machines must stay below the 1,024 that Raft remembers. */
const MAX_SESSIONS = 120;

/** Spreads the requests over sessions, and warms up until those are open and TCP's windows have grown. */
function steadyPlan(plan: Plan, inFlight: number): Plan {
  const load = fullLoad(plan.load as Load);
  const sessions = Math.min(MAX_SESSIONS, Math.ceil(inFlight / LOAD_CLIENTS.length / REQUESTS_PER_SESSION));
  return { ...plan, load: { ...load, sessions, warmUp: load.warmUp + Math.round(load.duration / 4) } };
}

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    system: { type: "string", multiple: true, default: ["one-rack", "three-regions"] },
    seed: { type: "string", default: "1" },
    requests: { type: "string" },
    "replica-reads": { type: "boolean", default: false },
  },
});
const seed = Number(options.seed);
const requests = options.requests === undefined ? undefined : Number(options.requests);
if (requests !== undefined && !(Number.isSafeInteger(requests) && requests >= LOAD_CLIENTS.length)) {
  refuse(`--requests must be a whole number of at least ${LOAD_CLIENTS.length}`);
}
const readFrom = options["replica-reads"] ? "replica" : "primary";
const experiment = throughput(readFrom);
const designs = positionals.length > 0 ? positionals : MAIN_DESIGNS.map(({ id }) => id);

for (const name of options.system) {
  if (!isStandardSystem(name)) refuse(`--system must be one of ${STANDARD_NAMES.join(", ")}`);
  const system = STANDARD_SYSTEMS[name];
  for (const design of designs) {
    const topology = topologies.get(design);
    if (topology === undefined) refuse(`there is no design ${design}`);
    if (!experiment.appliesTo(topology, system)) continue;
    const run = async (plan: Plan) =>
      (await runPlanOn(topology, plan, { drain: new NodeDrain(), answersOnly: true })).metrics;
    const conditions = { system, topology, size: "quick", seed } as const;
    const estimate = Number(experiment.values(await run(experiment.plan(conditions)), conditions)["rate"]);
    const stated = concurrencyOf(topology, SHIPPED[name], readFrom === "primary" ? "highest-rate" : "replica-rate");
    const inFlight = requests ?? stated ?? refuse(`${design} has no stated concurrency; give one with --requests`);
    const before = cpuSeconds();
    const plan = steadyPlan(fullSpeedPlan(conditions, readFrom, inFlight), inFlight);
    const rate = rateOf(await run(plan), conditions, UNREDUCED);
    const agrees = Math.abs(estimate / rate - 1) <= TOLERANCE;
    if (!agrees) process.exitCode = 1;
    console.log(
      `${agrees ? "✔" : "✘"} ${name} ${design}: estimate ${estimate} / full speed ${rate} = ${(estimate / rate).toFixed(2)}`,
      `(${inFlight} in progress, ${Math.round(cpuSeconds() - before)} CPU seconds)`,
    );
  }
}
