// @module-tag long
/** What must hold of the advice for random sites and needs. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { withChanges } from "../../../../evaluation/choice/remedies.ts";
import { obstaclesOf } from "../../../../evaluation/choice/obstacles.ts";
import { adviseSites, type SiteAdvice } from "../../../../evaluation/choice/sites/advise.ts";
import { noMeasurements } from "../../../../evaluation/saved/measurements.ts";
import { siteLossNeedsOf } from "../../../../evaluation/sites/sites.ts";
import type { System } from "../../../../evaluation/system.ts";
import { languages } from "../../../../messages/render.ts";
import { answerText } from "../../../../report/choice/answer.ts";
import { sitesText } from "../../../../report/choice/sites.ts";
import { advised } from "../../support/advised.ts";

const RUNS = { numRuns: 25 };
const NAMES = ["a", "b", "c", "d"];

/** The values of each need, the loosest first. */
const STEPS = {
  lost: ["1min", 0],
  writesBackWithin: ["8h", "30min", "1min"],
  writeP99: ["1s", "200ms", "20ms"],
  readP99: ["0s", "100ms", "5ms"],
} as const;

const site = fc.record({
  machines: fc.constantFrom(1, 1, 1, 2, 0),
  witnesses: fc.constantFrom(0, 0, 0, 1),
  standbys: fc.constantFrom(0, 0, 0, 1),
  clients: fc.constantFrom(0, 1, 3),
  // Sites lie on a line, so that no detour is shorter than the direct way.
  place: fc.constantFrom(0, 1, 10, 40, 90),
});

const files = fc.noBias(
  fc
    .record({
      drawn: fc.array(site, { minLength: 2, maxLength: NAMES.length }),
      needs: fc.record(
        Object.fromEntries(Object.entries(STEPS).map(([name, all]) => [name, fc.constantFrom<unknown>(...all)])),
      ),
      siteLoss: fc.constantFrom({}, {}, { siteLoss: { lost: "1min", writesBackWithin: "8h" } }),
      store: fc.constantFrom({}, { objectStore: false }),
    })
    .filter(({ drawn }) => drawn.reduce((sum, each) => sum + each.machines + each.witnesses + each.standbys, 0) < 10)
    .map(({ drawn, needs, siteLoss, store }) => {
      const sites = drawn.map(({ place, machines, clients, ...rest }, at) => {
        const to = drawn.slice(0, at).map((other, index) => [NAMES[index], `${1 + Math.abs(other.place - place)}ms`]);
        const isEmpty = machines + rest.standbys + rest.witnesses === 0;
        const counts = {
          ...rest,
          machines: at === 0 ? Math.max(1, machines) : machines,
          clients: isEmpty ? 1 : clients,
        };
        return [NAMES[at], { ...counts, to: Object.fromEntries(to) as object }] as const;
      });
      return { sites: Object.fromEntries<object>(sites), leader: "a", needs: { ...needs, ...siteLoss }, ...store };
    }),
);

const fittingIn = ({ choice }: SiteAdvice): string[] => choice.fitting.map(({ topology }) => topology.id);

test("a design that fits meets the needs at every site and after every loss, and nothing rules it out before its runs", () => {
  let checked = 0;
  fc.assert(
    fc.property(files, (file) => {
      const advice = advised(file);
      const { fitting, system, unstated } = advice.choice;
      const { lost, lostTime, writesBackWithin } = siteLossNeedsOf(system);
      for (const { topology, bySite } of fitting) {
        checked++;
        expect(obstaclesOf(topology, system, unstated).filter(({ is }) => is === "missed")).toEqual([]);
        for (const { write, read } of bySite.clients) {
          expect(write.p99).toBeLessThanOrEqual(system.needs.writeP99);
          expect(read.p99).toBeLessThanOrEqual(system.needs.readP99 || Infinity);
        }
        for (const loss of bySite.losses.filter(({ isRequired }) => isRequired)) {
          expect(loss.outage).toBeLessThanOrEqual(writesBackWithin);
          expect(loss.lostTime).toBeLessThanOrEqual(lostTime);
          expect(loss.mayLose && lost + lostTime === 0).toBe(false);
        }
      }
      for (const language of languages) {
        const texts = [answerText(advice.choice, language), sitesText(advice, language)].flatMap(Object.values);
        expect(JSON.stringify(texts)).not.toMatch(/\{\w+\}|NaN|Infinity|∞|undefined|sites-/);
      }
    }),
    RUNS,
  );
  expect(checked).toBeGreaterThan(RUNS.numRuns);
});

test("a stricter need never admits a design", () => {
  let removed = 0;
  fc.assert(
    fc.property(files, fc.constantFrom(...Object.entries(STEPS)), (file, [name, values]) => {
      const fitting = values.map((value) => fittingIn(advised({ ...file, needs: { ...file.needs, [name]: value } })));
      for (const [place, stricter] of fitting.slice(1).entries())
        expect(fitting[place]).toEqual(expect.arrayContaining(stricter));
      removed += fitting[0].length - fitting.at(-1).length;
    }),
    RUNS,
  );
  expect(removed).toBeGreaterThan(RUNS.numRuns / 2);
});

test("each change that is named lets the named design fit", () => {
  let named = 0;
  fc.assert(
    fc.property(files, (file) => {
      const { choice, siteRemedy, remedies } = advised(file);
      const designs = [...choice.standings.map(({ topology }) => topology), ...choice.tooLarge];
      const fittingOn = (system: System): string[] =>
        fittingIn(adviseSites(designs, noMeasurements(system, "quick"), { unstated: choice.unstated }));
      const looser = remedies.map(({ design, changes }) => ({ design, system: withChanges(choice.system, changes) }));
      for (const { design, system } of [...(siteRemedy === undefined ? [] : [siteRemedy]), ...looser]) {
        named++;
        expect(fittingOn(system)).toContain(design.id);
      }
    }),
    RUNS,
  );
  expect(named).toBeGreaterThan(RUNS.numRuns / 2);
});
