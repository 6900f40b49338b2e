import type { Message } from "../../host/text/message.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { Verdict } from "../../runs/judge/verdict.ts";
import type { RunReport } from "../../runs/run.ts";
import type { FindingKind, FindingName } from "../../runs/scenario.ts";
import type { RunFacts } from "../facts/run-facts.ts";
import type { Story } from "../story/story.ts";

export type RunPhase = "running" | "judging";

/** A finding of a run, ready to display. */
export interface OutcomeFinding {
  readonly kind: FindingKind;
  readonly name?: FindingName;
  readonly claim: string | undefined;
  readonly host: string;
  readonly time: number;
  readonly title: Message;
  readonly message: Message;
}

type AsReported = Pick<RunReport, "data" | "fingerprint" | "events" | "time" | "tested" | "faults" | "healedAt">;

/** The result of a run as plain data. */
export interface RunOutcome extends AsReported {
  readonly build: string;
  readonly plan: Plan;
  readonly verdict: Verdict;
  /** The real time that the run took, in milliseconds. */
  readonly elapsed: number;
  readonly findings: readonly OutcomeFinding[];
  readonly undecided: readonly Message[];
  /** True time from which the times of planned faults count. */
  readonly faultsFrom: number;
  /** The reason why the run could not be judged, if any. */
  readonly failure: string | undefined;
  /** The plan of the recording, if the problem shows only without some of the faults. */
  readonly shownBy?: Plan | undefined;
  /** undefined if only the verdict was requested. */
  readonly recording: Recording | undefined;
}

/** Everything that the screens need to show a run. */
export interface Recording extends RunFacts {
  /** The story of a finding; undefined if there is nothing to explain. */
  readonly story: Story | undefined;
}
