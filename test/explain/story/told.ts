import { word } from "../../../explain/story/words/word.ts";
import { expect } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import type { Message } from "../../../host/text/message.ts";
import { evidenceOf, listParts, MACHINE_FIELDS, type Fact } from "../../../explain/story/fact.ts";
import { languages, render } from "../../../messages/render.ts";
import { MAX_CLUSTER_STEPS, MAX_LIFELINE_STEPS, MAX_STEPS, type Story } from "../../../explain/story/story.ts";
import { storyOfRun, type TracedRun } from "../../../explain/story/story-of-run.ts";
import { findingNamed, harmShownBy, withEvidence } from "../../../explain/story/topic.ts";
import { fitToDesign } from "../../../runs/fit-to-design.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { huntInDesign } from "../../../scenarios/bugs/hunt-design.ts";
import { plainScenarios, scenarios, topologyNamed } from "../../../scenarios/catalogue.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { RunRecorder } from "../../../explain/facts/run-recorder.ts";
import { RetainedTrace } from "../../../sim/trace.ts";
import { findSeed } from "../../support/find-seed.ts";
import { untruths } from "./untruths.ts";
import { isMessageId } from "../../../messages/english.ts";

export const planOf = (scenario: string, topology: string, seed: number): Plan =>
  drawPlan(scenarios.get(scenario), topology, seed);

export type Plans = (seed: number) => Plan;

export function plansOf(scenario: string, topology: string): Plans {
  return (seed) => planOf(scenario, topology, seed);
}

/** For a story that needs the scenario's own workload and faults, however plans are varied. */
export function plainPlansOf(scenario: string, topology: string): Plans {
  const plain = plainScenarios.find(({ name }) => name === scenario);
  return (seed) => drawPlan(plain, topology, seed);
}

/**
 * For a run whose premise is too rare to search for, or can be recognised only by the story that the test judges.
 * The plan sets the election timeout with which it was found. Other changes to the design can still need another seed.
 */
export function withOwnTimeout(plan: Plan): Plan {
  return { ...plan, cluster: { ...plan.cluster, settings: { electionTicks: 20, ...plan.cluster.settings } } };
}

/**
 * Runs a plan and tells its story, which must agree with the run. The search for faults has tests of its own.
 *
 * @param kind the finding or harm to tell; by default the first finding, and null for what a run without one is told by
 */
export async function told(plan: Plan, kind?: string | null, topology = topologyOf(plan)) {
  return tell(await traceRun(plan, kind, topology));
}

/** Tells a run again with the contents of its messages, as a replay does. A search for a seed is faster without them. */
export async function toldWithContents(run: Run) {
  const trace = new RunRecorder(run.topology, run.plan);
  await runPlanOn(run.topology, run.plan, { drain: new NodeDrain(), trace });
  return tell({ ...run, trace });
}

export type Run = Awaited<ReturnType<typeof traceRun>>;

/** Runs a plan. `read` and `write` are the operations that show the finding, if it has such. */
export async function traceRun(plan: Plan, kind?: string | null, topology = topologyOf(plan)) {
  const trace = new RetainedTrace();
  const report = await runPlanOn(topology, plan, { drain: new NodeDrain(), trace });
  if (report.shownBy !== undefined) return traceRun(report.shownBy, kind, topology);
  const finding = kind === undefined ? report.findings[0] : findingNamed(report, kind ?? undefined);
  const proven = finding && withEvidence(finding, harmShownBy(report, finding));
  const [read, write] = [proven?.operation, proven?.related?.[0]].map((index) => report.operations[index ?? -1]);
  const events = (wanted: string) => trace.records.filter(({ data }) => data.kind === wanted);
  const hasTopic = finding !== undefined || kind === null;
  return { topology, plan, report, trace, finding, read, write, events, hasTopic };
}

export async function tell(run: Run) {
  const runner = { drain: new NodeDrain(), searchEvents: 0 };
  const story = run.hasTopic ? await storyOfRun(run, run.finding, runner) : undefined;
  if (story !== undefined) await expectTrueTo(story, run);
  return { ...run, story, text: story === undefined ? "" : textOf(story) };
}

