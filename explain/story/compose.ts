/** Builds the body of a story from a causal chain: keeps the most important clues as steps, orders them, and adds the cause ("Why"). */
import { recordsIn } from "../facts/events.ts";
import { isTakeover } from "../facts/leaders.ts";
import { isDown } from "../facts/outages.ts";
import { factOf, isSameEvent, Weight, type Clue, type CausalChain } from "./clues.ts";
import { evidenceOf, isSameFact, machinesIn, type Fact } from "./fact.ts";
import type { ToldRun } from "./told-run.ts";
import type { FurtherClues } from "./on-the-way/list-further.ts";
import { listCauses } from "./steps/step-causes.ts";
import { findRowOfStep } from "./steps/step-row.ts";
import { chosenSteps, decisiveStep, MAX_STEPS, type Story, type StoryStep } from "./story.ts";

/** The most steps that come from the finding's own causal chain. The rest are kept for faults, roles and decisions. */
export const MAX_FOLLOWED = 7;

export type Body = Omit<Story, "title">;

/**
 * Chooses the steps of a story from the clues of a causal chain.
 *
 * @param complete returns the clues that are added to the chosen ones, beyond `maxSteps`
 */
export function compose(
  run: ToldRun,
  chain: CausalChain & ({ readonly why: Fact } | { readonly seen: Fact }),
  maxSteps = MAX_FOLLOWED,
  complete?: (told: readonly Clue[]) => FurtherClues,
): Body {
  const { nodes, disks, clients } = run.machines;
  const all = [...clients, ...nodes, ...disks];
  const told = new Map<Clue, StoryStep>();
  const addStep = (clue: Clue, isFurther = false): void => {
    const { record, host = record.host, wrong = false, protects } = clue;
    const fact = factOf(clue);
    // If a copy changes untraced, its clue has an unrelated record.
    const own = (clue.observed ?? record).event === record.event ? [record.index] : [];
    const named = machinesIn(fact, all);
    const hosts = [...new Set(named.includes(host) || named.length === 0 ? [host, ...named] : named)];
    const { time, event } = clue.observed ?? record;
    // The records of a simulator's step show why a copy was lost in it, so the loss is placed after them.
    const last =
      clue.observed && clue.host !== undefined
        ? recordsIn(run, time, time).findLast((each) => each.event === event)
        : undefined;
    const causes = chain.isRecorded === true && !clue.act ? [] : listCauses(run, clue, [...told.values()], chain.turns);
    told.set(clue, {
      record: (last ?? record).index,
      time: clue.time ?? time,
      event,
      hosts,
      wrong,
      fact,
      evidence: sortIndexes([...own, ...evidenceOf(fact)]),
      ...(protects && { protects }),
      ...(causes.length > 0 && { causes }),
      ...(clue.log !== undefined && clue.log.length > 0 && { log: clue.log }),
      ...(isFurther && { added: clue.weight < Weight.ESSENTIAL ? "optional" : "essential" }),
    });
  };
  for (const clue of rankClues(liftTakeover(chain))) {
    if (told.size >= (clue.weight < Weight.IMPORTANT ? Math.min(maxSteps, MAX_STEPS) : maxSteps)) break;
    addStep(clue);
  }
  const { clues: further = [], unlisted = 0 } = complete?.([...told.keys()]) ?? {};
  for (const clue of rankClues(further)) addStep(clue, true);
  const steps: StoryStep[] = [...told]
    .sort(([one], [other]) => compareImportance(one, other))
    .map(([, step], rank) => ({ ...step, rank }));
  // Steps follow their rows. Only the losses of a crash stay after its step, whose row is that of its last machine.
  const rowOf = (step: StoryStep): number =>
    recordsIn(run, step.time, step.time).some(isDown) ? step.record : findRowOfStep(step, run.trace.records);
  // Within one step of a node, the loss of a copy and the finding come after what caused them.
  const placeOf = ({ wrong, fact }: StoryStep): number => (wrong ? 2 : Number(fact.kind === "lost"));
  steps.sort(
    (a, b) => a.time - b.time || rowOf(a) - rowOf(b) || (a.event ?? 0) - (b.event ?? 0) || placeOf(a) - placeOf(b),
  );
  const why = (chain.why ?? chain.seen) as Fact;
  const shown = chain.why === undefined ? [decisiveStep({ steps }) ?? []].flat() : chosenSteps({ steps });
  const named = new Set([
    ...disks,
    ...(chain.copies?.nodes ?? []),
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
    explained: chain.why !== undefined,
    cause: chain.why && chain.cause,
    evidence: sortIndexes([...shown.map(({ record }) => record), ...evidenceOf(why)]),
    remedy: undefined,
    machines: all.filter((machine) => named.has(machine)),
    keys: chain.keys ?? [],
    copies: chain.copies,
    facts: chain.facts,
    ...(unlisted > 0 && { unlisted }),
  };
}

/** Whatever else must give way, a reader needs the last takeover between a change and the answer that misses it. */
function liftTakeover({ clues, missed, copies }: CausalChain): readonly Clue[] {
  const isLeadTaken = ({ fact, record, act }: Clue): boolean =>
    fact === undefined
      ? isTakeover(record)
      : fact.kind === "took-over" || (fact.kind === "role-taken" && act !== undefined);
  const timeOf = ({ record, time = record.time }: Clue): number => time;
  const between = clues.filter((clue) => isLeadTaken(clue) && timeOf(clue) >= (missed?.change.invoked ?? 0));
  const last = (missed ?? copies) && between.toSorted((a, b) => timeOf(a) - timeOf(b)).at(-1);
  return last === undefined ? clues : [{ ...last, weight: Weight.FIRST }, ...clues.filter((clue) => clue !== last)];
}

function sortIndexes(indexes: readonly number[]): number[] {
  return [...new Set(indexes)].sort((a, b) => a - b);
}

function compareImportance(one: Clue, other: Clue): number {
  const isDecisive = ({ wrong, protects }: Clue): number => Number(wrong === true || protects === true);
  return isDecisive(other) - isDecisive(one) || other.weight - one.weight;
}

/** Returns the distinct clues, the heaviest first. Among equals, the order of the causal chain stays. */
export function rankClues(clues: readonly Clue[]): Clue[] {
  const sorted = clues.toSorted(compareImportance);
  const areEqual = (a: Clue, b: Clue): boolean =>
    a.record.time === b.record.time &&
    (a.fact === undefined && b.fact === undefined ? isSameEvent(a.record, b.record) : isSameFact(factOf(a), factOf(b)));
  // The finding about a crash repeats the error of its event.
  const isEcho = ({ record, wrong }: Clue): boolean =>
    wrong !== true && record.data.kind === "host-crashed" && record === sorted[0]?.record;
  return sorted.filter((clue, at) => sorted.findIndex((other) => areEqual(clue, other)) === at && !isEcho(clue));
}
