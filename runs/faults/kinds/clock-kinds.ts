import * as v from "valibot";
import { whole } from "../../plans/basic-schemas.ts";
import { fault, setting, type SomeFaults } from "../fault-definition.ts";
import { drift, stepClock } from "../machine-faults.ts";

/** How far a wall clock is set forward or back, in microseconds. */
const clockStep = setting(whole, [-3_600_000_000, -5_000_000, -20_000, 20_000, 5_000_000, 3_600_000_000], 5_000_000);

/** The kinds of faults that make the clocks of a running machine wrong. */
export const CLOCK_KINDS = {
  "clock-skew": fault({
    injections: "clock",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    settings: { microseconds: clockStep },
    inject: (machine, { microseconds }) => stepClock(machine, microseconds, "until-the-end"),
  }),
  "clock-drift": fault({
    injections: "clock",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    settings: {
      ppm: setting(v.pipe(whole, v.minValue(-500_000), v.maxValue(500_000)), [-100_000, -500, 500, 100_000], 100_000),
    },
    inject: (machine, { ppm }, { conditions }) => drift(machine, ppm, conditions),
  }),
  "clock-step": fault({
    injections: "clock",
    delay: undefined,
    losesRecentChanges: false,
    isCleanFailure: () => false,
    shutsDown: false,
    freezes: false,
    settings: { microseconds: clockStep },
    inject: (machine, { microseconds }) => stepClock(machine, microseconds, "for-good"),
  }),
} satisfies SomeFaults;
