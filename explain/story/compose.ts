/** Turns the clues of a trail into the steps and the "Why" of a story, with only the sentences that the run proves. */
import type { Message } from "../../host/text/message.ts";
import { isMessageId } from "../../messages/english.ts";
import { shownValues, statesTheSame } from "../../messages/shown-values.ts";
import { recordsIn, type StoryRecord } from "../facts/events.ts";
import { isDown } from "../facts/outages.ts";
import { eventAt, storyMessage, Weight, type Clue, type Trail } from "./clues.ts";
import type { Sources } from "./evidence/evidence.ts";
import { prove } from "./evidence/prove.ts";
import type { FurtherClues } from "./on-the-way/list-further.ts";
import { listCauses } from "./steps/step-causes.ts";
import { findRowOfStep } from "./steps/step-row.ts";
import { decisiveStep, MAX_STEPS, type Story, type StoryStep } from "./story.ts";

/** The most steps that come from the finding's own trail. The rest are kept for faults, roles and decisions. */
export const MAX_FOLLOWED = 7;

export type Body = Omit<Story, "title">;

/**
 * Builds a story from the sentences that the run proves. If the sentence of a chosen step fails, no cause is named.
 *
 * @param complete returns the clues that are added to the chosen ones, beyond `maxSteps`
 */
export function compose(
  sources: Sources,
  trail: Trail,
  maxSteps = MAX_FOLLOWED,
  complete?: (told: readonly Clue[]) => FurtherClues,
): Body {
  const { nodes, disks, clients } = sources.machines;
  const all = [...clients, ...nodes, ...disks];
  const omitted: string[] = [];
  const proven = (message: Message | undefined, at: StoryRecord | undefined) => {
    if (message === undefined) return undefined;
    const evidence = at && prove(sources, message, at);
    if (evidence === undefined) omitted.push(message.id);
    return evidence && { message: message === sources.reported ? quoteFinding(message) : message, evidence };
  };
  const told = new Map<Clue, StoryStep>();
  const addStep = (clue: Clue, isFurther = false): void => {
    const { record, host = record.host, message: own = eventAt(record), wrong = false, protects } = clue;
    // If a copy changes untraced, its clue has an unrelated record.
    const found = clue.observed
      ? { message: own, evidence: clue.observed.event === record.event ? [record.index] : [] }
      : (proven(own, record) ?? (wrong ? proven(sources.reported, record) : undefined));
    if (found === undefined) return;
    const named = machinesIn(found.message, all);
    const hosts = [...new Set(named.includes(host) || named.length === 0 ? [host, ...named] : named)];
    const { time, event } = clue.observed ?? record;
    // The records of a simulator's step show why a copy was lost in it, so the loss is placed after them.
    const last =
      clue.observed && clue.host !== undefined
        ? recordsIn(sources, time, time).findLast((each) => each.event === event)
        : undefined;
    const listed =
      trail.isRecorded === true && !clue.act ? [] : listCauses(sources, clue, [...told.values()], trail.turns);
    const causes = listed.filter(({ message }) => proven(message, record) !== undefined);
    told.set(clue, {
      record: (last ?? record).index,
      time: clue.time ?? time,
      event,
      hosts,
      wrong,
      ...found,
      ...(protects && { protects }),
      ...(causes.length > 0 && { causes }),
      ...(clue.log !== undefined && clue.log.length > 0 && { log: clue.log }),
      ...(isFurther && { added: clue.weight < Weight.ESSENTIAL ? "optional" : "essential" }),
    });
  };
  for (const clue of rankClues(trail.clues)) {
    if (told.size >= (clue.weight < Weight.IMPORTANT ? Math.min(maxSteps, MAX_STEPS) : maxSteps)) break;
    addStep(clue);
  }
  // The cause does not rest on the added steps.
  const isProven = omitted.length === 0;
  const { clues: further = [], unlisted = 0 } = complete?.([...told.keys()]) ?? {};
  for (const clue of rankClues(further)) addStep(clue, true);
  const steps: StoryStep[] = [...told]
    .sort(([one], [other]) => compareImportance(one, other))
    .map(([, step], rank) => ({ ...step, rank }));
  // Steps follow their rows. Only the losses of a crash stay after its step, whose row is that of its last machine.
  const rowOf = (step: StoryStep): number =>
    recordsIn(sources, step.time, step.time).some(isDown) ? step.record : findRowOfStep(step, sources.trace.records);
  // Within one step of a node, the loss of a copy and the finding come after what caused them.
  const placeOf = ({ wrong, message }: StoryStep): number =>
    wrong ? 2 : Number(message.id.startsWith("story-copies-lost-"));
  steps.sort(
    (a, b) => a.time - b.time || rowOf(a) - rowOf(b) || (a.event ?? 0) - (b.event ?? 0) || placeOf(a) - placeOf(b),
  );
  const at = sources.trace.records[decisiveStep({ steps })?.record ?? -1];
  const isRead = trail.copies !== undefined || trail.isRead === true;
  const counted = isRead && trail.why ? { message: trail.why, evidence: steps.map(({ record }) => record) } : undefined;
  const cause = isProven ? (counted ?? proven(trail.why, at)) : undefined;
  const reported = {
    message: quoteFinding(sources.reported ?? storyMessage("none")),
    evidence: at === undefined ? [] : [at.index],
  };
  const { message: why, evidence } = cause ?? proven(trail.seen, at) ?? reported;
  const named = new Set([
    ...disks,
    ...(trail.copies?.nodes ?? []),
    ...steps.flatMap(({ hosts }) => hosts),
    ...machinesIn(why, all),
  ]);
  return {
    finding: undefined,
    harm: undefined,
    safe: false,
    claim: undefined,
    steps,
    why,
    explained: cause !== undefined,
    cause: cause && trail.cause,
    evidence,
    omitted,
    remedy: undefined,
    machines: all.filter((machine) => named.has(machine)),
    keys: trail.keys ?? [],
    copies: trail.copies,
    facts: trail.facts,
    ...(unlisted > 0 && { unlisted }),
  };
}

