import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { say } from "../../../messages/render.ts";
import { displayWidth } from "../../../terminal/terminal.ts";
import { ledger } from "../../../scenarios/claims/ledger.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

beforeAll(bundled);

test(
  "faultline claims lists every claim with its verdict or its evidence, in both languages",
  { tags: ["slow"] },
  async () => {
    for (const words of [
      "claims --all",
      "claims --all --lang zh-CN",
      "claims --method",
      "claims --method --lang zh-CN",
    ]) {
      const { code, out } = await answer(words);
      expect(code).toBe(0);
      for (const { id, words: own } of ledger.values()) {
        expect(out).toContain(`  ${id} `);
        expect(out.replaceAll(/\s/g, "")).toContain(own.replaceAll(/\s/g, ""));
      }
      for (const line of out.split("\n")) expect(displayWidth(line)).toBeLessThanOrEqual(100);
    }
    const { out } = await answer("claims SD-2 --method");
    const rests = saying("claim-rests", { seeds: 50, scenario: "compaction-race", topology: "shared-disk:as-written" });
    expect(out).toMatch(pattern`${rests};`);
    expect(out).not.toContain("SD-3");
  },
);

test("without an id, every claim is named once under its verdict, on one screen", { tags: ["slow"] }, async () => {
  const { out } = await answer("claims");
  expect(out.match(/\b[A-Z]\w?-[\w-]+/g)?.sort()).toEqual([...ledger.keys()].sort());
  expect(out).toMatch(/\d+ refuted .*SD-28\b/);
  expect(out.split("\n").length).toBeLessThanOrEqual(24);
});

test("--json prints the recorded verdicts", async () => {
  const { out } = await answer("claims SD-28 --json");
  expect(JSON.parse(out)).toMatchObject({ claims: [{ id: "SD-28", verdict: "refuted" }] });
});

test("a claim that is not entirely right comes with a suggested wording", async () => {
  const { out } = await answer("claims SD-2 SD-28");
  const [right, wrong] = out.split("\n  SD-28");
  expect(right).not.toMatch(saying("claim-correction"));
  const correction = saying("claim-correction", { text: saying("correction-SD-28") });
  expect(wrong).toMatch(pattern`refuted · ${saying("claim-literature", { verdict: "refuted" })}\n[^]*${correction}`);
});

test("--run judges a claim, and leaves it undecided after too few seeds", { tags: ["slow"] }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "faultline-claims-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const few = await answer(
    `claims SD-2 --run --seeds 2 --workers 1 --reporter list --reporter json=${folder}/few.json`,
  );
  expect(few.out).toMatch(pattern`SD-2 +undecided · ${saying("claim-expected", { verdict: "confirmed" })}\n`);
  expect(few.out).toMatch(saying("open-too-few-seeds", { seeds: 50 }));
  expect(few.out).not.toMatch(new RegExp(pattern`${saying("run-marks-never")}|${saying("run-marks")}|marks`, "i"));
  // The scenarios' own expectations need more seeds too.
  expect(few.code).toBe(2);
  const { out } = await answer(`claims --report ${folder}/few.json --json`);
  expect(JSON.parse(out)).toMatchObject({ claims: [{ id: "SD-2", verdict: "undecided" }] });
});

test("invalid arguments are refused in one line", async () => {
  const refused = async (words: string, complaint: string) => {
    const { code, err } = await answer(words);
    expect([code, err.split("\n")[0]]).toEqual([254, `error: ${complaint}`]);
  };
  await refused("claims SD-99", say("en", "error-unknown-name", { what: "claim", name: "SD-99" }));
  await refused("claims SD-2 --seeds 5", say("en", "error-needs-run", { option: "seeds" }));
  await refused("claims --renew --seeds 5", say("en", "error-needs-run", { option: "seeds" }));
  await refused("claims --lang fr", say("en", "error-language", { text: "fr" }));
});
