import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ExitCode } from "../../../cli/shell/exit-code.ts";
import type { Verdict } from "../../../evaluation/saved/verdicts.ts";
import { SECOND } from "../../../host/time.ts";
import { saying } from "../../support/saying.ts";
import { answer, bundled, faultline } from "../support/faultline.ts";

const [folder, home] = [mkdtempSync(join(tmpdir(), "faultline-tune-")), process.cwd()];
const SUPERVISED = "wal-stream:semi:supervised";

interface Judged {
  need: string;
  value: number;
  replay: string;
}

interface Tuning {
  is: string;
  variant: string;
  verdict: Verdict;
  needs: Judged[];
  rejected: Judged[];
}

beforeAll(() => {
  process.chdir(folder);
  const needs = { lost: 0, writesBackWithin: "10s" };
  const zones = { machines: { count: 3, copies: 3, zones: 3 }, roundTrip: { "node-node": "1.2ms" }, needs };
  writeFileSync("zones.json5", JSON.stringify(zones));
});

afterAll(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

test.each([
  [SUPERVISED, "error-tune-which"],
  [`${SUPERVISED} --system zones.json5 --vary leaseTime`, "error-vary-name"],
  [`${SUPERVISED} --system zones.json5 --vary leaseTerm=30s..1s`, "error-vary-range"],
])("tune %s is refused before any run", async (words, message) => {
  const { code, err } = await answer(`tune ${words}`);
  expect(code).toBe(ExitCode.USAGE);
  expect(err).toMatch(saying(message));
});

describe("with runs", { tags: ["long"] }, () => {
  beforeAll(bundled);

  test("tune answers after Ctrl-C, continues, and then repeats its answer without a run", async () => {
    const words = `tune ${SUPERVISED} --system zones.json5 --json`;
    const first = await faultline(words, "leaseTerm=2s");
    expect(first.code).toBe(ExitCode.INTERRUPTED);
    expect(JSON.parse(first.out)).toMatchObject({ is: "open" });

    const second = await faultline(words);
    const tuning = JSON.parse(second.out) as Tuning;
    expect([second.code, tuning.is, tuning.verdict.is]).toEqual([0, "meets", "held"]);
    expect(tuning.verdict.variant).toBe(tuning.variant);
    expect(tuning.needs.find(({ need }) => need === "writesBackWithin").value).toBeLessThan(10 * SECOND);
    const tooSlow = tuning.rejected.find(({ need }) => need === "writesBackWithin");
    expect(tooSlow.value).toBeGreaterThan(9 * SECOND);
    expect((await faultline(tooSlow.replay.split(" faultline ")[1])).err).toBe("");

    const third = await faultline(words);
    expect(third.out).toBe(second.out);
    expect(third.err).not.toMatch(saying("phase-test-whole"));
  });

  test("a variant that a hunt breaks is ruled out, and its review has the run that proves it", async () => {
    const variant = `${SUPERVISED}+fallbackAfter=1s`;
    const { out } = await faultline(`compare --system zones.json5 ${variant} --quick --json --markdown review.md`);
    const { others } = JSON.parse(out) as { others: { design: string; verdict: Verdict }[] };
    const { verdict } = others.find(({ design }) => design === variant)!;
    expect(verdict.is).toBe("broken");
    expect((await faultline(`replay ${verdict.finding.replay.join(" ")}`)).code).toBe(ExitCode.VIOLATION);
    const review = readFileSync("review.md", "utf8");
    expect(review).toContain(verdict.finding.replay[0]);
    expect(review).toContain(readFileSync("zones.json5", "utf8"));
  });

  test("a sweep of a timer prints its figures at each value", async () => {
    const { out } = await faultline("compare --system zones.json5 raft:read-index --sweep raft.tick=10ms..30ms");
    const outages = [...out.matchAll(/^ {2}\d+ms +([\d.]+) s /gm)].map(([, seconds]) => Number(seconds));
    expect(outages).toHaveLength(5);
    expect(outages[4]).toBeGreaterThan(outages[0]);
  });
});
