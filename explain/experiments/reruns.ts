/** Repeats the run of a story with changed plans, within a budget. */
import type { Plan } from "../../runs/plans/plan.ts";
import { isSlowProgram } from "../../runs/program-run.ts";
import { runPlanOn, type RunPlanOptions, type RunReport } from "../../runs/run.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import type { KnownReruns } from "./rerun-results.ts";

type Rerun = (changed: Plan) => Promise<RunReport | undefined>;

export interface RerunOptions extends Pick<RunPlanOptions, "drain" | "databases"> {
  /** Called for each event of the further runs. */
  readonly onEvent?: () => void;
  /** Limits the search for the faults that matter. It counts events, so that a story is the same on every machine. */
  readonly searchEvents?: number;
  /** Whether the story must do without further runs. Default false. */
  readonly skipsReruns?: boolean;
  /** The results of earlier reruns, which are not repeated. Those of new reruns are added to it. */
  readonly known?: KnownReruns | undefined;
}

/** Each resolves with undefined if its run needs more than its budget. */
interface Reruns {
  readonly runChanged: Rerun;
  /** Their number is limited, so each may take as many events as the search for faults, beyond twice the story's own. */
  readonly runExperiment: Rerun;
  /** Whether `runChanged` may be called only once, or three times for a pair of faults. */
  readonly isScarce: boolean;
}

const SEARCH_EVENTS = 200_000;
/** The most further runs for the story of a real program. Experiments come first, and take at most seven. */
const PROGRAM_RUNS = 8;
/** How many of those a slow program gets for its faults and for ext4. */
const SLOW_PROGRAM_RERUNS = 1;

/** A single node is quick enough for the runs that try two faults: one without each, and one without both. */
const PAIR_RERUNS = 3;

/** A cluster of servers for Node is quick enough to try each of so many faults. */
const FEW_FAULTS = 4;

/** The numbers of events, nodes and faults are those of the story's own run. */
export function createReruns(
  topology: Topology,
  events: number,
  options: RerunOptions,
  { nodes, faults } = { nodes: 1, faults: Infinity },
): Reruns {
  const isProgram = realProgramOf(topology) !== undefined;
  const triesEach = realProgramOf(topology)?.isScript === true && nodes > 1 && faults <= FEW_FAULTS;
  let eventsLeft = options.searchEvents ?? SEARCH_EVENTS;
  const isScarce = isSlowProgram(topology) && !triesEach;
  const scarceReruns = nodes === 1 && faults === 2 ? PAIR_RERUNS : SLOW_PROGRAM_RERUNS;
  let rerunsLeft = isScarce ? scarceReruns : Infinity;
  let runsLeft = isProgram ? PROGRAM_RUNS : Infinity;
  const run = (changed: Plan, maxEvents: number): Promise<RunReport> => {
    runsLeft--;
    // Judging a violated run may repeat it, as with the old build alone, which would exceed the limit.
    return runPlanOn(topology, changed, {
      ...options,
      ...(isProgram && { runsOnce: true }),
      unmeasured: true,
      maxEvents,
    });
  };
  return {
    isScarce,
    async runChanged(changed) {
      if (options.skipsReruns === true || eventsLeft < events || rerunsLeft === 0 || runsLeft <= 0) return undefined;
      const maxEvents = eventsLeft;
      const again = await run(changed, maxEvents);
      eventsLeft -= again.events;
      rerunsLeft--;
      return again.events >= maxEvents ? undefined : again;
    },
    async runExperiment(changed) {
      if (options.skipsReruns === true) return undefined;
      const maxEvents = 2 * events + SEARCH_EVENTS;
      const again = await run(changed, maxEvents);
      return again.events >= maxEvents ? undefined : again;
    },
  };
}