export async function expectTrueTo(story: Story, traced: TracedRun): Promise<void> {
  const chosen = story.steps.filter(({ added }) => added === undefined);
  const most = story.copies ? MAX_LIFELINE_STEPS : MAX_STEPS;
  expect(chosen.length).toBeLessThanOrEqual(story.isOfCluster ? MAX_CLUSTER_STEPS : most);
  expect(await untruths(story, traced)).toEqual([]);
  for (const language of languages)
    for (const message of [...listMessages(story), ...listMessages(story, story)])
      expect(render(withoutData(message), language)).not.toMatch(/\{\w+(:\w+)?\}|undefined|NaN|story-/);
  const facts = [...story.steps.map(({ fact }) => fact), story.why, ...(story.facts ?? [])];
  expect(facts.flatMap(evidenceOf).filter((index) => traced.trace.records[index] === undefined)).toEqual([]);
  expect(listUnknownMachineFields(facts, traced)).toEqual([]);
}

/**
 * Returns the fields of facts that name a node, although lanes and plain names would overlook them. A role is left out,
 * because the nodes of a shared disk are named after their first roles.
 */
function listUnknownMachineFields(facts: readonly Fact[], { topology, plan }: TracedRun): string[] {
  const nodes: unknown[] = topology.place(plan.cluster).nodes.map(({ name }) => name);
  return facts.flatMap(listParts).flatMap((part) =>
    Object.entries(part)
      .filter(([name]) => !MACHINE_FIELDS.has(name) && name !== "role")
      .filter(([, value]) => [value].flat().some((each) => nodes.includes(each)))
      .map(([name]) => `${part.kind}.${name}`),
  );
}

/** Blanks the fields that a sentence quotes, because data such as `{epoch:1}` looks like a placeholder. */
function withoutData({ id, params }: Message): Message {
  const quoted = Object.keys(params).filter((name) => /(^|\.)fields$/.test(name) && !isMessageId(String(params[name])));
  return { id, params: { ...params, ...Object.fromEntries(quoted.map((name) => [name, ""])) } };
}

interface Search {
  /** The finding or harm that the run must have, as for {@link told}. */
  readonly kind?: string | null;
  /** What else must happen in the run. It cannot see the story, which is what the tests judge. */
  readonly where?: (run: Run) => boolean;
  readonly from?: number;
}

export function firstRun(plans: Plans, { kind, where = () => true, from }: Search = {}): Promise<Run> {
  const meetsPremise = (run: Run): boolean => run.hasTopic && where(run);
  return findSeed((seed) => traceRun(plans(seed), kind), meetsPremise, from);
}

export async function firstTold(plans: Plans, search?: Search) {
  return tell(await firstRun(plans, search));
}

/** Hunts as `faultline bugs` does, and tells the first finding. `told` checks the story against its run. */
export async function expectTrueStory(scenario: string, topology: string, seeds: number): Promise<void> {
  const hunted = { topology: topologyNamed(topology), hunt: { scenario, seeds } };
  const { found } = await huntInDesign(hunted, new NodeDrain());
  expect(found, `${topology} was not caught in ${seeds} seeds of ${scenario}`).toBeDefined();
  const plan = drawPlan(fitToDesign(scenarios.get(scenario), hunted.topology), topology, found.seed);
  const { story } = await tell(await traceRun(plan));
  expect(story.steps.filter(({ wrong }) => wrong)).toHaveLength(1);
}

/** Lists all facts of a story, also those within others. */
export function listFacts({ steps, why, facts = [] }: Story): Fact[] {
  const ofSteps = steps.flatMap(({ fact, causes = [] }) => [fact, ...causes.map((cause) => cause.fact)]);
  return [...ofSteps, ...facts, why].flatMap(listParts);
}

function listMessages({ title, steps, why, remedy, facts = [] }: Story, naming?: Story): Message[] {
  const ofSteps = steps.flatMap(({ fact, causes = [] }) => [fact, ...causes.map((cause) => cause.fact)]);
  const sentences = [...ofSteps, ...facts, why].map((fact) => word(fact, naming));
  return [title, ...sentences, ...(remedy ? [remedy.message, word(remedy.result)] : [])];
}

export function textOf(story: Story, language = "en"): string {
  return listMessages(story)
    .map((message) => render(message, language))
    .join("\n");
}
