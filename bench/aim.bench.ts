import { NodeDrain } from "../host/nodejs/drain.ts";
import type { RandomStream } from "../host/random.ts";
import { MILLISECOND } from "../host/time.ts";
import { drawPlan } from "../runs/draw-plan.ts";
import type { PlannedFault } from "../runs/faults/fault.ts";
import { momentOfTrace } from "../runs/faults/moment.ts";
import type { Plan } from "../runs/plan.ts";
import { runPlanOn, type RunReport } from "../runs/run.ts";
import type { Scenario } from "../runs/scenario.ts";
import { plantedDesignBugs } from "../scenarios/bugs/catalogue.ts";
import { failover } from "../scenarios/failover.ts";
import { raftChaos } from "../scenarios/raft/raft-chaos.ts";
import { NamedStream } from "../sim/random.ts";
import { RetainedTrace, type TraceRecord } from "../sim/trace.ts";
import type { Topology } from "../topologies/topology.ts";

// Compares ways to aim faults at dangerous moments, by the alarms that planted bugs raise in the same processor time.

/** The scenario with random faults for each series of bugs. */
const SCENARIOS: ReadonlyMap<string, Scenario> = new Map([
  ["PB", failover],
  ["RF", raftChaos],
]);
/** A bug that most of this many other seeds show cannot tell the ways apart. */
const PILOT_SEEDS = [1_001, 1_002, 1_003, 1_004];
/** The plans that are made from one recorded run. */
const AIMED_PLANS = 4;
/** Calls on a disk that are moments too. A node traces them when they have taken effect. */
const DISK_CALLS = /^(file-(created|synced|renamed|unlinked|truncated)|directory-synced)$/;

const drain = new NodeDrain();

function isAlarm({ verdict }: RunReport): boolean {
  return verdict === "violated" || verdict === "failed";
}

async function raisesAlarm(topology: Topology, plan: Plan): Promise<boolean> {
  return isAlarm(await runPlanOn(topology, plan, { drain }));
}

/** Lets every fault strike at its planned time. */
function unaimed(plan: Plan): Plan {
  return { ...plan, faults: plan.faults.map(({ moment: _moment, ...fault }) => fault) };
}

/** Returns a crash or a cut of a node right before or after one of the records. Rare kinds get as much attention as frequent ones. */
function aimedAt(
  random: RandomStream,
  moments: readonly TraceRecord[],
  nodes: readonly string[],
  from: number,
): PlannedFault {
  const kind = random.pick([...new Set(moments.map(({ data }) => data.kind))]);
  const { time, host } = random.pick(moments.filter(({ data }) => data.kind === kind));
  return {
    at: time - from + random.pick([-1, 1]),
    lasts: random.pick([10, 100, 1_000]) * MILLISECOND,
    duringWrite: false,
    on: { role: "node", choice: nodes.indexOf(host) },
    fault: random.pick([{ kind: "kill" }, { kind: "power-loss" }, { kind: "partition", shape: "from-nodes" }] as const),
  };
}

/**
 * Records a run, and runs it again with a further fault at one of its moments. Up to that fault, nothing changes.
 *
 * @param later faults that the recorded run lacks. Those that follow the aimed one strike too
 * @returns whether any of the runs raised an alarm. They share their beginning, so several count as one
 */
async function aimAtRecorded(topology: Topology, plan: Plan, later: readonly PlannedFault[]): Promise<boolean> {
  const trace = new RetainedTrace();
  const report = await runPlanOn(topology, plan, { drain, trace });
  if (isAlarm(report)) return true;
  const { faultsFrom = 0, healedAt = Infinity } = report;
  const nodes = topology.place(plan.cluster).nodes.map(({ name }) => name);
  const moments = trace.records.filter(
    (record) =>
      record.time > faultsFrom &&
      record.time < healedAt &&
      nodes.includes(record.host) &&
      (momentOfTrace(record) !== undefined || DISK_CALLS.test(record.data.kind)),
  );
  const random = new NamedStream(`aim/${plan.seed}`);
  for (let count = 0; count < AIMED_PLANS && moments.length > 0; count++) {
    const aimed = aimedAt(random, moments, nodes, faultsFrom);
    const faults = [...plan.faults, aimed, ...later.filter(({ at }) => at > aimed.at)].sort((a, b) => a.at - b.at);
    if (await raisesAlarm(topology, { ...plan, faults })) return true;
  }
  return false;
}

/** The first way is the one that the others are compared with. */
const WAYS: readonly (readonly [name: string, hunt: (topology: Topology, plan: Plan) => Promise<boolean>])[] = [
  ["faults at drawn times", (topology, plan) => raisesAlarm(topology, unaimed(plan))],
  ["some faults wait for a moment", raisesAlarm],
  [
    "at the moments of a run without faults",
    (topology, plan) => aimAtRecorded(topology, { ...plan, faults: [] }, unaimed(plan).faults),
  ],
  ["at the moments of a run with faults", (topology, plan) => aimAtRecorded(topology, unaimed(plan), [])],
];

function processorTime(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

const [seconds = "3", ...rest] = process.argv.slice(2);
if (!/^[1-9]\d*$/.test(seconds) || rest.length > 0) {
  console.error("usage: npm run bench aim [SECONDS], the processor time for each bug and way, at least 1");
  process.exit(254);
}

const totals = WAYS.map(([name, hunt]) => ({ name, hunt, alarms: 0, seconds: 0, bugs: 0 }));
console.log(`alarms in ${seconds} s of processor time: ${totals.map(({ name }) => name).join("; ")}`);
for (const { id, topology } of plantedDesignBugs.values()) {
  const scenario = SCENARIOS.get(id.slice(0, 2));
  if (scenario === undefined) continue;
  let shown = 0;
  for (const seed of PILOT_SEEDS) shown += Number(await raisesAlarm(topology, drawPlan(scenario, topology.id, seed)));
  if (shown > PILOT_SEEDS.length / 2) continue;
  const counts: number[] = [];
  for (const total of totals) {
    const begun = processorTime();
    let alarms = 0;
    for (let seed = 1; processorTime() - begun < Number(seconds); seed++) {
      alarms += Number(await total.hunt(topology, drawPlan(scenario, topology.id, seed)));
    }
    total.alarms += alarms;
    total.seconds += processorTime() - begun;
    total.bugs += Math.min(alarms, 1);
    counts.push(alarms);
  }
  console.log(`${id.padEnd(6)}${counts.map((count) => String(count).padStart(5)).join("")}`);
}
const [plain] = totals;
for (const { name, alarms, seconds: spent, bugs } of totals) {
  if (plain === undefined) break;
  const ratio = alarms / spent / (plain.alarms / plain.seconds);
  // The 95 % interval of a ratio of two Poisson counts.
  const factor = Math.exp(1.96 * Math.sqrt(1 / alarms + 1 / plain.alarms));
  const compared =
    alarms * plain.alarms === 0
      ? "–"
      : `${ratio.toFixed(2)} (${(ratio / factor).toFixed(2)} to ${(ratio * factor).toFixed(2)})`;
  console.log(`${name}: ${bugs} bugs, ${alarms} alarms in ${spent.toFixed(0)} s, for the same time ${compared}`);
}
