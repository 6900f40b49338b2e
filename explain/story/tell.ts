import type { Message } from "../../host/text/message.ts";
import { judgedHarmOf, type JudgedHarm } from "../../runs/judge/data-outcome.ts";
import type { Finding, Shown } from "../../runs/scenario.ts";
import type { IdAfter } from "../../messages/english.ts";
import { titleMessage } from "../describe-problem.ts";
import { quoteReplies } from "./answering-node.ts";
import { storyMessage, Weight, endOf, type Trail } from "./clues.ts";
import { compose, type Body } from "./compose.ts";
import { recordsIn } from "../facts/events.ts";
import type { Sources } from "./evidence/evidence.ts";
import { PROOFS, prove } from "./evidence/prove.ts";
import type { FieldChange } from "../facts/field-history.ts";
import { followContents } from "./trails/follow-contents.ts";
import { followContradiction, followCrash, followState } from "./trails/follow-contradiction.ts";
import { followFiles, trailOf } from "./trails/follow-files.ts";
import { followOutage, withOnlyDisk, followCalls } from "./trails/follow-outage.ts";
import { followStall, isStall } from "./trails/follow-stall.ts";
import { followValue } from "./trails/follow-value.ts";
import { lineagesOf } from "../facts/lineage.ts";
import { followProgramEnd, followReportedFailure } from "./steps/program-steps.ts";
import { addCopies } from "./protection/acknowledgement.ts";
import { followProtection, type ProtectionScope } from "./protection/follow-protection.ts";
import { findCluster } from "./replication/cluster.ts";
import { tellReplication } from "./replication/follow-replication.ts";
import { decisiveStep, MAX_STEPS, type Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { propertiesOf } from "../../runs/judge/finding-table.ts";
import { tellTrail } from "./tell-trail.ts";
import { followStandby } from "./statements/application-steps.ts";

/**
 * Tells the story of a finding.
 *
 * @param isBroken false if it is only the evidence of a harm that the mode allows
 */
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
  const named = nameFinding(finding, judged, isBroken);
  const ofCluster = cluster && (await tellReplication(cluster, finding, found));
  if (ofCluster !== undefined) return { ...ofCluster, ...named };
  const trail = judged?.all === true ? withOnlyDisk(run, finding, found) : withStoppedClock(run, finding, found);
  const withRoles = async (event: number): Promise<readonly FieldChange[]> =>
    event > known
      ? [...fields, ...(await run.fieldsUntil(event, "roles")).filter((each) => each.event > known)]
      : fields;
  const story = await tellTrail({ run, finding, judged, isBroken, cluster, fieldsUntil: withRoles }, trail);
  return { ...story, ...named, claim: story.claim ?? finding.claim };
}

function nameFinding(finding: Finding, judged: JudgedHarm | undefined, isBroken: boolean) {
  const { bound } = finding.message.params;
  return {
    ...(finding.promise === "loss-bounded" && typeof bound === "number" && { lossBound: bound }),
    ...(finding.build && { build: finding.build }),
    finding: isBroken ? finding.kind : undefined,
    ...(finding.name && { name: finding.name }),
    harm: judged && judgedHarmOf(judged),
    claim: finding.claim,
    title: titleOf(finding),
  };
}

/** A story's title is about one run, so it names the invariant, or the operation whose result a model does not allow. */
function titleOf(finding: Finding): Message {
  const [title, { invariant, call, value }] = [titleMessage(finding), finding.message.params];
  const isOfModel = finding.kind === "workload-violated" && finding.rule === undefined;
  if (isOfModel && call !== undefined && value !== undefined) return storyMessage("title-of-result", { call, value });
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
  const [trail, read] = [await followValue(run, finding), run.operations[operation]];
  const end = read?.readOnly === true && trail.why === undefined ? endOf(run, read) : undefined;
  const lag = read && end && followStandby(run, read, end);
  return lag === undefined ? trail : { ...trail, ...lag, clues: [...trail.clues, ...lag.clues] };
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
