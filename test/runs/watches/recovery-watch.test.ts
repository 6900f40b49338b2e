import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { runQuickly } from "../../../hunt/plan-runner.ts";
import { parsePlan } from "../../../runs/plans/plan-schema.ts";
import { topologies } from "../../../topologies/families.ts";
import { Course } from "../../../scenarios/checklist/course.ts";
import { calmPlan } from "../../../scenarios/survey/survey-plan.ts";
import { NamedStream } from "../../../sim/random.ts";

/** The waits are those of real programs, but a model reaches the same states much sooner. */
const design = topologies.get("raft:read-index");
const storage = { writeTime: SECOND / 1000, restartTime: 2 * SECOND, downtime: SECOND / 1000 };

async function run(plan: (course: Course) => void, endsWaitsEarly = true) {
  const course = new Course(design, { nodes: 3, takeover: 2 * SECOND, storage }, new NamedStream("waits"));
  course.endsWaitsEarly = endsWaitsEarly;
  plan(course);
  const report = await runQuickly(design, parsePlan({ ...calmPlan(design), ...course.finish() }));
  expect(report.verdict).toBe("holds");
  const strikes = report.faults.map(({ strike }) => strike && strike.from - report.faultsFrom);
  return { ...report, strikes, planned: report.faults.map(({ planned }) => planned.at) };
}

function restartTwice(course: Course) {
  course.write();
  course.restart();
  course.write();
  course.restart();
}

test("a plan goes on once a change has succeeded, and injects the same faults as one that waits", async () => {
  const [early, patient] = [await run(restartTwice), await run(restartTwice, false)];
  expect(patient.strikes).toEqual(patient.planned);
  expect(early.faults.map(({ fate }) => fate)).toEqual(["fired", "fired"]);
  expect(early.strikes[1]).toBeLessThan(patient.strikes[1] - SECOND);
  expect(early.healedAt).toBeLessThan(patient.healedAt - 2 * SECOND);
});

test("no change comes between a recovery and a crash that is to lose what the recovery has not synced", async () => {
  const { operations, strikes, planned, faultsFrom } = await run((course) => {
    course.write();
    course.restart();
    course.losePower();
  });
  expect(strikes).toEqual(planned);
  expect(
    operations.filter(({ readOnly, invoked }) => !readOnly && invoked < Number(faultsFrom) + Number(planned[1])),
  ).toHaveLength(1);
});

test("a wait does not end while a fault still waits for its step", async () => {
  const { strikes, planned } = await run((course) => {
    course.crash({ kind: "kill" }, { trigger: { step: { call: "link", edge: "begins" }, nth: 1 } });
    course.awaitRecovery();
    course.write();
    course.restart();
  });
  expect(strikes).toEqual([undefined, planned[1]]);
});

test("a wait does not end while no change succeeds", async () => {
  const { strikes, planned } = await run((course) => {
    course.strikeOn({ role: "node", choice: 0, count: 2 }, { kind: "kill" }, 5 * SECOND);
    course.awaitChange(5 * SECOND);
    course.now += SECOND;
    course.restart();
  });
  expect(strikes).toEqual(planned);
});
