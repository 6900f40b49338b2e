/** Turns the causal chain of a finding into a story, adding the related faults, leader changes, file calls, logs and SQL statements. */
import type { RecordedOperation } from "../../runs/clients/operation-log.ts";
import type { JudgedHarm } from "../../runs/judge/data-outcome.ts";
import { propertiesOf } from "../../runs/judge/finding-table.ts";
import { accessesOf } from "../../runs/plans/operation-table.ts";
import type { Finding } from "../../runs/scenario.ts";
import { findBeginning, is, recordsIn, type StoryRecord } from "../facts/events.ts";
import type { FieldChange } from "../facts/field-history.ts";
import { clueAt, reportedBy, Weight, type Clue, type CausalChain } from "./clues.ts";
import { compose, MAX_FOLLOWED, rankClues, type Body } from "./compose.ts";
import { explainFiles, type FilesChain } from "./files/explain-files.ts";
import { explainNoSync, hasHeldKey, lostFileClues } from "./files/lost-files.ts";
import { listFurther } from "./on-the-way/list-further.ts";
import { keysOf } from "./on-the-way/operations.ts";
import { markOverlaps } from "./on-the-way/overlaps.ts";
import { scopeOf } from "./on-the-way/occurrence.ts";
import type { Cluster } from "./replication/cluster.ts";
import { listHealingSteps, listRoleSteps } from "./replication/turn-steps.ts";
import { describeTargetProgram, focusFaults, neededFaults, type StoryFaults } from "./reruns/needed-faults.ts";
import { listChangeSteps } from "./statements/application-steps.ts";
import { sqlErrorClues } from "./statements/failed-statement.ts";
import { focusOnRace, labelSteps, omitReplies, tellStatements } from "./statements/tell-statements.ts";
import { withCompactions } from "./steps/compaction-steps.ts";
import { cluesBehind, storeClues } from "./steps/follow-stores.ts";
import { roleClues, operatorClues } from "./steps/follow-roles.ts";
import { programClues } from "./steps/program-steps.ts";
import { MAX_LIFELINE_STEPS, MAX_STEPS } from "./story.ts";
import { findInterrupted, isAimed } from "./chains/broken-procedure.ts";
import { findCutLog } from "./chains/unsynced-log.ts";
import type { ToldRun } from "./told-run.ts";
import { isStall } from "./chains/follow-stall.ts";

/** What a story is about. */
export interface Subject {
  readonly run: ToldRun;
  readonly finding: Finding;
  readonly judged: JudgedHarm | undefined;
  /** False if the finding is only the evidence of a harm that the mode allows. */
  readonly isBroken: boolean;
  readonly cluster: Cluster | undefined;
  /** Returns the changes of state that the causal chain has looked up, and those of the roles up to an event. */
  readonly fieldsUntil: (event: number) => Promise<readonly FieldChange[]>;
}

/** A causal chain with what the further runs have added. */
interface Inquiry extends Subject {
  readonly chain: CausalChain;
  /** The causal chain's own steps, of which the first is the marked one. */
  readonly followed: readonly Clue[];
  readonly at: StoryRecord | undefined;
  readonly write: RecordedOperation | undefined;
  /** Whether the marked step lacks `write`. */
  readonly isMissed: boolean;
  readonly stores: readonly Clue[];
  readonly files: FilesChain | undefined;
  readonly faults: StoryFaults;
}

export async function tellChain(subject: Subject, found: CausalChain): Promise<Body> {
  const inquiry = await inquire(subject, withCompactions(subject.run, found));
  const { run, finding, chain, followed, at, files, faults } = inquiry;
  // The record of copies has the stores and the roles, which other stories look up in the trace and in a further run.
  const fields = await subject.fieldsUntil(chain.copies === undefined ? (at?.event ?? 0) : -1);
  const statements = tellStatements(run, finding, faults.needed, chain.why !== undefined);
  const { interleaving } = statements ?? {};
  // Beside the statements that show a race, the server's log and the other operations would only distract.
  const isRace = run.isCompiled && interleaving?.isDecisive === true;
  // A cycle may come from a fault long before its transactions, such as one that has made a replica lag.
  const focused = isRace && interleaving.edges.length === 0 ? focusFaults(run, faults, interleaving) : faults;
  const clues = listClues(inquiry, fields, focused, isRace);
  const ofStatements = statements?.clues.filter(({ record }) => !clues.some((each) => each.record === record)) ?? [];
  const operations = [finding.operation ?? [], finding.related ?? []]
    .flat()
    .flatMap((each) => run.operations[each] ?? []);
  const keys = chain.keys?.length ? chain.keys : operations.flatMap(keysOf);
  const spaces = operations.flatMap(accessesOf).map(({ space }) => space);
  const story = compose(
    run,
    {
      ...chain,
      facts: [...(chain.facts ?? []), ...describeTargetProgram(focused)],
      seen: chain.seen ?? statements?.conclusion ?? reportedBy(finding),
      clues: isRace ? omitReplies([...ofStatements, ...clues]) : [...clues, ...ofStatements],
    },
    chain.copies ? MAX_LIFELINE_STEPS : MAX_STEPS + Math.max(0, followed.length - MAX_FOLLOWED),
    (chosen) => listFurther(run, { keys, spaces }, focused, chosen, isRace ? "faults" : scopeOf(run)),
  );
  let { steps } = story;
  if (isRace) steps = focusOnRace(run, steps, interleaving);
  else if (scopeOf(run) !== "faults") steps = markOverlaps(run, steps);
  return {
    ...story,
    ...(interleaving ? { interleaving, steps: labelSteps(run, steps, interleaving) } : { steps }),
    faults: focused.summary,
    claim: story.explained && (files?.why ?? files?.damage) === undefined ? chain.claim : undefined,
  };
}

