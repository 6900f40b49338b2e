import { Film } from "../../report/picture/film.ts";
import { indexOf } from "../../report/picture/run-index.ts";
import type { OperationScene } from "../../report/picture/scene.ts";
import { decisiveStep, type Story } from "../../report/story/story.ts";
import { compareRuns, type Difference } from "../../report/twin/compare-runs.ts";
import type { Contrast } from "../../report/twin/contrast.ts";
import type { Line } from "../../report/twin/describe-acts.ts";
import { VERIFIER } from "../../runs/machine-names.ts";
import type { Recording } from "../../report/recording/run-outcome.ts";
import { focusOf, operationOf } from "../story/steps.ts";
import { actsOfRecording } from "./recorded-acts.ts";

/** What one of two runs shows. */
export interface Side {
  readonly film: Film;
  readonly moment: number;
  /** Undefined if the runs are shown at a difference or a time instead, or if the client never came to the operation. */
  readonly operation: OperationScene | undefined;
  /** At a difference: the machine, what led to the step, and what it does in this run. */
  readonly step?: {
    readonly host: string;
    readonly before: readonly Line[];
    readonly lines: readonly Line[];
    readonly isHarmed: boolean;
  };
}

/** A moment at which two runs are worth comparing. */
export type Pairing = {
  readonly sides: readonly Side[];
  /** A step of the story that the run without the harm has not taken when it answers the operation. */
  readonly unreached?: Line | undefined;
} & (
  | { readonly by: "difference"; readonly difference: Difference }
  /** `elapsed`: nanoseconds since the clients began, which one design may let them do later than another. "end": the other run is shorter. */
  | { readonly by: "time" | "end"; readonly elapsed: number }
  | { readonly by: "decision" | "operation" | "nothing" }
);

/**
 * Finds the step in which two runs differ, as `faultline replay --against` does, and then the finding or harm of one of them.
 *
 * @param isSamePlan false for two seeds, which differ in everything
 * @returns at least one moment
 */
export function pairingsOf(runs: readonly [Recording, Recording], isSamePlan: boolean): Pairing[] {
  const isHarmed = ({ story }: Recording): boolean => (story?.finding ?? story?.harm) !== undefined;
  const isSwapped = !isHarmed(runs[0]) && isHarmed(runs[1]);
  const [lead, other] = isSwapped ? [runs[1], runs[0]] : runs;
  const story = isHarmed(lead) ? lead.story : undefined;
  const differences = isSamePlan ? atDifferences(lead, other, story) : [];
  const harm = story && { ...atHarm(lead, other, story), unreached: differences[0]?.unreached };
  const found = harm === undefined ? differences : [...differences, harm];
  const atEnd = (run: Recording): Side => sideOf(run, lead, undefined, run.records.length - 1, []);
  const pairings: Pairing[] = found.length > 0 ? found : [{ by: "nothing", sides: [lead, other].map(atEnd) }];
  return isSwapped ? pairings.map((pairing) => ({ ...pairing, sides: pairing.sides.toReversed() })) : pairings;
}

function atDifferences(lead: Recording, other: Recording, story: Story | undefined): Pairing[] {
  const decisive = decisiveStep(story);
  const violation = decisive && { time: decisive.time, hosts: [...decisive.hosts, ...lead.machines.nodes] };
  const told = story?.steps.map(({ record }) => record);
  const { first, decision, unreached } = compareRuns(actsOfRecording(lead), actsOfRecording(other), violation, told);
  const found: Pairing[] = [];
  if (first !== undefined)
    found.push({ by: "difference", difference: first, unreached, sides: sidesAt(first, lead, other, story) });
  if (decision !== undefined) found.push({ by: "decision", sides: sidesAt(decision, lead, other, story) });
  return found;
}

function sidesAt(contrast: Contrast, lead: Recording, other: Recording, story: Story | undefined): Side[] {
  const { host, before, sides } = contrast;
  // The runs may first differ on a key that the story does not name, whose operation has to be drawn too.
  const focused = story && contrast.isInStep ? { ...lead, story: { ...story, keys: [] } } : lead;
  return [lead, other].map((run, place): Side => {
    const { record, after, lines } = sides[place === 0 ? 0 : 1];
    const step = {
      host: lines.find((line) => run.machines.nodes.includes(line.host))?.host ?? host,
      before: after === undefined ? before : [after],
      lines,
      isHarmed: place === 0 && story !== undefined,
    };
    // The picture shows the machine once it has done what the lines say.
    const side = sideOf(
      run,
      focused,
      story,
      Math.max(record, lines.at(-1)?.record ?? 0),
      lines.map((line) => line.host),
    );
    return { ...side, step };
  });
}

function atHarm(lead: Recording, other: Recording, story: Story): Pairing {
  const [own = [], others = []] = [lead, other].map((run) => indexOf(run).operations);
  const operation = operationOf(lead);
  const counterpart = operation && counterpartOf(operation, own, others);
  const moment = operation?.answered ?? decisiveStep(story)?.record ?? lead.records.length - 1;
  const elapsed = (lead.records[moment]?.time ?? 0) - startOf(lead);
  const until = startOf(other) + elapsed;
  const then =
    counterpart?.answered ??
    Math.max(
      0,
      other.records.findLastIndex(({ time }) => time <= until),
    );
  const sideAt = (run: Recording, at: number, shown: OperationScene | undefined): Side => ({
    ...sideOf(run, lead, story, at, shown === undefined ? [] : [shown.host, shown.node ?? ""]),
    operation: shown,
  });
  const sides = [sideAt(lead, moment, operation), sideAt(other, then, counterpart)];
  if (counterpart !== undefined) return { by: "operation", sides };
  return { by: then === other.records.length - 1 ? "end" : "time", elapsed, sides };
}

/** Returns the time at which the clients began. */
function startOf({ records }: Recording): number {
  return records.find(({ data }) => data.kind === "client-invoked")?.time ?? 0;
}

function sideOf(
  run: Recording,
  lead: Recording,
  story: Story | undefined,
  moment: number,
  also: readonly string[],
): Side {
  const told = story && focusOf(lead, run);
  const film = new Film(run, { machines: [...(told?.machines ?? run.machines.nodes), ...also], keys: told?.keys });
  return { film, moment, operation: undefined };
}

/** Returns the same step of the same client in another run of the plan; undefined if the client never came to it. */
function counterpartOf(
  operation: OperationScene,
  own: readonly OperationScene[],
  others: readonly OperationScene[],
): OperationScene | undefined {
  const isAlike = ({ host, op, key }: OperationScene): boolean =>
    host === operation.host && op === operation.op && key === operation.key;
  const [mine, theirs] = [own.filter(isAlike), others.filter(isAlike)];
  // The verifier repeats a read until it is answered, so it is its last reads that correspond.
  return operation.host === VERIFIER && operation === mine.at(-1) ? theirs.at(-1) : theirs[mine.indexOf(operation)];
}
