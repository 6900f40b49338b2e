import { describe, expect, test } from "vitest";
import { claimSentences } from "../../../report/describe-claim.ts";
import { claimList } from "../../../report/document/claim-list.ts";
import { roundFigure } from "../../../messages/format-figure.ts";
import { savedJudgement } from "../../../report/judge-claims.ts";
import { chinese } from "../../../messages/chinese.ts";
import { english } from "../../../messages/english.ts";
import { languages, render } from "../../../messages/render.ts";
import { isCompared } from "../../../scenarios/claims/claim.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { documentSections } from "../../../scenarios/claims/sections.ts";

const claims = [...ledger.values()];

describe("every claim", () => {
  test("has a result for each of its observations", () => {
    for (const claim of claims) {
      const reasons = savedJudgement(claim)?.observations.map(({ reason }) => reason) ?? ["not-recorded"];
      expect(
        reasons.filter((reason) => reason !== null && reason !== "near-threshold"),
        claim.id,
      ).toEqual([]);
    }
  });

  test(
    "is corrected exactly where runs show that it is wrong, and has facts where it gets no verdict",
    { tags: ["slow"] },
    () => {
      for (const claim of claims) {
        const kinds = claimSentences(claim, "en").map(({ kind }) => kind);
        const { observations = [] } = savedJudgement(claim) ?? {};
        // New measurements may change an outcome at any time, so no correction may rest on them.
        const isWrong = observations.some(
          (each) => !isCompared(each) && each.aside !== true && each.outcome === "contradicts",
        );
        expect(kinds.includes("correction"), claim.id).toBe(isWrong);
        if (claim.kind !== undefined) expect(kinds, claim.id).toContain("facts");
      }
    },
  );

  test("finds each figure that it quotes in the shipped measurements", { tags: ["slow"] }, () => {
    for (const language of languages) {
      const missing = render({ id: "figure-unmeasured", params: {} }, language);
      for (const { text } of claims.flatMap((claim) => claimSentences(claim, language))) {
        expect(text).not.toContain(missing);
        expect(text).not.toMatch(/[{}]|NaN|Infinity/);
      }
    }
  });
});

test("no time, rate or ratio is typed into a sentence about a claim", () => {
  const typed =
    /\d\s*(µs|ms|s|min|h|\/s|times|秒|分钟|小时|倍)(?![a-z])|\b(twice|doubles|(half|two|three|ten) (times|as))\b/;
  for (const [id, text] of [...Object.entries(english), ...Object.entries(chinese)]) {
    if (/^(correction|remedy|facts)-(SD|RA|WS|SH|T|Q3)-|^conclusions-figures$/.test(id))
      expect(text, id).not.toMatch(typed);
  }
});

test("the list follows the document's order, with only the claims asked for", () => {
  const [first, second] = documentSections.filter(({ claims: ids }) => ids.length > 1);
  const some = [second?.claims[0], first?.claims[1], first?.claims[0]].flatMap((id) => ledger.get(id ?? "") ?? []);
  const headings = claimList(some, savedJudgement, "en").match(/(?<=^### )[A-Z]+-\d+/gm);
  expect(headings?.at(-1)).toBe(second?.claims[0]);
  expect(headings).toHaveLength(3);
});

test("estimates have two significant digits and a unit, and counts stay exact", () => {
  expect(roundFigure(59_335, "per-second")).toBe("59,000 /s");
  expect(roundFigure(608_000, "ns")).toBe("0.61 ms");
  expect(roundFigure(903.3e9, "ns")).toBe("15 min");
  expect(roundFigure(0.317, "share")).toBe("32 %");
  expect(roundFigure(0.998, "share")).toBe("> 99 %");
  expect(roundFigure(2_881, "count")).toBe("2,881");
});
