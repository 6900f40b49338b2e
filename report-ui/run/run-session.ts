import { batch, computed, signal, type ReadonlySignal } from "@preact/signals";
import type { Language } from "../../messages/render.ts";
import type { Engine } from "../engine-room/engine.ts";
import type { RunOutcome, RunPhase } from "../../explain/recording/run-outcome.ts";
import { HAZARD_TOPIC } from "../../explain/story/topic.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import { RunView } from "./run-view.ts";

/** The known result of a run, and the build that produced it. */
export interface KnownRun {
  readonly build: string;
  readonly fingerprint: string;
}

/** A run that the page can open. */
export interface OpenedRun {
  readonly subject: RunSubject;
  /** The name of its file; undefined for a seed. */
  readonly file?: string | undefined;
  /** The result of an earlier run elsewhere, if it is known. */
  readonly known?: KnownRun | undefined;
  /** Another run to show next to its story. */
  readonly again?: RunSubject | undefined;
  /**
   * The kind of finding, the harm or the metric to tell the story of, if the run has it. By default, the one that matters most.
   */
  readonly finding?: string | undefined;
}

export type RunState =
  | { readonly is: "none" }
  | { readonly is: "running"; readonly events: number; readonly phase: RunPhase }
  | { readonly is: "done"; readonly outcome: RunOutcome; readonly view: RunView | undefined }
  | { readonly is: "refused"; readonly reason: string }
  | { readonly is: "cancelled" };

/**
 * - `same`: the fingerprint matches the known one.
 * - `different`: it does not. That is an error only if both runs are of the same build.
 * - `unknown`: there is no known fingerprint.
 */
export type Agreement = "same" | "different" | "unknown";

/** The run that the page has open. It is executed in the page and compared with its known result. */
export class RunSession {
  readonly opened = signal<OpenedRun | undefined>(undefined);
  readonly state = signal<RunState>({ is: "none" });
  readonly agreement: ReadonlySignal<Agreement> = computed(() => {
    const state = this.state.value;
    const known = this.opened.value?.known;
    if (state.is !== "done" || known === undefined) return "unknown";
    return state.outcome.fingerprint === known.fingerprint ? "same" : "different";
  });
  private readonly engine: Engine;
  private readonly language: ReadonlySignal<Language>;
  private asked = 0;

  constructor(engine: Engine, language: ReadonlySignal<Language>) {
    this.engine = engine;
    this.language = language;
  }

  /** The state that the screens of the run share; undefined until the run has finished. */
  get view(): RunView | undefined {
    const state = this.state.value;
    return state.is === "done" ? state.view : undefined;
  }

  /** Returns whether this run is open. */
  isOpen({ subject, file, finding }: OpenedRun): boolean {
    const { opened } = this;
    const now = opened.peek();
    return now !== undefined && now.file === file && sameSubject(now.subject, subject) && this.tells(finding);
  }

  /** Returns whether the open run tells, or is going to tell, the story of this finding. */
  tells(finding: string | undefined): boolean {
    const state = this.state.peek();
    if (finding === this.opened.peek()?.finding) return true;
    return finding !== undefined && state.is === "done" && topicOf(state.outcome) === finding;
  }

  /** Executes a run and replaces the open one with it. */
  async open(run: OpenedRun): Promise<void> {
    const turn = ++this.asked;
    batch(() => {
      this.opened.value = run;
      this.state.value = { is: "running", events: 0, phase: "running" };
    });
    const answer = await this.engine.run(
      { subject: run.subject, wanted: "recording", finding: run.finding },
      (events, phase) => {
        if (turn === this.asked) this.state.value = { is: "running", events, phase };
      },
    );
    // Ignore the result if another run has been requested in the meantime.
    if (turn !== this.asked) return;
    if (answer.type === "done") this.show(answer.outcome);
    else this.state.value = answer.type === "refused" ? { is: "refused", reason: answer.reason } : { is: "cancelled" };
  }

  cancel(): void {
    this.engine.cancel();
  }

  private show(outcome: RunOutcome): void {
    const view = outcome.recording && new RunView(outcome.recording, this.language);
    this.state.value = { is: "done", outcome, view };
  }
}

/** Returns the hazard, the metric, the kind of finding or else the harm by which an address names the story of a run. */
export function topicOf({ recording }: RunOutcome): string | undefined {
  const story = recording?.story;
  return story?.isOfHazard === true ? HAZARD_TOPIC : (story?.measure ?? story?.finding ?? story?.harm?.harm);
}

function sameSubject(one: RunSubject, other: RunSubject): boolean {
  if ("plan" in one || "plan" in other) return "plan" in one && "plan" in other && one.plan === other.plan;
  return one.scenario === other.scenario && one.topology === other.topology && one.seed === other.seed;
}

/** Returns the scenario, topology and seed of a run. */
export function nameOf(subject: RunSubject): {
  readonly scenario: string;
  readonly topology: string;
  readonly seed: number;
} {
  const { scenario, topology, seed } = "plan" in subject ? subject.plan : subject;
  return { scenario, topology, seed };
}
