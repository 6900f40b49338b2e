import { createHash } from "node:crypto";
import { join } from "node:path";
import { chooseDesign, type Choice } from "../../evaluation/choice/choose.ts";
import type { Candidate, Judgement } from "../../evaluation/choice/judge-needs.ts";
import { nearestChanges } from "../../evaluation/choice/nearest-changes.ts";
import { unstatedNeeds } from "../../evaluation/choice/read-system.ts";
import { helps, largerSystem, looserNeeds, withChanges, type Remedy } from "../../evaluation/choice/remedies.ts";
import type { Field } from "../../evaluation/choice/system-fields.ts";
import { EXPERIMENTS } from "../../evaluation/experiments.ts";
import { withOnlyOwn, type Measurements } from "../../evaluation/saved/measurements.ts";
import { SHIPPED, withShipped } from "../../evaluation/saved/shipped.ts";
import type { Size } from "../../evaluation/scale.ts";
import { STANDARD_NAMES, STANDARD_SYSTEMS } from "../../evaluation/standard-systems.ts";
import { isSameTrial, measuredPart, type System } from "../../evaluation/system.ts";
import { isOwnDesign } from "../../report/designs/family.ts";
import { fileReplay, shellWord } from "../../report/replay-command.ts";
import type { ClusterSettings, Topology } from "../../topologies/topology.ts";
import { writeOutput } from "../files/output-file.ts";
import { REPORT_FOLDER } from "../files/saved-report.ts";
import type { CommandContext } from "../terminal/command.ts";
import { measureInto, type MeasuringRequest } from "./measure-designs.ts";
import { measureForChoice } from "./measure-for-choice.ts";
import { printChoice } from "./print-choice.ts";
import { openMeasurements, saveMeasurements } from "./saved-measurements.ts";
import { readSweep, sweepSystem } from "./sweep-system.ts";

export interface SystemRequest extends MeasuringRequest {
  readonly system: System;
  /** The fields that the reader left out. */
  readonly defaults: readonly Field[];
  readonly size: Size;
  /** The field or setting to vary, as typed. */
  readonly sweep: string | undefined;
}

/** Says which design to choose on an architect's system, and measures the designs there if necessary. */
export async function compareSystem(
  request: SystemRequest,
  context: CommandContext,
  measure = measureInto,
): Promise<void> {
  const { system, defaults, designs, size, sweep } = request;
  const { out, interrupted } = context;
  const measured = (on: System, which: readonly Topology[], settings?: ClusterSettings): Promise<Measurements> =>
    measureOn({ ...request, system: on, designs: which, settings }, context, measure);
  if (sweep !== undefined)
    return sweepSystem(out, readSweep(sweep), { system, defaults, designs, measured, interrupted });
  const measurements = await measured(system, designs);
  const unstated = unstatedNeeds(defaults);
  const choice = chooseDesign(designs, measurements, { unstated });
  if (choice.unmeasured.length === designs.length) return out.write(`${out.say("choice-nothing")}\n`);
  const partial = interrupted.aborted;
  const choiceOn = async (on: System, design: Topology): Promise<Choice> =>
    chooseDesign([design], await measured(on, [design]), { unstated });
  const remedies = partial
    ? []
    : [
        await confirmed(largerSystem(choice, system), system, choiceOn),
        looserNeeds(choice, measurements, { unstated }),
      ];
  const folder = folderOf(request);
  // With the file's own prices and frequencies, so that the table agrees with the answer.
  const table = join(folder, "figures.json");
  saveMeasurements(table, measurements);
  printChoice(out, {
    choice,
    measurements,
    defaults,
    remedies: remedies.filter((remedy) => remedy !== undefined),
    changes: partial || choice.fitting.length === 0 ? [] : nearestChanges(designs, measurements, defaults),
    partial,
    figures: `npx faultline compare --from ${shellWord(table)}`,
    replay: (candidate, judgement) => replayOf(folder, { system, size }, candidate, judgement),
  });
}

/** Measures the design of a remedy on the changed system. Returns undefined unless it really helps. */
async function confirmed(
  remedy: Remedy | undefined,
  system: System,
  choiceOn: (system: System, design: Topology) => Promise<Choice>,
): Promise<Remedy | undefined> {
  if (remedy === undefined) return undefined;
  return helps(remedy, await choiceOn(withChanges(system, remedy.changes), remedy.design)) ? remedy : undefined;
}

/** Results are kept for each system, and used again if only needs, prices or frequencies of failures change. */
async function measureOn(
  request: SystemRequest,
  context: CommandContext,
  measure: typeof measureInto,
): Promise<Measurements> {
  const { system, size, designs, defaults } = request;
  const shipped = shippedFor(request);
  const missing = shipped === undefined ? designs : designs.filter(({ id }) => isOwnDesign(id));
  if (shipped !== undefined && missing.length === 0) return { ...shipped, system };
  const path = `${folderOf(request)}.json`;
  let measurements = openMeasurements(path, system, size, context.err);
  const all = (): Measurements => {
    const own = withOnlyOwn(
      measurements,
      missing.map(({ id }) => id),
    );
    return shipped === undefined ? own : withShipped(own);
  };
  await measureForChoice(designs, system, unstatedNeeds(defaults), async (only, seeds) => {
    if (only.length === 0) return all();
    const round = { ...request, designs: missing, only, seeds: request.seeds ?? seeds };
    measurements = { ...(await measure(path, measurements, round, context)), size };
    return all();
  });
  return { ...all(), system };
}

function shippedFor({ system, size, designs, seeds, settings }: SystemRequest): Measurements | undefined {
  const name = STANDARD_NAMES.find((each) => isSameTrial(STANDARD_SYSTEMS[each], system));
  if (name === undefined || size !== "quick" || seeds !== undefined || settings !== undefined) return undefined;
  const shipped = SHIPPED[name];
  return designs.every(({ id }) => isOwnDesign(id) || shipped.batches.some(({ design }) => design === id))
    ? shipped
    : undefined;
}

function folderOf({ system, size, settings }: SystemRequest): string {
  const content = JSON.stringify([measuredPart(system), size, settings]);
  return join(REPORT_FOLDER, "systems", createHash("sha256").update(content).digest("hex").slice(0, 8));
}

/** Saves the plan of the run that shows a judgement, and returns the command that replays it. */
function replayOf(
  folder: string,
  trial: Pick<SystemRequest, "system" | "size">,
  { topology }: Candidate,
  { witness }: Judgement,
): string | undefined {
  if (witness === undefined) return undefined;
  const { experiment, seed } = witness;
  const path = join(folder, `${topology.id.replaceAll(/[^\w-]+/g, "-")}-${experiment}-${seed}.json`);
  writeOutput(path, `${JSON.stringify(EXPERIMENTS[experiment].plan({ ...trial, topology, seed }))}\n`);
  return fileReplay(path);
}
