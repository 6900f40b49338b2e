import { signal } from "@preact/signals";
import { describe, expect, test } from "vitest";
import type { Engine, EngineAnswer, ShrinkAnswer } from "../../../report-ui/engine-room/engine.ts";
import type { RunOutcome } from "../../../explain/recording/run-outcome.ts";
import type { ToEngineRoom } from "../../../report-ui/engine-room/messages.ts";
import { RunSession, type OpenedRun } from "../../../report-ui/run/run-session.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import type { Scenario } from "../../../runs/scenario.ts";

const RUN: OpenedRun = {
  subject: { scenario: "compaction-race", topology: "single", seed: 1 },
  known: { build: "abc", fingerprint: "aaaa" },
};

/** An engine that answers when the test tells it to. */
class StillEngine implements Engine {
  readonly asked: ToEngineRoom[] = [];
  private answer: ((answer: EngineAnswer) => void) | undefined;

  run(request: ToEngineRoom): Promise<EngineAnswer> {
    this.cancel();
    this.asked.push(request);
    return new Promise((resolve) => (this.answer = resolve));
  }

  shrink(): Promise<ShrinkAnswer> {
    return Promise.resolve({ type: "cancelled" });
  }

  cancel(): void {
    this.say({ type: "cancelled" });
  }

  say(answer: EngineAnswer): void {
    this.answer?.(answer);
    this.answer = undefined;
  }
}

function outcome(fingerprint: string): RunOutcome {
  return {
    build: "abc",
    plan: drawPlan(scenarios.get("compaction-race") as Scenario, "single", 1),
    verdict: "holds",
    fingerprint,
    events: 1,
    time: 1,
    elapsed: 1,
    findings: [],
    undecided: [],
    faults: [],
    faultsFrom: 0,
    healedAt: undefined,
    failure: undefined,
    recording: undefined,
  };
}

describe("the run that a page has open", () => {
  const opened = (): { readonly engine: StillEngine; readonly session: RunSession } => {
    const engine = new StillEngine();
    return { engine, session: new RunSession(engine, signal("en")) };
  };

  test("is compared with its known fingerprint", async () => {
    for (const [fingerprint, agreement] of [["aaaa", "same"] as const, ["bbbb", "different"] as const]) {
      const { engine, session } = opened();
      const done = session.open(RUN);
      expect(session.agreement.value).toBe("unknown");
      engine.say({ type: "done", outcome: outcome(fingerprint) });
      await done;
      expect(session.agreement.value).toBe(agreement);
    }
  });

  test("without a known fingerprint, is neither equal nor different", async () => {
    const { engine, session } = opened();
    const done = session.open({ subject: RUN.subject });
    engine.say({ type: "done", outcome: outcome("aaaa") });
    await done;
    expect(session.agreement.value).toBe("unknown");
  });

  test("is replaced by another run, and its late result is ignored", async () => {
    const { engine, session } = opened();
    const first = session.open(RUN);
    const other: OpenedRun = { subject: { scenario: "failover", topology: "single", seed: 2 } };
    const second = session.open(other);
    await first;
    expect(session.state.value.is).toBe("running");
    expect(session.isOpen(other)).toBe(true);
    engine.say({ type: "refused", reason: "because" });
    await second;
    expect(session.state.value).toEqual({ is: "refused", reason: "because" });
  });

  test("can be cancelled", async () => {
    const { session } = opened();
    const done = session.open(RUN);
    session.cancel();
    await done;
    expect(session.state.value).toEqual({ is: "cancelled" });
  });
});
