import type { Message } from "../../host/text/message.ts";
import { judgedHarmOf, type JudgedHarm } from "../../runs/judge/data-outcome.ts";
import { accessesOf } from "../../runs/plans/operation-table.ts";
import type { Finding, Shown } from "../../runs/scenario.ts";
import type { IdAfter } from "../../messages/english.ts";
import { titleMessage } from "../describe-problem.ts";
import { quoteReplies } from "./answering-node.ts";
import { cluesBehind } from "./steps/behind-steps.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "./clues.ts";
import { compose, extendWhy, MAX_FOLLOWED, quoteFinding, rankClues, type Body } from "./compose.ts";
import { is, recordsIn, type StoryRecord } from "../facts/events.ts";
import type { Sources } from "./evidence/evidence.ts";
import { PROOFS, prove } from "./evidence/prove.ts";
import type { FieldChange } from "../facts/field-history.ts";
import { explainFiles } from "./files/explain-files.ts";
import { followContents } from "./trails/follow-contents.ts";
import { followContradiction } from "./trails/follow-contradiction.ts";
import { followFiles, trailOf } from "./trails/follow-files.ts";
import { followOutage, withOnlyDisk } from "./trails/follow-outage.ts";
import { roleClues } from "./steps/follow-roles.ts";
import { followStall } from "./trails/follow-stall.ts";
import { followCrash, followState } from "./trails/follow-state.ts";
import { storeClues } from "./steps/follow-stores.ts";
import { followValue } from "./trails/follow-value.ts";
import { lineagesOf } from "../facts/lineage.ts";
import { hasHeldKey, lostFileClues } from "./files/lost-files.ts";
import { describeStruckProgram, focusFaults, neededFaults } from "./reruns/needed-faults.ts";
import { listFurther } from "./on-the-way/list-further.ts";
import { keysOf } from "./on-the-way/operations.ts";
import { markOverlaps } from "./on-the-way/overlaps.ts";
import { scopeOf } from "./on-the-way/scope.ts";
import { operatorClues } from "./steps/operator-steps.ts";
import { followProgramEnd, followReportedFailure, programClues } from "./steps/program-steps.ts";
import { addCopies } from "./protection/acknowledgement.ts";
import { followProtection, type ProtectionScope } from "./protection/follow-protection.ts";
import { sqlErrorClues } from "./statements/failed-statement.ts";
import { findCluster } from "./replication/cluster.ts";
import { followReplication } from "./replication/follow-replication.ts";
import { listHealingSteps, listRoleSteps } from "./replication/turn-steps.ts";
import { focusOnRace, labelSteps, omitReplies, tellStatements } from "./statements/tell-statements.ts";
import { decisiveStep, MAX_CLUSTER_STEPS, MAX_LIFELINE_STEPS, MAX_STEPS, type Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { propertiesOf } from "../../runs/judge/finding-table.ts";
import { followCalls } from "./trails/follow-calls.ts";

/** Whether a finding is told as a stall. If a read has shown that nodes did not converge, its value is followed. */
function isStall({ kind, operation }: Finding): boolean {
  return propertiesOf(kind).follows === "stall" && (kind !== "no-convergence" || operation === undefined);
}

/**
 * Whether experiments on the nodes' own files are to find the cause. The last words of a program that has crashed name
 * none. The story of a model has its stores, unless it keeps all its data in its own files.
 */
function needsExperiments(run: ToldRun, { kind }: Finding, { why }: Trail, isMissed: boolean): boolean {
  if (run.machines.disks.length > 0) return false;
  if (run.isCompiled) return why === undefined || propertiesOf(kind).harms === undefined;
  return isMissed && why === undefined && (run.fileEdits?.length ?? 0) > 0;
}

/**
 * Tells the story of a finding.
 *
 * @param isBroken false if it is only the evidence of a harm that the mode allows
 */
// oxlint-disable-next-line complexity
export async function tellFinding(
  run: ToldRun,
  finding: Finding,
  judged: JudgedHarm | undefined,
  isBroken: boolean,
): Promise<Story> {
  let [fields, known]: [readonly FieldChange[], number] = [[], -1];
  const fieldsUntil = async (event: number, only?: "roles"): Promise<readonly FieldChange[]> => {
    if (only !== undefined) return run.fieldsUntil(event, only);
    if (event > known) [fields, known] = [await run.fieldsUntil(event), event];
    return fields.filter((change) => change.event <= event);
  };
  const found = quoteReplies(run, await follow({ ...run, fieldsUntil }, finding));
  const cluster = await findCluster(run);
  const replicated = cluster && (await followReplication(cluster, finding, found));
  if (replicated !== undefined) {
    const sources = { ...run, fields: [], reported: finding.message };
    const story = compose(sources, replicated.trail, MAX_CLUSTER_STEPS, (chosen) =>
      listFurther(run, { keys: [], spaces: [] }, replicated.faults, chosen, "faults"),
    );
    const steps = markOverlaps(sources, story.steps);
    const faults = replicated.faults.summary;
    const named = extendWhy(sources, story, describeStruckProgram(run, replicated.faults));
    return { ...named, ...nameFinding(finding, judged, isBroken), steps, faults, isOfCluster: true };
  }
  const trail = judged?.all === true ? withOnlyDisk(run, finding, found) : withStoppedClock(run, finding, found);
  // If one machine's outage stops the writes, what else befell the others is beside the point.
  const least = judged?.harm === "offline" ? Weight.ESSENTIAL : Weight.BACKGROUND;
  // The record of copies has the stores and the roles, which other stories look up in the trace and in a further run.
  const isCounted = trail.copies !== undefined;
  const followed = rankClues(trail.clues.filter(({ weight }) => weight >= least)).slice(
    0,
    isCounted || trail.needsAllClues === true ? undefined : MAX_FOLLOWED,
  );
  const [marked] = followed;
  const at = marked?.record;
  const event = at?.event ?? 0;
  const write = run.operations[Number((trail.seen ?? trail.why)?.params["operation"] ?? finding.related?.[0])];
  const stores = isCounted ? [] : storeClues(run, write, at);
  const isMissed =
    at !== undefined && (trail.seen?.params["operation"] !== undefined || judged?.harm === "lost-writes");
  const witness = run.trace.records[Number(trail.seen?.params["witnessRecord"])];
  const bytes =
    at !== undefined && stores.length === 0 && needsExperiments(run, finding, trail, isMissed)
      ? await explainFiles(run, { finding, at, missed: isMissed ? write : undefined, witness })
      : undefined;
  const isAlone = run.machines.nodes.length === 1;
  const faults = await neededFaults(
    run,
    finding,
    [...followed, ...stores, ...(bytes?.clues ?? [])],
    isAlone && bytes?.why !== undefined,
  );
  const { clues: struck, isOfOmittedFault } = faults;
  const strikes = faults.needed.map(({ strike }) => strike);
  const own = followed.filter(
    (clue) =>
      clue.wrong === true ||
      clue.observed !== undefined ||
      !(isOfOmittedFault(clue) || struck.some(({ record }) => record === clue.record)),
  );
  if (event > known && !isCounted)
    fields = [...fields, ...(await run.fieldsUntil(event, "roles")).filter((each) => each.event > known)];
  const around = [...(faults.summary.complete ? struck : []), ...own, ...stores];
  let roles: Clue[] = [];
  if (cluster !== undefined && cluster.reigns.length > 0 && at !== undefined) {
    const since = Math.min(...[...around, ...struck].map(({ record }) => record.time));
    roles = [...listRoleSteps(cluster, since, at), ...listHealingSteps(cluster, faults, at)];
  } else if (!isCounted && !(run.isCompiled && isAlone)) roles = roleClues(run, fields, around);
  // A story with too many steps drops the last clues, so those that show two primaries at once come early.
  const steps = [...own, ...roles.filter(({ message }) => message?.id === "story-role-shared"), ...stores, ...roles];
  // Look for no wrong decision behind a stall, whose marked step is only the end of the wait, or behind an allowed harm
  // whose cause is known.
  const behind =
    isStall(finding) || (!isBroken && trail.why !== undefined)
      ? []
      : cluesBehind(run, finding, { ...trail, clues: steps });
  // Beside a proven cause of another kind, such as a replica that lagged, the losses of files would only mislead.
  const mayConcernFiles =
    trail.why === undefined ||
    finding.kind === "node-crashed" ||
    own.some(({ record }) => is(record, "program-hangs")) ||
    (trail.copies?.changes.some(({ lostBy }) => lostBy === "restart") ??
      own.some(({ record }) => is(record, "database-opened")));
  const isRelevant = (loss: StoryRecord): boolean => !isMissed || (write !== undefined && hasHeldKey(run, loss, write));
  const losses = mayConcernFiles && bytes === undefined ? lostFileClues(run, strikes, at, isRelevant) : [];
  const statements = tellStatements(run, finding, faults.needed, (bytes?.why ?? trail.why) !== undefined);
  const { interleaving } = statements ?? {};
  // Beside the statements that show a race, the server's log and the other operations would only distract.
  const isRace = run.isCompiled && interleaving?.isDecisive === true;
  // A cycle may come from a fault long before its transactions, such as one that has made a replica lag.
  const focused = isRace && interleaving.edges.length === 0 ? focusFaults(run, faults, interleaving) : faults;
  const logged = run.isCompiled && !isRace && marked !== undefined ? programClues(run, marked, write) : [];
  const ofProgram = logged.filter(({ weight }) => weight >= (bytes?.leastWeight ?? Weight.BACKGROUND));
  // A likely mistake in a user's code proves no cause, but it is the first thing to look at.
  const suspect = recordsIn(run, 0, finding.time).find((record) => is(record, "promise-read", "unknown-field-read"));
  own.push(...clueAt(isBroken ? suspect : undefined, Weight.ESSENTIAL));
  if (run.isCompiled && at !== undefined) own.push(...sqlErrorClues(run, finding), ...operatorClues(run, at));
  const sources = { ...run, fields, reported: finding.message };
  const leading = bytes === undefined ? [...focused.clues, ...own] : [...own, ...bytes.clues, ...focused.clues];
  // Only a workload's judge can say what its calls lack, so its sentence stays beside the cause.
  const symptom =
    bytes?.why !== undefined && isMissed && trail.seen === undefined ? [quoteFinding(finding.message)] : [];
  const operations = [finding.operation ?? [], finding.related ?? []]
    .flat()
    .flatMap((each) => run.operations[each] ?? []);
  const keys = trail.keys?.length ? trail.keys : operations.flatMap(keysOf);
  const spaces = operations.flatMap(accessesOf).map(({ space }) => space);
  const clues = [...leading, ...losses.slice(0, 1), ...ofProgram, ...losses, ...steps, ...behind];
  const ofStatements = statements?.clues.filter(({ record }) => !clues.some((each) => each.record === record)) ?? [];
  const story = compose(
    sources,
    {
      ...trail,
      why: bytes?.why ?? trail.why,
      seen: trail.seen ?? statements?.conclusion,
      ...(bytes && { facts: [...symptom, ...bytes.facts, ...(trail.facts ?? [])] }),
      clues: isRace ? omitReplies([...ofStatements, ...clues]) : [...clues, ...ofStatements],
    },
    isCounted ? MAX_LIFELINE_STEPS : MAX_STEPS + Math.max(0, followed.length - MAX_FOLLOWED),
    (chosen) => listFurther(run, { keys, spaces }, focused, chosen, isRace ? "faults" : scopeOf(run)),
  );
  let told = story.steps;
  if (isRace) told = focusOnRace(sources, told, interleaving);
  else if (scopeOf(run) !== "faults") told = markOverlaps(sources, told);
  return {
    ...extendWhy(sources, story, describeStruckProgram(run, focused)),
    steps: interleaving === undefined ? told : labelSteps(sources, told, interleaving),
    ...(interleaving && { interleaving }),
    faults: focused.summary,
    ...nameFinding(finding, judged, isBroken),
    claim: (story.explained ? trail.claim : undefined) ?? finding.claim,
  };
}

function nameFinding(finding: Finding, judged: JudgedHarm | undefined, isBroken: boolean) {
  return {
    ...(finding.build && { build: finding.build }),
    finding: isBroken ? finding.kind : undefined,
    ...(finding.name && { name: finding.name }),
    harm: judged && judgedHarmOf(judged),
    claim: finding.claim,
    title: titleOf(finding),
  };
}

/** The summaries name the invariant after the title, so the story does the same. */
function titleOf(finding: Finding): Message {
  const [title, { invariant }] = [titleMessage(finding), finding.message.params];
  const isOfInvariant = finding.kind === "invariant-broken" && invariant !== undefined;
  return isOfInvariant ? storyMessage("title-of-invariant", { invariant }, { title }) : title;
}

/** Takes the first title that holds. One without a proof of its own only names the proven cause. */
function chooseTitle(
  sources: Sources,
  body: Body,
  ids: readonly IdAfter<"story-title-">[],
  params: Message["params"] = {},
) {
  const at = sources.trace.records[decisiveStep(body)?.record ?? -1];
  for (const title of ids.map((id) => storyMessage(`title-${id}`, params))) {
    const own = title.id in PROOFS ? at && prove(sources, title, at) : [];
    if (own !== undefined) return { title, evidence: [...new Set([...body.evidence, ...own])].sort((a, b) => a - b) };
  }
  return { title: storyMessage("title-illustration") };
}

/** Tells what a scenario is about, in a run that breaks no promise. */
export function tellIllustration(run: ToldRun, shown: Shown): Story {
  const sources = { ...run, fields: [], reported: shown.message };
  return { ...compose(sources, trailOf(shown, false)), claim: shown.claim, title: storyMessage("title-illustration") };
}

/** Tells how the design protected the data of a run; undefined if the trace proves no danger to it. */
export async function tellProtection(base: ToldRun, scope: ProtectionScope = {}): Promise<Story | undefined> {
  const run = { ...base, lineageOf: lineagesOf(base) };
  const sources = { ...run, fields: [], reported: undefined };
  for await (const found of followProtection(run, scope)) {
    // Recording the copies repeats the run, so the trace must prove the rest of the story first.
    const proven = compose(sources, found, MAX_STEPS);
    if (!proven.explained) continue;
    const story = compose(sources, await addCopies(run, found), MAX_STEPS);
    const evidence = [...proven.evidence, ...story.evidence];
    return { ...story, safe: true, ...chooseTitle(sources, { ...proven, evidence }, found.titles, found.why.params) };
  }
  return undefined;
}

/** Chooses what to follow: a file, the data of two replicas, a value that was read, a crash, a stall, or the state of nodes. */
async function follow(run: ToldRun, finding: Finding): Promise<Trail> {
  const { kind, operation } = finding;
  const special =
    followCalls(run, finding) ??
    followContradiction(run, finding) ??
    followFiles(run, finding) ??
    (await followContents(run, finding));
  if (special !== undefined) return special;
  if (kind === "node-crashed") return followProgramEnd(run, finding) ?? followCrash(run, finding);
  if (kind === "handler-panicked" || kind === "assertion-broken")
    return followReportedFailure(run, finding) ?? followState(run, finding);
  if (isStall(finding)) return (await followOutage(run, finding)) ?? followStall(run, finding);
  const isOfState = operation === undefined || propertiesOf(kind).follows === "state";
  if (isOfState) return followState(run, finding);
  return followValue(run, finding);
}

/**
 * Adds to a trail that the clock of the node that answered had stopped, if some step of the trail happened meanwhile.
 * Without this, nobody could see why the node acted as if no time had passed.
 */
function withStoppedClock(run: ToldRun, { operation = -1 }: Finding, trail: Trail): Trail {
  const { node: host, completed = 0 } = run.operations[operation] ?? {};
  const own = recordsIn(run, 0, completed).filter((record) => record.host === host);
  const wakes = own.findLast(({ data }) => data.kind === "host-resumed" && data.clock === "stopped");
  const stops = own.findLast(({ data, index }) => data.kind === "host-paused" && index < (wakes?.index ?? 0));
  if (wakes === undefined || stops === undefined) return trail;
  if (!trail.clues.some(({ record }) => record.time > stops.time && record.time < wakes.time)) return trail;
  const params = { host: wakes.host, lasted: wakes.time - stops.time, wakeRecord: wakes.index };
  return {
    ...trail,
    clues: [
      { record: stops, weight: Weight.ESSENTIAL, message: storyMessage("clock-stops", params) },
      { record: wakes, weight: Weight.ESSENTIAL, message: storyMessage("clock-goes-on", params) },
      ...trail.clues,
    ],
    why: trail.why && storyMessage("why-clock-stopped", params, { why: trail.why }),
  };
}
