// @module-tag long
/** What must hold of every choice, on random systems with random needs and random results of runs. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { chooseDesign, rivalOf, type Choice } from "../../../evaluation/choice/choose.ts";
import { NEEDS, type Candidate, type Need } from "../../../evaluation/choice/judgements.ts";
import { KnownFigures } from "../../../evaluation/choice/known-figures.ts";
import { looserNeeds, withChanges } from "../../../evaluation/choice/remedies.ts";
import { SINGLE_VARIATIONS, parseVariation } from "../../../evaluation/costs.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, type System } from "../../../evaluation/system.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { say } from "../../../messages/render.ts";
import { answerText } from "../../../report/choice/answer.ts";
import type { ModePromise } from "../../../topologies/definition/promises.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { saying } from "../../support/saying.ts";
import { measured, named, type Changes } from "../support/measured.ts";

const RUNS = { numRuns: 150 };

const DESIGNS = [...MAIN_DESIGNS, ...["raft:leader", "sharded:lease", "shared-disk:as-written"].map(named)];

/** The values of each need, the tightest first. A budget of 0 is none. */
const LIMITS = {
  consistency: CONSISTENCIES,
  readAge: [0, 5 * MILLISECOND, SECOND, MINUTE],
  lost: [0, 100, 10_000],
  writesBackWithin: [2 * SECOND, MINUTE, 30 * MINUTE, 480 * MINUTE],
  minutesAYear: [30, 526, 50_000],
  writeP99: [2 * MILLISECOND, 10 * MILLISECOND, SECOND],
  readP99: [MILLISECOND, 10 * MILLISECOND, 0],
  budget: [100, 300, 0],
} as const;

type Limited = keyof typeof LIMITS;

const NAMES = Object.keys(LIMITS) as Limited[];

/** Loose needs are drawn more often, or hardly any design would fit. */
const needs = fc.record(
  Object.fromEntries(
    NAMES.map((name) => [
      name,
      fc.constantFrom<unknown>(...LIMITS[name], ...LIMITS[name].slice(-2), LIMITS[name].at(-1)),
    ]),
  ),
) as fc.Arbitrary<Pick<System["needs"], Limited>>;

const outage = fc.constantFrom(
  { down: SECOND },
  { down: SECOND },
  { down: 20 * SECOND },
  { down: 15 * MINUTE, person: 1 },
  { down: 240 * MINUTE, assumed: 1 },
);

const results = fc
  .record({
    rate: fc.constantFrom(2_000, 5_000, 8_000, 50_000, 200_000),
    replicaRate: fc.constantFrom(5_000, 12_000, 200_000),
    p99: fc.constantFrom(MILLISECOND / 2, 4 * MILLISECOND, 8 * MILLISECOND, 50 * MILLISECOND),
    age: fc.constantFrom(MILLISECOND, 100 * MILLISECOND),
    lost: fc.constantFrom(0, 0, 0, 0, 500),
    sensitiveTo: fc.constantFrom("request", "message", "engine"),
    machine: outage,
    zone: outage,
  })
  .map(({ rate, replicaRate, p99, age, lost, sensitiveTo, machine, zone }): Changes => {
    const varied = SINGLE_VARIATIONS.flatMap((variation) => {
      const { constant, factor } = parseVariation(variation);
      const by = constant === sensitiveTo ? Math.sqrt(factor) : 1;
      return [
        [`rate ${variation}`, { rate: rate / by }],
        [`load ${variation}`, { writeP99: p99 * by }],
      ];
    });
    const load = { writeP99: p99 };
    const plain = { rate: { rate }, replicaRate: { rate: replicaRate }, load, age: { p99: age }, zone };
    return { ...plain, machine: { ...machine, lost }, ...(Object.fromEntries(varied) as Changes) };
  });

interface Case {
  readonly designs: readonly Topology[];
  readonly measurements: Measurements;
  readonly unstated: readonly Need[];
  readonly known: KnownFigures;
}

const cases: fc.Arbitrary<Case> = fc
  .record({
    count: fc.constantFrom(2, 3, 5),
    zones: fc.constantFrom(1, 2, 3),
    rate: fc.constantFrom(500, 4_000, 20_000),
    wanted: needs,
    unstated: fc.subarray(
      NEEDS.filter((need) => need !== "rate"),
      { maxLength: 2 },
    ),
    designs: fc.shuffledSubarray(DESIGNS, { minLength: 3, maxLength: 6 }),
    each: fc.array(results, { minLength: 6, maxLength: 6 }),
  })
  .map(({ count, zones, rate, wanted, unstated, designs, each }) => {
    const system: System = {
      ...DEFAULT_SYSTEM,
      machines: { ...DEFAULT_SYSTEM.machines, count, copies: count, shards: count, zones: Math.min(zones, count) },
      load: { ...DEFAULT_SYSTEM.load, rate },
      needs: { ...DEFAULT_SYSTEM.needs, ...wanted },
    };
    const changes = Object.fromEntries(designs.map(({ id }, place) => [id, each[place] ?? {}]));
    return { designs, measurements: measured(changes, system, 2), unstated, known: new KnownFigures() };
  });

