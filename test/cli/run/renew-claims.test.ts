import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { OUTCOMES_FILE } from "../../../cli/run/review-outcomes.ts";
import { GENERATED_PAGES } from "../../../report/document/pages.ts";
import type { RecordedClaims } from "../../../scenarios/claims/expected-outcomes.ts";
import { pattern, saying } from "../../support/saying.ts";
import { bundled } from "../support/faultline.ts";

const ROOT = join(import.meta.dirname, "../../..");

beforeAll(bundled);

function folderWith(files: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), "faultline-renew-"));
  onTestFinished(() => {
    rmSync(folder, { recursive: true });
  });
  for (const file of files) cpSync(join(ROOT, file), join(folder, file));
  return folder;
}

function renewIn(cwd: string) {
  const words = [join(ROOT, "cli/faultline.js"), ..."claims SD-28 --renew --workers 1 --lang en".split(" ")];
  return spawnSync(process.execPath, words, { cwd, encoding: "utf8" });
}

test(
  "one command runs a claim, records it and writes the pages, and a second one repeats no run",
  { tags: ["long"] },
  () => {
    const folder = folderWith([OUTCOMES_FILE, ...GENERATED_PAGES.map(({ path }) => path)]);
    const records = () => JSON.parse(readFileSync(join(folder, OUTCOMES_FILE), "utf8")) as RecordedClaims;
    const { "SD-28": _, ...others } = records();
    writeFileSync(join(folder, OUTCOMES_FILE), JSON.stringify(others));
    writeFileSync(join(folder, "docs/claim-list.md"), "outdated");

    expect(renewIn(folder).status).toBe(0);
    const { "SD-28": renewed, ...untouched } = records();
    expect(Object.values(renewed?.observations ?? {})).toMatchObject([{ outcome: "contradicts" }]);
    expect(untouched).toEqual(others);
    // The page begins the claim with a capital letter.
    const refuted = new RegExp(pattern`${saying("claim-SD-28")}: \*\*refuted\*\*`, "i");
    expect(readFileSync(join(folder, "docs/claim-list.md"), "utf8")).toMatch(refuted);

    const again = renewIn(folder);
    expect([again.status, again.stdout]).toEqual([0, expect.stringMatching(saying("console-resumed", { count: 20 }))]);
  },
);

test("outside a checkout, it refuses before it runs anything", { tags: ["slow"] }, () => {
  const folder = folderWith([]);
  const { status, stderr } = renewIn(folder);
  expect([status, stderr]).toEqual([254, expect.stringContaining(OUTCOMES_FILE)]);
  expect(existsSync(join(folder, "out"))).toBe(false);
});