/** Makes a checker's sentence a part of the story, so that its times are given in the same way. */
export function quoteFinding(reported: Message): Message {
  return isMessageId(reported.id) && !reported.id.startsWith("explain-")
    ? storyMessage("reported", {}, { reported })
    : reported;
}

function compareImportance(one: Clue, other: Clue): number {
  const isDecisive = ({ wrong, protects }: Clue): number => Number(wrong === true || protects === true);
  return isDecisive(other) - isDecisive(one) || other.weight - one.weight;
}

/** Returns the distinct clues, the heaviest first. Among equals, the order of the trail stays. */
export function rankClues(clues: readonly Clue[]): Clue[] {
  const sorted = clues.toSorted(compareImportance);
  const areEqual = (a: Clue, b: Clue): boolean =>
    a.record.time === b.record.time && statesTheSame(a.message ?? eventAt(a.record), b.message ?? eventAt(b.record));
  // The finding about a crash repeats the error of its event.
  const isEcho = ({ record, wrong }: Clue): boolean =>
    wrong !== true && record.data.kind === "host-crashed" && record === sorted[0]?.record;
  return sorted.filter((clue, at) => sorted.findIndex((other) => areEqual(clue, other)) === at && !isEcho(clue));
}

/** The parameters that name no machine, even without the format of a stored value. */
const NO_MACHINE = /^(value|shown|old|otherValue|role)$/;

/** Returns the machines that a message names, in the order in which it does. A value such as "writer-3" names none. */
function machinesIn(message: Message, machines: readonly string[]): string[] {
  const words = shownValues(message).flatMap(([name, value, format]) =>
    format === "value" || NO_MACHINE.test(name) ? [] : value.split(/[^\p{L}\p{N}_-]+/u),
  );
  return [...new Set(words.filter((word) => machines.includes(word)))];
}
