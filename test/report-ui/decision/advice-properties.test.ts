// @module-tag long
/** What must hold of the advice for everything that a reader can enter into the form. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { isRuledOut, type Choice } from "../../../evaluation/choice/choose.ts";
import { judgementOf } from "../../../evaluation/choice/judgements.ts";
import { findLargerStandardSystem } from "../../../evaluation/choice/larger-standard-system.ts";
import { listCopyCounts } from "../../../evaluation/choice/other-copies.ts";
import { untestedRemedies } from "../../../evaluation/choice/remedies.ts";
import { isSharded, machinesOf } from "../../../evaluation/deployment.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { STANDARD_NAMES, type StandardSystem } from "../../../evaluation/standard-systems.ts";
import { say } from "../../../messages/render.ts";
import { chooseForForm } from "../../../report-ui/decision/choose-for-form.ts";
import { OFFERED } from "../../../report-ui/decision/question.ts";
import { answerText } from "../../../report/choice/answer.ts";
import { saying } from "../../support/saying.ts";

const RUNS = { numRuns: 100 };

/** The values of each field, the loosest first. A client's own writes and a limited age do not imply each other. */
const STEPS: Readonly<Record<string, readonly string[]>> = {
  data: ["1 MB", "100 GB", "1 TB", "4 TB", "10 TB", "250 TB"],
  storage: ["1000 TB", "8 TB", "4 TB", "500 GB"],
  failures: OFFERED.failures,
  rpo: OFFERED.rpo.toReversed(),
  reads: ["any", "bounded", "linearizable"],
  age: OFFERED.age.toReversed(),
  rto: OFFERED.rto.toReversed(),
  downtime: OFFERED.downtime.toReversed(),
  write: OFFERED.write.toReversed(),
  read: ["0s", ...OFFERED.read.slice(1).toReversed()],
  budget: ["0", "8000", "2800", "1600", "1000", "600", "320"],
};

type Question = Readonly<Record<string, string>> & { readonly system: StandardSystem };

/** Most loads lie where designs reach their limits. The measured loads are special, because nothing is estimated there. */
const loads = fc.oneof(
  { weight: 6, arbitrary: fc.integer({ min: 400, max: 580 }).map((power) => Math.round(10 ** (power / 100))) },
  { weight: 2, arbitrary: fc.integer({ min: 0, max: 800 }).map((power) => Math.round(10 ** (power / 100))) },
  { weight: 1, arbitrary: fc.constantFrom(4_000, 120_000) },
);

/** A need is mostly left out or loose, or hardly any design would fit. */
const needs = Object.entries({ ...STEPS, reads: OFFERED.reads }).map(
  ([name, values]): [string, fc.Arbitrary<string>] => [
    name,
    fc.oneof(
      { weight: 3, arbitrary: fc.constant("") },
      { weight: 3, arbitrary: fc.constant(name === "reads" ? "any" : values[0]) },
      { weight: 1, arbitrary: fc.constantFrom<string>(...values) },
    ),
  ],
);

const questions = fc.noBias(
  fc.record({
    ...Object.fromEntries(needs),
    system: fc.oneof(fc.constantFrom(...STANDARD_NAMES), fc.constant("twelve-machines")),
    load: loads.map(String),
    share: fc.oneof(fc.integer({ min: 0, max: 100 }), fc.constantFrom(50, 90, 95, 99, 100)).map((each) => `${each}%`),
  }),
) as fc.Arbitrary<Question>;

const choose = (question: Question): Choice => chooseForForm(SHIPPED[question.system], question).choice;

/** Checks the answers to questions that each ask for more than the one before. Returns how often the choice changes. */
function checkSequence(sequence: readonly Question[]): number {
  const rejected = new Set<string>();
  const chosenIds = sequence.map((question) => {
    const { fitting, standings } = choose(question);
    const returned = fitting.map(({ topology }) => topology.id).filter((id) => rejected.has(id));
    expect(returned, JSON.stringify(question)).toEqual([]);
    for (const { topology } of standings.filter(isRuledOut)) rejected.add(topology.id);
    return fitting[0]?.topology.id;
  });
  const turns = chosenIds.filter((id, at) => at === 0 || id !== chosenIds[at - 1]);
  expect(turns).toEqual([...new Set(turns)]);
  return turns.length - 1;
}

