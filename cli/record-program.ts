/**
 * Records a run for `faultline replay --against`. It is a program of its own, so that the build of another commit can
 * be asked in the same way, and so that two versions of a design share no module.
 */

import { NodeDrain } from "../host/nodejs/drain.ts";
import { memoryAt } from "../explain/baseline/memory.ts";
import { recordRun } from "../explain/baseline/baseline-run.ts";
import { PlanError } from "../runs/plans/plan-error.ts";
import { checkMachineNames } from "../runs/plans/machine-names.ts";
import { topologyOf } from "../scenarios/definition/run-plan.ts";
import { loadTopology } from "../loading/load-topology.ts";
import type { FromRecorder, ToRecorder } from "./replay/baseline/record.ts";
import { UsageError, wordsOf } from "../terminal/usage-error.ts";
import { missingOperations } from "../runs/plans/supported-operations.ts";

/** The number of events between two heartbeats. */
const BEAT = 1024;

const send = (message: FromRecorder): void => void process.send?.(message);

function beat(events: number): void {
  if (events % BEAT === 0) send({ is: "running" });
}

async function record({ plan, language, step }: ToRecorder): Promise<FromRecorder> {
  beat(0);
  try {
    await loadTopology(plan.topology);
    const topology = topologyOf(plan);
    checkMachineNames(topology, plan);
    const options = { drain: new NodeDrain(), onEvent: beat, onPrepare: beat, onEnd: () => send({ is: "judging" }) };
    if (step !== undefined) return { is: "memory", memory: await memoryAt(topology, plan, step, options) };
    const run = await recordRun(topology, plan, options);
    return { is: "run", run, lacks: missingOperations(plan, topology) };
  } catch (error) {
    if (error instanceof PlanError) return { is: "unfit", reason: wordsOf(error.said, language) };
    return { is: "broken", reason: error instanceof UsageError ? wordsOf(error.said, language) : String(error) };
  }
}

process.on("message", (request: ToRecorder) => void record(request).then(send));
