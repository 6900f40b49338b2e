import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { MILLISECOND } from "../../../host/time.ts";
import { CHALLENGES, FIRST_MODE } from "../../../report-ui/challenges/challenge.ts";
import { guardOf, solutionOf } from "../../../report-ui/challenges/prospects.ts";
import { MODES, newSession } from "../../../report-ui/playground/session.ts";
import { plansToTry } from "../../support/thorough.ts";
import { judged, played } from "./attempts.ts";
import { randomActs } from "./random-acts.ts";

const modes = Object.values(MODES).flat();

test("each challenge opens on a mode with a solution, and no mode has both a solution and a guard", () => {
  for (const id of CHALLENGES) {
    expect(solutionOf(id, FIRST_MODE[id])).toBeDefined();
    expect(modes.filter((mode) => solutionOf(id, mode) !== undefined && guardOf(id, mode) !== undefined)).toEqual([]);
  }
});

/** Of the other modes, the page claims nothing. */
const knownModes = modes.filter((mode) => CHALLENGES.some((id) => solutionOf(id, mode) ?? guardOf(id, mode)));

describe.each(knownModes)("on %s", (mode) => {
  const solved = CHALLENGES.filter((id) => solutionOf(id, mode) !== undefined);
  test.for(solved)(
    "the hint's steps win %s, in haste or slowly, and only with the last",
    { tags: ["long"] },
    async (id) => {
      const { steps = [], needsPause } = solutionOf(id, mode) ?? {};
      // The steps between the two reads of a replica must fit into the time for which the mount caches.
      for (const pause of needsPause ? [0.001, 100] : id === "failed-read" ? [450, 4_000] : [450, 7_000]) {
        const { isWon, text } = await judged(id, played(mode, steps, pause * MILLISECOND));
        expect(isWon, text).toBe(true);
        expect(text).not.toMatch(/[{}]|undefined/);
      }
      expect((await judged(id, played(mode, steps.slice(0, -1)))).isWon).toBe(false);
    },
  );

  const guarded = CHALLENGES.filter((id) => guardOf(id, mode) !== undefined);
  test.for(guarded)("random acts do not win %s, which the page calls guarded", { tags: ["long"] }, async (id) => {
    const choices = fc.noShrink(fc.infiniteStream(fc.noBias(fc.nat())));
    const property = fc.asyncProperty(fc.integer({ min: 2, max: 5 }), choices, async (nodes, stream) => {
      const acts = randomActs(mode, nodes, (limit) => Number(stream.next().value) % limit);
      const { isWon, text } = await judged(id, { ...newSession(mode, nodes), acts });
      expect(isWon, `${text} ${JSON.stringify(acts)}`).toBe(false);
      expect(text).not.toMatch(/[{}]|undefined/);
    });
    await fc.assert(property, { numRuns: plansToTry(1, 2) });
  });
});