test("a higher load never brings back a design that was rejected", () => {
  let changes = 0;
  fc.assert(
    fc.property(questions, fc.noBias(fc.array(loads, { minLength: 4, maxLength: 4 })), (question, rates) => {
      const ascending = rates.flatMap((rate) => (rate === 4_000 ? [3_999, rate, 4_001] : [rate])).sort((a, b) => a - b);
      changes += checkSequence(ascending.map((rate) => ({ ...question, load: String(rate) })));
    }),
    RUNS,
  );
  expect(changes).toBeGreaterThan(RUNS.numRuns / 2);
});

test("a stricter need, or more data, never brings back a design that was rejected", () => {
  let changes = 0;
  fc.assert(
    fc.property(questions, fc.constantFrom(...Object.keys(STEPS)), (question, name) => {
      changes += checkSequence(STEPS[name].map((value) => ({ ...question, [name]: value })));
    }),
    RUNS,
  );
  expect(changes).toBeGreaterThan(RUNS.numRuns / 5);
});

test("the chosen design carries the load, holds the data, and fits on the machines", () => {
  let withMoreCopies = 0;
  fc.assert(
    fc.property(questions, (question) => {
      const choice = choose(question);
      const [chosen] = choice.fitting;
      expect(choice.unmeasured).toEqual([]);
      for (const language of ["en", "zh-CN"] as const)
        expect(Object.values(answerText(choice, language)).join()).not.toMatch(/[{}]|NaN|Infinity|∞/);
      if (chosen === undefined) return;
      const { load, machines } = choice.system;
      const { copies } = chosen.system.machines;
      const { headline, clients } = answerText(choice, "en");
      expect(judgementOf(chosen, "rate").figure.value).toBeGreaterThanOrEqual(load.rate);
      expect(machinesOf(chosen.topology, chosen.system)).toBeLessThanOrEqual(machines.count);
      const held = machines.storage * (isSharded(chosen.topology) ? machines.count / copies : 1);
      expect(load.keys * load.bytes).toBeLessThanOrEqual(held);
      expect(clients !== undefined).toBe(machines.zones > 1);
      if (copies === machines.copies) return;
      withMoreCopies++;
      expect(listCopyCounts(machines.count)).toContain(copies);
      expect(headline).toMatch(saying("choice-with-copies", { copies }));
    }),
    { numRuns: 2 * RUNS.numRuns },
  );
  expect(withMoreCopies).toBeGreaterThan(5);
});

test("if a design fits only with a lighter load, the headline says so, and says what helps", () => {
  let overloaded = 0;
  fc.assert(
    fc.property(questions, (question) => {
      const choice = choose(question);
      if (choice.fitting.length > 0 || !choice.standings.some(lacksOnlyThroughput)) return;
      overloaded++;
      const canGrow = untestedRemedies(choice).length > 0 || findLargerStandardSystem(choice) !== undefined;
      const help = say("en", canGrow ? "choice-add-machines" : "choice-lower-load");
      const headlines = (["choice-no-room", "choice-overloaded"] as const).map((id) => say("en", id, { help }));
      expect(headlines).toContain(answerText(choice, "en").headline);
    }),
    { numRuns: 2 * RUNS.numRuns },
  );
  expect(overloaded).toBeGreaterThan(20);
});

function lacksOnlyThroughput({ flaws }: Choice["standings"][number]): boolean {
  return flaws.every(({ is, need }) => is !== "missed" || need === "rate");
}

const RELAXED = { share: "0.99", rpo: "1min", rto: "8h", reads: "any" };

test.each([
  [{ system: "three-zones", load: "48000" }, "sharded:read-index", 3],
  [{ system: "three-zones", load: "64000" }, undefined, undefined],
  [{ system: "three-zones", load: "120000", ...RELAXED }, undefined, undefined],
  [{ system: "twelve-machines", load: "120000", ...RELAXED }, "wal-stream:semi", 5],
  [{ system: "twelve-machines", load: "4000", failures: "2" }, "raft:read-index", 5],
  // Raft's reads are as slow with five copies as with three, although one seed cannot prove it.
  [{ system: "twelve-machines", load: "1200", rto: "10s", read: "2ms" }, "wal-stream:semi:supervised", 3],
  // With any number of copies, a write waits for another zone.
  [{ system: "twelve-machines", load: "170", age: "1s", write: "1ms" }, undefined, undefined],
  [{ system: "twelve-machines", load: "4000", data: "10 TB" }, "sharded:read-index", 3],
] as const)("the answer to %o is %s with %s copies", (question, design, copies) => {
  const [chosen] = choose(question).fitting;
  expect([chosen?.topology.id, chosen?.system.machines.copies]).toEqual([design, copies]);
});
