// @module-tag slow
import { describe, expect, test } from "vitest";
import { chooseDesign } from "../../../evaluation/choice/choose.ts";
import { KnownFigures } from "../../../evaluation/choice/known-figures.ts";
import type { Measurements } from "../../../evaluation/saved/measurements.ts";
import { SHIPPED } from "../../../evaluation/saved/shipped.ts";
import { MAIN_DESIGNS } from "../../../evaluation/standard-systems.ts";
import { MILLISECOND, MINUTE, SECOND } from "../../../host/time.ts";
import { answerText } from "../../../report/choice/answer.ts";
import { ownStandingText } from "../../../report/choice/verdicts.ts";
import { familyOf } from "../../../topologies/families.ts";
import { languages, say } from "../../../messages/render.ts";
import { saying } from "../../support/saying.ts";
import { changed, needing, withValues } from "../support/changed-measurements.ts";

const choose = (measurements: Measurements) => chooseDesign(MAIN_DESIGNS, measurements);
/** One of our designs stands in for a user's. */
const considered = (id: string) =>
  ({ id, is: "considered", topology: MAIN_DESIGNS.find((each) => each.id === id) }) as const;
const standing = (id: string, measurements: Measurements): string =>
  ownStandingText(choose(measurements), considered(id), "en");

const NEEDS = [0, MINUTE].flatMap((lostTime) =>
  [SECOND, MINUTE, 480 * MINUTE].flatMap((writesBackWithin) =>
    [MILLISECOND, SECOND].flatMap((writeP99) =>
      [5, 5_300].map((minutesAYear) => ({ lostTime, writesBackWithin, writeP99, minutesAYear })),
    ),
  ),
);

describe("the verdicts on designs", () => {
  test.each(Object.entries(SHIPPED))("agree with the choice on %s, whatever the needs", (_, measured) => {
    const known = new KnownFigures();
    for (const needs of NEEDS) {
      const choice = chooseDesign(MAIN_DESIGNS, needing(needs, measured), { known });
      const fitting = choice.fitting.map(({ topology }) => topology.id);
      for (const language of languages) {
        expect(Object.values({ ...answerText(choice, language), settings: "" }).join()).not.toMatch(
          /[{}=]|NaN|Infinity|∞/,
        );
        for (const { id } of MAIN_DESIGNS) {
          const sentence = ownStandingText(choice, considered(id), language);
          if (language === "en")
            expect([saying("standing-achieves").test(sentence), saying("standing-misses").test(sentence)]).toEqual([
              id === fitting[0] && choice.fitting[0].judgements.every(({ is }) => is === "met"),
              !fitting.includes(id),
            ]);
          expect(sentence).not.toMatch(/[{}=]|NaN|Infinity|∞/);
        }
      }
    }
  });

  test("do not promise that nothing is lost if a run could not tell", () => {
    const unread = changed((batch) => (batch.experiment === "link" ? withValues(batch, { lost: null }) : batch));
    expect(answerText(choose(unread), "en").risk).toBe(say("en", "risk-price", { price: say("en", "risk-loss-open") }));
    expect(standing("sharded:read-index", unread)).toMatch(saying("standing-may-miss"));
  });

  test("go to a simpler design when looser needs admit one, and say what Raft would buy", () => {
    const patient = needing({ lostTime: MINUTE, writesBackWithin: 60 * MINUTE, minutesAYear: 530 });
    expect(familyOf(choose(patient).fitting[0].topology.id)).toBe("wal-stream");
    expect(standing("raft:read-index", patient)).toMatch(saying("has-failover-automatic"));
  });

  test("say what sets back another design that fits, and what it gains", () => {
    const fast = changed((batch) =>
      batch.experiment === "rate"
        ? withValues(batch, { rate: familyOf(batch.design) === "sharded" ? 80_000 : 40_000 })
        : batch,
    );
    const gains = say("en", "has-throughput", { times: "2.0" });
    expect(standing("sharded:read-index", fast)).toMatch(saying("standing-behind-step", { than: "Raft" }));
    expect(standing("sharded:read-index", fast)).toMatch(saying("standing-gains", { gains }));
  });

  test("judge no design that has not been measured", () => {
    const partial = changed((batch) => (familyOf(batch.design) === "raft" ? undefined : batch));
    expect(standing("raft:lease", partial)).toMatch(saying("standing-no-figures"));
  });
});
