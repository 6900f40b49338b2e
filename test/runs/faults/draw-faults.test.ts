import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { scenarios } from "../../../scenarios/catalogue.ts";
import { drawnWithoutProfile } from "../../support/scenarios.ts";
import { drawPlan } from "../../../runs/plans/draw-plan.ts";
import { drawChaos, drawFaults } from "../../../runs/faults/draw-faults.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import { suites } from "../../../scenarios/suites/suites.ts";
import {
  COMMON_FAULTS,
  DISK_FAULTS,
  FAULT_KINDS,
  SHARED_DISK_FAULTS,
  type DrawnKind,
} from "../../../topologies/definition/fault-model.ts";
import type { DrawnPlan, Scenario } from "../../../runs/scenario.ts";
import { NamedStream } from "../../../sim/random.ts";

const DRAWS = 1000;
const SPAN = 500 * MILLISECOND;
const LONGEST = 800 * MILLISECOND;

function drawn(seed: number, classes: readonly DrawnKind[] = COMMON_FAULTS): PlannedFault[] {
  const options = { classes, roles: ["primary", "node"], span: SPAN, longest: LONGEST } as const;
  return drawFaults(new NamedStream(`${seed}`), options);
}

describe("in a thousand plans", () => {
  const plans = Array.from({ length: DRAWS }, (_, seed) => drawn(seed));

  test("each kind of fault is absent from most plans and present in some", () => {
    for (const kind of COMMON_FAULTS) {
      const present = plans.filter((faults) => faults.some(({ fault }) => fault.kind === kind)).length;
      // One in four of the plans with faults, which are seven in eight.
      expect(`${kind} ${Math.abs(present - 219) < 50}`).toBe(`${kind} true`);
    }
  });

  test("some plans have no faults, and none has every kind", () => {
    const faultFree = plans.filter((faults) => faults.length === 0).length;
    expect(faultFree).toBeGreaterThan(85);
    expect(faultFree).toBeLessThan(170);
    const kinds = plans.map((faults) => new Set(faults.map(({ fault }) => fault.kind)).size);
    expect(Math.max(...kinds)).toBeLessThan(COMMON_FAULTS.length);
    expect(new Set(kinds).size).toBeGreaterThan(6);
  });

  test("crashes mostly hit during a change, other faults rarely", () => {
    const share = (kinds: readonly string[]): number => {
      const faults = plans.flat().filter(({ fault }) => kinds.includes(fault.kind));
      return faults.filter(({ duringWrite }) => duringWrite).length / faults.length;
    };
    expect(share(["kill", "power-loss"])).toBeGreaterThan(0.6);
    expect(share(["partition", "clog", "disk-slow"])).toBeLessThan(0.3);
  });

  test("short faults are as common as long ones", () => {
    const lasting = plans.flat().map(({ lasts }) => lasts);
    const within = (low: number, high: number): number =>
      lasting.filter((lasts) => lasts >= low * MILLISECOND && lasts < high * MILLISECOND).length / lasting.length;
    expect(within(1, 20)).toBeGreaterThan(0.1);
    expect(within(200, 801)).toBeGreaterThan(0.1);
  });

  test("every kind in every list is drawn", () => {
    for (const list of [COMMON_FAULTS, DISK_FAULTS, SHARED_DISK_FAULTS]) {
      const kinds = new Set(
        Array.from({ length: 200 }, (_, seed) => drawn(seed, list)).flatMap((faults) =>
          faults.map(({ fault }) => fault.kind),
        ),
      );
      expect([...kinds].sort()).toEqual([...list].sort());
    }
  });
});

describe("drawn faults", () => {
  test("start within the span, last no longer than allowed, and are sorted by time", () => {
    fc.assert(
      fc.property(
        fc.nat(),
        fc.integer({ min: 1, max: 1e12 }),
        fc.integer({ min: 1, max: 1e12 }),
        (seed, span, longest) => {
          const faults = drawFaults(new NamedStream(`${seed}`), {
            classes: DISK_FAULTS,
            roles: ["disk"],
            span,
            longest,
          });
          for (const { at, lasts } of faults) {
            expect(at).toBeGreaterThanOrEqual(0);
            expect(at).toBeLessThan(span);
            expect(lasts).toBeGreaterThanOrEqual(1);
            expect(lasts).toBeLessThanOrEqual(longest);
          }
          expect(faults.map(({ at }) => at)).toEqual(faults.map(({ at }) => at).sort((a, b) => a - b));
        },
      ),
      { seed: 1 },
    );
  });

  test("are the same for the same seed, and differ between seeds", () => {
    for (let seed = 0; seed < 50; seed++) expect(drawn(seed)).toEqual(drawn(seed));
    expect(new Set(Array.from({ length: 50 }, (_, seed) => JSON.stringify(drawn(seed)))).size).toBeGreaterThan(35);
  });

  test("are followed by a healing once all of them have hit", () => {
    for (let seed = 0; seed < 200; seed++) {
      const { faults, healing } = drawChaos(new NamedStream(`${seed}`), { steps: 20, pause: 10 * MILLISECOND });
      for (const { at } of faults) expect(at).toBeLessThan(healing?.after ?? 0);
    }
  });

  test("include late packets and foreign messages as often as any other kind", () => {
    const plans = Array.from({ length: 400 }, (_, seed) =>
      drawChaos(new NamedStream(`${seed}`), { steps: 20, pause: 0 }),
    );
    for (const kind of ["late-packets", "foreign-messages"]) {
      const present = plans.filter(({ faults }) => faults.some(({ fault }) => fault.kind === kind));
      expect(present.length / plans.length, kind).toBeCloseTo(7 / 32, 1);
    }
  });

  test("do not affect the rest of the plan, even if more random numbers are drawn for them", { tags: ["slow"] }, () => {
    // The fault streams are the same: whatever else a scenario draws for its faults uses a stream of its own.
    for (const scenario of drawnWithoutProfile) {
      for (let seed = 1; seed <= 2; seed++) {
        const { faults: _faults, healing: _healing, ...usual } = drawPlan(scenario, "single", seed);
        const { faults: _others, healing: _other, ...shifted } = drawPlan(withMoreDraws(scenario), "single", seed);
        // A matcher would compare the many steps one by one.
        if (JSON.stringify(shifted) !== JSON.stringify(usual)) expect.fail(`${scenario.name} ${seed}`);
      }
    }
  });
});

describe("a new kind of fault", () => {
  test("must occur in a plan of some suite", { tags: ["long"] }, () => {
    // No suite draws "lost-locks". Only the random plans of test/topologies/faults.test.ts do.
    // The designs of suites have no builds to change, and get no signals.
    const missing = new Set<string>(
      FAULT_KINDS.filter(
        (kind) =>
          !["lost-locks", "upgrade", "rollback", "graceful-stop", "kill-process", "pause-process"].includes(kind),
      ),
    );
    const names = new Set([...suites.values()].flatMap(({ entries }) => entries.map(({ scenario }) => scenario)));
    for (let seed = 1; seed <= 20 && missing.size > 0; seed++) {
      for (const name of names) {
        for (const { fault } of drawPlan(scenarios.get(name)!, "single", seed).faults) missing.delete(fault.kind);
      }
    }
    expect([...missing]).toEqual([]);
  });
});

/** The scenario, after an extra draw from its stream for faults. */
function withMoreDraws(scenario: Scenario): Scenario {
  return {
    ...scenario,
    plan: (random, seed): DrawnPlan =>
      scenario.plan((purpose) => {
        const stream = random(purpose);
        if (purpose === "faults") stream.uint32();
        return stream;
      }, seed),
  };
}
