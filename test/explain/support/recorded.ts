import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import type { Recording, RunOutcome } from "../../../explain/recording/run-outcome.ts";
import type { Plan } from "../../../runs/plans/plan.ts";

const around = { drain: new NodeDrain(), build: "test", now: () => 0, onProgress: () => undefined };
const known = new Map<string, RunOutcome>();

/** Runs a seed as the page's worker does, once for all tests of a file. */
export async function outcomeOf(
  scenario: string,
  topology: string,
  seed: number,
  wanted: "recording" | "verdict",
): Promise<RunOutcome> {
  const name = [scenario, topology, seed, wanted].join();
  const outcome = known.get(name) ?? (await carryOut({ subject: { scenario, topology, seed }, wanted }, around));
  known.set(name, outcome);
  return outcome;
}

export async function recorded(scenario: string, topology: string, seed: number): Promise<Recording> {
  return (await outcomeOf(scenario, topology, seed, "recording")).recording as Recording;
}

export async function recordedPlan(plan: Plan): Promise<Recording> {
  return (await carryOut({ subject: { plan }, wanted: "recording" }, around)).recording as Recording;
}
