import { word } from "../../explain/story/words/word.ts";
import type { Message } from "../../host/text/message.ts";
import { dataResult } from "../../explain/data-result.ts";
import { gapMessage } from "../../explain/describe-problem.ts";
import { render, type Language } from "../../messages/render.ts";
import { storyJson } from "../../explain/story/story-json.ts";
import type { Story } from "../../explain/story/story.ts";
import { activationsOf } from "../../runs/faults/fault-report.ts";
import { conclusionOf } from "../../runs/results/gaps.ts";
import { UNJUDGED } from "../../runs/judge/data-outcome.ts";
import type { Case } from "../../runs/plans/case.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunReport } from "../../runs/run.ts";
import { build } from "../../files/build.ts";
import { eventsJson } from "./events-json.ts";
import type { ShownEvents } from "./show-events.ts";

/** The version of the output of `faultline replay --json`, which docs/json.md describes. */
const SCHEMA = "faultline-replay/1";

/** What a replay has found out about a plan. */
export interface Replayed {
  readonly plan: Plan;
  /** What the plan has shown, if it was saved as a case. */
  readonly shows: Case["shows"] | undefined;
  readonly report: RunReport;
  /** What happened to the data, or what led to the finding; undefined if there is nothing to explain. */
  readonly story: Story | undefined;
  /** The events that options have asked for; undefined if the story's steps are all that the replay would print. */
  readonly shown: ShownEvents | undefined;
  /** The comparison that `--against` has asked for. */
  readonly against?: object | undefined;
}

/** Formats a replay for programs. Times are in nanoseconds since the run began. */
export function replayJson({ plan, shows, report, story, shown, against }: Replayed, language: Language): string {
  const textOf = (message: Message): string => render(message, language);
  const { scenario, topology, seed } = plan;
  const { fingerprint, time, findings, undecided, faults, tested } = report;
  const { verdict, gaps } = conclusionOf(report, shows?.finding);
  const steps = (story?.steps ?? []).map((step) => ({
    time: step.time,
    host: step.hosts[0],
    violation: step.wrong,
    text: textOf(word(step.fact)),
  }));
  return JSON.stringify(
    {
      schema: SCHEMA,
      build,
      scenario,
      topology,
      seed,
      data: dataResult(report.data, language),
      verdict,
      undecided: [...undecided, ...gaps.map(gapMessage)].map(textOf),
      tested,
      faults: activationsOf(faults),
      fingerprint,
      time,
      findings: findings.map(({ kind, name = kind, claim, host, time: at, message }) => ({
        kind,
        name,
        claim: claim ?? null,
        host,
        time: at,
        text: textOf(message),
      })),
      story: story === undefined ? null : storyJson(story, language),
      explanation: story === undefined ? null : textOf(word(story.why)),
      events: steps,
      earlierEvents: 0,
      ...(shown && eventsJson(shown, language)),
      against,
    },
    undefined,
    2,
  );
}

/** Formats a run that could not be judged. */
export function failureJson(
  { scenario, topology, seed }: Plan,
  reason: string,
  against?: object,
  events?: object,
): string {
  const failed = {
    schema: SCHEMA,
    build,
    scenario,
    topology,
    seed,
    data: UNJUDGED,
    verdict: "failed",
    error: { reason },
    ...events,
    against,
  };
  return JSON.stringify(failed, undefined, 2);
}
