/** What a hunt owes before it may pass: its positive controls, the basic kinds of failures, and what an adapter asks for. */
import type { Harm } from "../runs/judge/data-outcome.ts";
import { ENOUGH_PLANNED } from "../runs/results/agreement.ts";
import { CONTROLS, type Control, type LedgerRow } from "../runs/results/ledger.ts";
import type { Counts } from "../runs/results/tally.ts";
import { NOTHING_TESTED, total } from "../runs/results/tested.ts";
import { listSafeActions } from "../scenarios/operator-actions/scenario.ts";
import type { DesignProfile } from "../scenarios/profile/design-profile.ts";
import { hasApplicationNodes, isReplicated } from "../scenarios/profile/node-roles.ts";
import { countTolerated, toleratesKind, type FaultKind } from "../topologies/definition/fault-model.ts";
import type { Topology } from "../topologies/definition/topology.ts";
import { isJudged } from "./hunt-part.ts";
import type { SearchedRun } from "./plan-runner.ts";
import { RACE_WITH_DISK, type HuntSchedule } from "./schedule.ts";
import type { Attempt, Search, SearchSummary } from "./search.ts";

/** The failures that every store meets in production. */
const BASIC_FAULTS: readonly FaultKind[] = ["kill", "power-loss"];
const BASIC_FAULTS_OF_CLUSTER: readonly FaultKind[] = [...BASIC_FAULTS, "partition"];

const HARM_OF_CONTROL: Readonly<Record<Control, Harm>> = {
  "lost-write": "lost-writes",
  "dropped-write": "lost-writes",
  "stale-read": "stale-reads",
};

interface ScheduledHunt {
  readonly design: Topology;
  readonly profile: DesignProfile;
  readonly schedule: HuntSchedule;
  readonly seed: number;
}

/** Takes the rows of its controls out of a run, because the hunt owes them as a whole, and no single scenario does. */
export function separateControls(run: SearchedRun): Pick<Attempt, "run" | "controls"> {
  if (run.tested?.ledger === undefined) return { run };
  const { ledger: controls, ...tested } = run.tested;
  return { run: { ...run, tested }, controls };
}

/**
 * Only a run that passes gets a control, and a known bug may leave no such run with a crash. The checks have then caught
 * that harm in earnest, so its control is not owed.
 */
export function listOwedControls(search: Search): LedgerRow[] {
  const harms = search.summarize().entries.flatMap(({ data }) => data?.harms ?? []);
  const seen = CONTROLS.filter((name) => harms.some(({ harm, allowed }) => !allowed && harm === HARM_OF_CONTROL[name]));
  return search.controls.filter(({ name, done }) => done || !seen.some((each) => each === name));
}

export function listOwedFailures({ design, profile, schedule, seed }: ScheduledHunt, search: Search): LedgerRow[] {
  const summary = search.summarize();
  const items = schedule.planChecklist(seed)?.items.filter(({ isBasic }) => isBasic);
  const ofItems = items?.map(({ id, kind }) => oweFailure(kind, isJudged(search.items.get(id))));
  // The users of an application want its rules tested, and not its database.
  if (ofItems !== undefined && hasApplicationNodes(profile)) return ofItems;
  return [
    ...(ofItems ?? listStall(schedule, summary)),
    ...listBasicFaults(design, profile, summary.counts),
    ...listDeclared(design, summary.counts),
  ];
}

/**
 * A model has no checklist, whose items would stall a sync and take all unsynced data. A stall in any other scenario does
 * not count, because no such power loss follows it.
 */
function listStall({ tried }: HuntSchedule, { entries }: SearchSummary): LedgerRow[] {
  if (!tried.some(({ name }) => name === RACE_WITH_DISK)) return [];
  const hasRun = entries.some(({ scenario }) => scenario === RACE_WITH_DISK);
  return [oweFailure("disk-stall", hasRun)];
}

function listBasicFaults({ faultModel }: Topology, profile: DesignProfile, counts: Counts): LedgerRow[] {
  return (isReplicated(profile) ? BASIC_FAULTS_OF_CLUSTER : BASIC_FAULTS)
    .filter((name) => countTolerated(faultModel, name, profile.nodes) > 0)
    .map((name) => oweFailure(name, hasFired(name, counts)))
    .filter(({ name, done }) => done || !isAlwaysWithheld(name, counts));
}

function oweFailure(name: string, done: boolean): LedgerRow {
  return { kind: "checklist", name, done };
}

function hasFired(kind: FaultKind, { faults }: Counts): boolean {
  return faults.some((each) => each.class === kind && each.fired > 0);
}

/** A fault model may list a kind of fault, although its function `allows` refuses that fault in every state. */
function isAlwaysWithheld(name: string, { tested = NOTHING_TESTED }: Counts): boolean {
  const withheld = tested.missedFaults.filter((each) => each.class === name && each.reason === "withheld");
  return total(withheld, ({ count }) => count) >= ENOUGH_PLANNED;
}

/** Lists what an adapter has asked for. No hunt injects a fault outside the fault model, or accepts a loss of data. */
function listDeclared(design: Topology, { tested }: Counts): LedgerRow[] {
  return (tested?.goals ?? []).flatMap(({ kind, name, count }): LedgerRow[] => {
    if (kind === "declared-faults" && toleratesKind(design.faultModel, name as FaultKind))
      return [{ kind: "declared-fault", name, done: count > 0 }];
    const isOwedAction = kind === "actions" && listSafeActions(design).includes(name);
    return isOwedAction ? [{ kind: "action", name, done: count > 0 }] : [];
  });
}