function choose({ designs, measurements, unstated, known }: Case, system = measurements.system): Choice {
  return chooseDesign(designs, { ...measurements, system }, { unstated, known });
}

const idsOf = (candidates: readonly Candidate[]): string[] => candidates.map(({ topology }) => topology.id);

/** Reads the promises anew, so that a mistake in the product's reading of them shows. */
function isLinearizable({ topology, readsFrom }: Candidate): boolean {
  const covers = (promise: ModePromise): boolean =>
    promise.property === "linearizable" && !promise.between && (readsFrom === "primary" || promise.of !== "primary");
  return topology.promises.some(covers);
}

function keepsWrites({ topology: { promises, faultModel } }: Candidate): boolean {
  return faultModel.within.has("wipe") && promises.some((each) => each.property === "durable" && !each.except);
}

test("the promises of every design that fits imply each stated guarantee", () => {
  let checked = 0;
  fc.assert(
    fc.property(cases, (drawn) => {
      const { consistency, readAge, lost } = drawn.measurements.system.needs;
      for (const candidate of choose(drawn).fitting) {
        checked++;
        if (lost === 0 && !drawn.unstated.includes("lost")) expect(keepsWrites(candidate)).toBe(true);
        if (drawn.unstated.includes("consistency") || isLinearizable(candidate)) continue;
        expect(readAge === 0 || consistency === "linearizable").toBe(false);
        const properties = candidate.topology.promises.map(({ property }) => property);
        if (consistency === "read-your-writes") expect(properties).toContain("session-reads");
        if (consistency === "bounded") expect(properties).toContain("fresh-as-asked");
      }
    }),
    RUNS,
  );
  expect(checked).toBeGreaterThan(RUNS.numRuns / 2);
});

test("tightening a need, or stating one, never admits a design", () => {
  let removed = 0;
  fc.assert(
    fc.property(cases, (drawn) => {
      const { system } = drawn.measurements;
      const before = idsOf(choose(drawn).fitting);
      const tighter = NAMES.flatMap((name) => {
        const values: readonly unknown[] = LIMITS[name];
        // A limit on the age of reads and a client's own writes do not imply each other.
        const isUnordered = (value: unknown): boolean =>
          value === "read-your-writes" && system.needs[name] === "bounded";
        return values
          .slice(0, values.indexOf(system.needs[name]))
          .filter((value) => !isUnordered(value))
          .map((value) => choose(drawn, { ...system, needs: { ...system.needs, [name]: value } }));
      });
      for (const { fitting } of [...tighter, choose({ ...drawn, unstated: [] })]) {
        expect(before).toEqual(expect.arrayContaining(idsOf(fitting)));
        removed += before.length - fitting.length;
      }
    }),
    RUNS,
  );
  expect(removed).toBeGreaterThan(RUNS.numRuns);
});

/** The order of the document's phases, by name, so that a mistake in the product's reading of the designs shows. */
const phaseOf = ({ topology: { id } }: Pick<Candidate, "topology">): number =>
  [/^single/, /^wal-stream:\w+$/, /^raft|supervised/, /^sharded/].findIndex((names) => names.test(id));

test("no simpler design meets all needs, and the printed reason is the flaw of one", () => {
  let explained = 0;
  fc.assert(
    fc.property(cases, (drawn) => {
      const choice = choose({ ...drawn, designs: drawn.designs.filter((topology) => phaseOf({ topology }) >= 0) });
      const [chosen] = choice.fitting;
      if (chosen === undefined) return;
      const simpler = [...choice.fitting, ...choice.others].filter((each) => phaseOf(each) < phaseOf(chosen));
      expect(idsOf(simpler.filter(({ judgements }) => judgements.every(({ is }) => is === "met")))).toEqual([]);
      const { reason } = answerText(choice, "en");
      expect([reason, answerText(choice, "zh-CN").reason].join()).not.toMatch(/[{}]|choice-/);
      if (simpler.length === 0) return;
      explained++;
      const rival = rivalOf(choice);
      const { is, need } = rival.flaw;
      const params = { design: rival.topology.id, need: say("en", `choice-need-${need}`) };
      expect(reason).toMatch(
        saying(is === "unsure" && need === "lost" ? "answer-simpler-may" : "answer-simpler", params),
      );
      expect(phaseOf(rival)).toBeGreaterThanOrEqual(Math.max(...simpler.map(phaseOf)));
      expect(phaseOf(rival)).toBeLessThanOrEqual(phaseOf(chosen));
    }),
    { numRuns: 2 * RUNS.numRuns },
  );
  expect(explained).toBeGreaterThan(20);
});

test("a looser need that is named lets the named design fit", () => {
  let found = 0;
  fc.assert(
    fc.property(cases, (drawn) => {
      const { measurements } = drawn;
      for (const remedy of looserNeeds(choose(drawn), measurements)) {
        found++;
        expect(choose(drawn, withChanges(measurements.system, remedy.changes)).fitting[0]?.topology).toBe(
          remedy.design,
        );
      }
    }),
    RUNS,
  );
  expect(found).toBeGreaterThan(10);
});