async function inquire(subject: Subject, found: CausalChain): Promise<Inquiry> {
  const { run, finding, judged } = subject;
  // If one machine's outage stops the writes, what else befell the others is beside the point.
  const least = judged?.harm === "offline" ? Weight.ESSENTIAL : Weight.BACKGROUND;
  const ranked = rankClues(found.clues.filter(({ weight }) => weight >= least));
  const followed = found.copies !== undefined || found.needsAllClues === true ? ranked : ranked.slice(0, MAX_FOLLOWED);
  const at = followed[0]?.record;
  const write = found.missed?.change ?? run.operations[finding.related?.[0] ?? -1];
  const stores = found.copies === undefined ? storeClues(run, write, at) : [];
  const isMissed = at !== undefined && (found.missed !== undefined || judged?.harm === "lost-writes");
  const witness = found.missed?.witness;
  const files =
    at !== undefined && stores.length === 0 && needsExperiments(run, finding, found, isMissed)
      ? await explainFiles(run, { finding, at, missed: isMissed ? write : undefined, witness })
      : undefined;
  const clues = [...followed, ...stores, ...(files?.clues ?? [])];
  const faults = await neededFaults(run, finding, clues, run.machines.nodes.length === 1 && files?.why !== undefined);
  const isOpen = isMissed && found.why === undefined && files === undefined;
  const why = isOpen && write !== undefined ? explainNoSync(run, write, at) : undefined;
  const ofFiles = why === undefined ? files : { clues: [], why: undefined, damage: why, facts: [] };
  const chain = ofFiles === undefined ? found : addFiles(subject, found, ofFiles, isMissed);
  return addOrigin({ ...subject, chain, followed, at, write, isMissed, stores, files, faults });
}

/** In a model, a broken promise may go back to what a needed fault has cut off: a log, or a procedure. */
function addOrigin(inquiry: Inquiry): Inquiry {
  const { run, finding, isBroken, chain, followed, faults } = inquiry;
  if (run.isCompiled || !isBroken) return inquiry;
  const { why, seen = reportedBy(finding), facts = [] } = chain;
  // Unless further runs have tried the faults, only one that was aimed at a step is a suspect.
  const suspects = faults.needed.filter(
    (each) => faults.summary.complete || each.planned.fault.kind === "operator" || isAimed(each),
  );
  const origin =
    (why === undefined ? findCutLog(run, faults.needed) : undefined) ?? findInterrupted(run, suspects, finding.time);
  if (origin === undefined) return inquiry;
  // A cause that the causal chain has found is nearer to the symptom, so it stays the first sentence.
  const told = { why: why ?? origin.fact, facts: [why === undefined ? seen : origin.fact, ...facts] };
  return { ...inquiry, chain: { ...chain, ...told }, followed: [...followed, ...origin.clues] };
}

/**
 * Whether experiments on the nodes' own files are to find the cause. The last words of a program that has crashed name
 * none. The story of a model has its stores, unless it keeps all its data in its own files.
 */
function needsExperiments(run: ToldRun, { kind }: Finding, { why }: CausalChain, isMissed: boolean): boolean {
  if (run.machines.disks.length > 0) return false;
  if (run.isCompiled) return why === undefined || propertiesOf(kind).harms === undefined;
  return isMissed && why === undefined && (run.fileEdits?.length ?? 0) > 0;
}

/** An experiment's cause goes before any other, and then the damage that a node has done to its own files. */
function addFiles({ finding }: Subject, chain: CausalChain, files: FilesChain, isMissed: boolean): CausalChain {
  const why = files.why ?? files.damage;
  if (why === undefined) return { ...chain, facts: [...files.facts, ...(chain.facts ?? [])] };
  // Only a workload's judge can say what its calls lack, so its sentence stays beside the cause.
  const symptom = isMissed && chain.seen === undefined ? [reportedBy(finding)] : [];
  return { ...chain, why, cause: files.why && { kind: "experiment" }, facts: [...symptom, ...(chain.facts ?? [])] };
}

