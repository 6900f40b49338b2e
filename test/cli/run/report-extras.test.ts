// @module-tag slow
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readBlob, writeBlob } from "../../../cli/run/blob.ts";
import type { Case } from "../../../runs/plans/case.ts";
import { planSize } from "../../../runs/shrink/items.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const folder = mkdtempSync(join(tmpdir(), "faultline-extras-"));
const [blob, junit] = [join(folder, "1.blob"), join(folder, "junit.xml")];
const scenario = join(import.meta.dirname, "../fixtures/careless.mjs");
const STORY = /\n1\. .*\n2\. /;
const COMMAND = `\nnpx --no-install faultline replay ${scenario} --design shared-disk:as-written --seed`;

afterAll(() => rmSync(folder, { recursive: true }));

beforeAll(async () => {
  await bundled();
  await answer(`run ${scenario} --seeds 2 --workers 1 --shard 1/1 --blob ${blob}`);
});

async function mergedFailure(path: string): Promise<string> {
  const { code, out, err } = await answer(`merge ${path} --reporter junit=${junit}`);
  expect([code, out]).toEqual([1, ""]);
  expect(err).toMatch(pattern`^${saying("results-missed")} .*\n$`);
  return /<failure [^]*<\/failure>/.exec(readFileSync(junit, "utf8"))?.[0] ?? "";
}

test("a failure in JUnit has its story and its command, also after a merge", async () => {
  const failure = await mergedFailure(blob);
  expect(failure).toMatch(STORY);
  expect(failure).toContain(COMMAND);
});

test("a failure of another build has no story, because its seed may give another run here", async () => {
  const other = join(folder, "other.blob");
  writeBlob(other, { ...readBlob(blob).report, build: "0000000" });
  const failure = await mergedFailure(other);
  expect(failure).not.toMatch(STORY);
  expect(failure).toContain(COMMAND);
});

test("run shrinks its first failure and tells its story, unless it has no tries", { tags: ["long"] }, async () => {
  const command = `run ${scenario} --seeds 1 --workers 1 --reporter list`;
  const [usual, unshrunk] = [await answer(command), await answer(`${command} --tries 0`)];
  expect([usual.code, unshrunk.code]).toEqual([1, 1]);
  expect([usual, unshrunk].map(({ out }) => /shrunk from \d+ to \d+/.test(out))).toEqual([true, false]);
});

test("the command beneath a shrunk story replays the shrunk run", { tags: ["long"] }, async () => {
  const { out } = await answer(`run ${scenario} --seeds 1 --workers 1 --reporter list`);
  const [, size] = /shrunk from \d+ to (\d+)/.exec(out);
  const [, file = ""] = /npx faultline replay (\S+\.json)/.exec(out) ?? [];
  const { plan } = JSON.parse(readFileSync(file, "utf8")) as Case;
  expect(planSize(plan)).toBe(Number(size));
  expect((await answer(`replay ${file}`)).code).toBe(1);
});
