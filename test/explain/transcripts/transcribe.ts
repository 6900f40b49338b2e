import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { caseSubject, planSubject } from "../../../cli/inputs/read-case.ts";
import { describePlan } from "../../../cli/replay/describe-plan.ts";
import { mainFinding } from "../../../cli/replay/main-finding.ts";
import { printResult } from "../../../cli/replay/print-result.ts";
import type { Subject } from "../../../cli/replay/replay-plan.ts";
import { chooseEvents, printEvents, rowsOfStory, selectEvents } from "../../../cli/replay/show-events.ts";
import { RunRecorder } from "../../../explain/facts/run-recorder.ts";
import { storyOfRun, type TracedRun } from "../../../explain/story/story-of-run.ts";
import type { Story } from "../../../explain/story/story.ts";
import type { Language } from "../../../messages/render.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { findShown, parseCase } from "../../../runs/plans/case.ts";
import { lanesOf } from "../../../runs/plans/machine-names.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { topologyOf } from "../../../scenarios/definition/run-plan.ts";
import { printStory } from "../../../terminal/print-story.ts";
import { printWrapped, textTerminal } from "../../../terminal/terminal.ts";
import { text } from "../../../terminal/usage-error.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { expectTrueTo } from "../story/told.ts";

/**
 * Returns the sequence and the story that `replay FILE --messages` prints, and the story of a plain replay in Chinese. It
 * leaves out the build, the verdict and the lines of a design's source, because they change although the run is told as
 * before.
 *
 * @param design replaces the design that the file names
 */
export async function transcribe(file: string, design?: Topology): Promise<string> {
  const subject = readSubject(file);
  const { plan, shows } = subject;
  const topology = design ?? topologyOf(plan);
  const drain = new NodeDrain();
  const trace = new RunRecorder(topology, plan);
  const report = await runPlanOn(topology, plan, { drain, trace, onStep: trace.onStep });
  // Otherwise a renewal would replace the transcript with that of another failure, or of none.
  if (shows !== undefined)
    expect(findShown(report.findings, shows), `${file} no longer shows its finding; save it again`).toBeDefined();
  if (shows?.name !== undefined) expect(findShown(report.findings, shows).name).toBe(shows.name);
  const traced = { topology, plan, report, trace };
  const finding = mainFinding(report, subject, undefined);
  const story = await storyOfRun(traced, finding, { drain });
  await expectTrueTo(story, traced);

  const out = startReplay(traced, "en");
  const source = { ...trace.recordingOf(report), story };
  const shown = selectEvents(chooseEvents({ messages: true }), source);
  expect(shown.sequence.rows.length).toBeLessThanOrEqual(40);
  printEvents(out, shown);
  printStory(out, story, { rows: rowsOfStory(shown) });
  const plain = [replayPlainly(traced, story, finding, "en"), replayPlainly(traced, story, finding, "zh-CN")];
  for (const replay of plain) expect(replay.trimEnd().split("\n").length, replay).toBeLessThanOrEqual(40);
  return `${out.text}\n${plain[1].split("\n\n").slice(1, -1).join("\n\n")}\n`;
}

function startReplay({ plan, topology }: TracedRun, language: Language) {
  const out = textTerminal(language);
  out.write(`${plan.scenario} · ${plan.topology}\n`);
  printWrapped(out, describePlan(plan, lanesOf(topology, plan), out), "  ");
  return out;
}

function replayPlainly(traced: TracedRun, story: Story, finding: Finding | undefined, language: Language): string {
  const out = startReplay(traced, language);
  const linesAbove = out.text.split("\n").length - 1;
  printResult(out, story, traced.report, { linesAbove, finding, isCase: false, verbose: false });
  return out.text;
}

/** A case must show a broken promise, so a safe run and an allowed harm are saved as bare plans. */
function readSubject(file: string): Subject {
  const content = JSON.parse(readFileSync(file, "utf8")) as object;
  return "plan" in content
    ? caseSubject(file, parseCase(content))
    : planSubject(text("subject-plan", { path: file }), parsePlan(content));
}