/** Among clues of equal weight, the earlier ones in this list get the room. */
function listClues(inquiry: Inquiry, fields: readonly FieldChange[], shown: StoryFaults, isRace: boolean): Clue[] {
  const { run, finding, isBroken, chain, followed, stores, files, faults } = inquiry;
  const own = followed.filter(
    (clue) =>
      clue.wrong === true ||
      clue.observed !== undefined ||
      !(faults.isOfOmittedFault(clue) || faults.clues.some(({ record }) => record === clue.record)),
  );
  const roles = listRoles(inquiry, fields, [...(faults.summary.complete ? faults.clues : []), ...own, ...stores]);
  // A story with too many steps drops the last clues, so those that show two primaries at once come early.
  const steps = [...own, ...roles.filter(({ fact }) => fact?.kind === "role-shared"), ...stores, ...roles];
  // Look for no wrong decision behind a stall, whose marked step is only the end of the wait, or behind an allowed harm
  // whose cause is known.
  const isSettled = isStall(finding) || (!isBroken && chain.why !== undefined);
  const behind = isSettled ? [] : cluesBehind(run, finding, { ...chain, clues: steps });
  const losses = listFileLosses(inquiry, own);
  // A likely mistake in a user's code proves no cause, but it is the first thing to look at.
  const suspect = recordsIn(run, 0, finding.time).find((record) => is(record, "promise-read", "unknown-field-read"));
  const first = [
    ...own,
    ...clueAt(isBroken ? suspect : undefined, Weight.ESSENTIAL),
    ...listProgramActs(inquiry, isRace),
  ];
  const leading =
    files === undefined || files.clues.length === 0
      ? [...shown.clues, ...first]
      : [...first, ...files.clues, ...shown.clues];
  const [marked] = followed;
  const logged =
    run.isCompiled && !isRace && marked !== undefined ? programClues(run, finding, marked, inquiry.write) : [];
  // What a program logs at its healthy start adds nothing to a known cause of a wrong answer.
  const since = chain.why === undefined || finding.operation === undefined ? 0 : findBeginning(run);
  const ofProgram = logged
    .filter(({ record }) => !is(record, "program-logged") || record.index >= since)
    .filter(({ weight }) => weight >= (files?.leastWeight ?? Weight.BACKGROUND));
  return [...leading, ...losses.slice(0, 1), ...ofProgram, ...losses, ...steps, ...behind];
}

function listRoles(
  { run, cluster, chain, at, faults }: Inquiry,
  fields: readonly FieldChange[],
  around: readonly Clue[],
): Clue[] {
  if (cluster !== undefined && cluster.leaderships.length > 0 && at !== undefined) {
    const since = Math.min(...[...around, ...faults.clues].map(({ record }) => record.time));
    return [...listRoleSteps(cluster, since, at), ...listHealingSteps(cluster, faults, at)];
  }
  const isAlone = run.isCompiled && run.machines.nodes.length === 1;
  return chain.copies !== undefined || isAlone ? [] : roleClues(run, fields, around);
}

/** Returns what an application has sent to its database, and what an operator has done. */
function listProgramActs({ run, finding, chain, at, faults }: Inquiry, isRace: boolean): Clue[] {
  if (!run.isCompiled || at === undefined) return [];
  const [key] = isRace ? [] : (chain.keys ?? []);
  const times = chain.why === undefined ? faults.shown.map(({ injection }) => injection.from) : [];
  return [
    ...(key === undefined ? [] : listChangeSteps(run, key, at, times)),
    ...sqlErrorClues(run, finding),
    ...operatorClues(run, at, faults.allClues),
  ];
}

function listFileLosses(
  { run, finding, chain, at, write, isMissed, files, faults }: Inquiry,
  own: readonly Clue[],
): Clue[] {
  // Beside a proven cause of another kind, such as a replica that lagged, the losses of files would only mislead.
  const mayConcernFiles =
    chain.why === undefined ||
    chain.why.kind === "unsynced" ||
    finding.kind === "node-crashed" ||
    own.some(({ record }) => is(record, "program-hangs")) ||
    (chain.copies?.changes.some(({ lostBy }) => lostBy === "restart") ??
      own.some(({ record }) => is(record, "database-opened")));
  if (!mayConcernFiles || files !== undefined) return [];
  const isRelevant = (loss: StoryRecord): boolean => !isMissed || (write !== undefined && hasHeldKey(run, loss, write));
  return lostFileClues(
    run,
    faults.needed.map(({ injection }) => injection),
    at,
    isRelevant,
  );
}
