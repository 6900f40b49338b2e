import { expect, test } from "vitest";
import { applyBudget, findExhaustedLimit } from "../../evaluation/budget.ts";
import { chooseDesign } from "../../evaluation/choice/choose.ts";
import { EXPERIMENTS, type ExperimentId } from "../../evaluation/experiments.ts";
import { parseMeasurements, withExhausted, type Measurements } from "../../evaluation/saved/measurements.ts";
import { withShipped } from "../../evaluation/saved/shipped.ts";
import { DEFAULT_SYSTEM } from "../../evaluation/system.ts";
import { lacksThroughput } from "../../evaluation/wanted-runs.ts";
import { say } from "../../messages/render.ts";
import { ownStandingText } from "../../report/choice/verdicts.ts";
import { designRows, type DesignRow } from "../../report/designs/design-rows.ts";
import { cellText } from "../../report/designs/figure-text.ts";
import { notesOf } from "../../report/designs/notes.ts";
import { saying } from "../support/saying.ts";
import { measured, named } from "./support/measured.ts";

const RAFT = named("raft:read-index");

const planOf = (experiment: ExperimentId) =>
  EXPERIMENTS[experiment].plan({ system: DEFAULT_SYSTEM, topology: RAFT, size: "quick", seed: 1 });

function exhaustedIn(experiment: ExperimentId): Measurements {
  const run = {
    design: RAFT.id,
    experiment,
    seed: 2,
    build: "b",
    limit: "events",
    amount: 900_000,
    factor: 2,
  } as const;
  return withExhausted(measured({ [RAFT.id]: {} }, DEFAULT_SYSTEM, 1), run);
}

test("the default budget leaves a plan as it is, and a factor multiplies each limit", () => {
  const [usual, tripled] = [applyBudget(planOf("rate"), 1), applyBudget(planOf("rate"), 3)];
  expect(usual.plan).toEqual(planOf("rate"));
  expect([tripled.budget.events, tripled.budget["processor-time"], tripled.plan.limit]).toEqual(
    [usual.budget.events, usual.budget["processor-time"], usual.plan.limit].map((amount) => 3 * amount),
  );
});

test("a load that is cut off gives no value, but an outage that outlasts its run is a result", () => {
  const limitsOf = (experiment: ExperimentId) => {
    const { plan, budget } = applyBudget(planOf(experiment), 1);
    const ends = [{}, { events: budget.events }, { isOutOfCpuTime: true }, { time: plan.limit }];
    return ends.map((end) => findExhaustedLimit(plan, budget, { events: 1, time: 1, ...end }));
  };
  expect(limitsOf("rate")).toEqual([undefined, "events", "processor-time", "simulated-time"]);
  expect(limitsOf("machine")).toEqual([undefined, "events", "processor-time", undefined]);
});

test("one exhausted seed leaves every figure of its experiment unmeasured, also in a saved file", () => {
  const measurements = parseMeasurements(JSON.parse(JSON.stringify(exhaustedIn("machine"))));
  const [row] = designRows(measurements) as [DesignRow];
  for (const id of ["writes-back", "lost-writes", "minutes-a-year"] as const)
    expect(cellText(row, id, "en").value).toBe(say("en", "measured-over-budget"));
  expect(cellText(row, "highest-rate", "en").value).toBe("50,000");
  expect(notesOf([row], measurements, "en").at(-1)).toBe(
    say("en", "budget-exhausted", {
      design: RAFT.id,
      subject: say("en", "budget-of-failure", { failure: say("en", "failure-machine") }),
      seed: 2,
      budget: say("en", "budget-limit-events", { amount: 900_000 }),
      factor: 8,
    }),
  );
});

test("the latency under load needs a throughput, and is not measured without one", () => {
  const { batches, ...rest } = exhaustedIn("replicaRate");
  const measurements = { ...rest, batches: batches.filter(({ experiment }) => experiment !== "replicaLoad") };
  const lacks = (experiment: ExperimentId) => lacksThroughput({ design: RAFT.id, experiment }, RAFT, measurements);
  expect([lacks("replicaLoad"), lacks("load"), lacks("age")]).toEqual([true, false, false]);
  expect(designRows(measurements)[0]?.cells.get("replica-read")).toBe("over-budget");
});

test.each(["rate", "load", "disk"] as const)("a design whose %s is not measured neither fits nor misses", (id) => {
  const measurements = withShipped(exhaustedIn(id));
  const choice = chooseDesign([RAFT], measurements);
  expect([choice.fitting, choice.others, choice.unmeasured]).toEqual([[], [], [RAFT]]);
  const own = { id: RAFT.id, is: "unmeasured", exhausted: measurements.exhausted ?? [] } as const;
  expect(ownStandingText(choice, own, "en")).toMatch(saying("budget-summary", { factor: 8 }));
});
