// @module-tag slow
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { findOpenRows } from "../../../runs/results/ledger.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { pattern, saying } from "../../support/saying.ts";
import { answer, bundled } from "../support/faultline.ts";

const RUN = "run register --design single --seeds 2 --variants 0 --workers 1";
let plan: object;

beforeAll(async () => {
  await bundled();
  plan = JSON.parse((await answer("replay register --design single --seed 1 --plan")).out) as object;
});

/** Returns a new folder with a case for each of the designs, by the paths of the cases. */
function saveCases(designs: Record<string, string>): string {
  const folder = folderWith({});
  for (const [path, topology] of Object.entries(designs)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), JSON.stringify({ ...plan, topology }));
  }
  return folder;
}

async function report(words: string) {
  const file = join(folderWith({}), "report.json");
  const { code } = await answer(`${words} --reporter json=${file}`);
  const { entries, ledger, skippedCases } = readSuiteReport(JSON.parse(readFileSync(file, "utf8")));
  const ran = entries.flatMap((entry) => entry.case ?? []);
  return { code, ran, skippedCases, open: findOpenRows(ledger).map(({ kind, name }) => [kind, name]) };
}

test("the cases in subfolders run too", async () => {
  const folder = saveCases({ "storage/log/a.json": "single" });
  expect(await report(`${RUN} --cases ${folder}`)).toMatchObject({
    code: 0,
    ran: [join(folder, "storage/log/a.json")],
  });
});

test("designs can share a folder, and the report names the cases of the others", async () => {
  const folder = saveCases({ "own.json": "single", "other.json": "raft:lease" });
  const skippedCases = [{ case: join(folder, "other.json"), design: "raft:lease" }];
  expect(await report(`${RUN} --cases ${folder}`)).toMatchObject({ code: 0, open: [], skippedCases });
});

test.each(["./moved.mjs", "design-without-a-file"])("a case of %s, which is gone, is owed", async (design) => {
  const folder = saveCases({ "own.json": "single", "lost.json": design });
  const open = [["case", join(folder, "lost.json")]];
  expect(await report(`${RUN} --cases ${folder}`)).toMatchObject({ code: 2, open });
});

test("a case that is named by its file is owed, even if another command could run it", async () => {
  const file = join(saveCases({ "other.json": "raft:lease" }), "other.json");
  expect(await report(`${RUN} ${file}`)).toMatchObject({ code: 2, open: [["case", file]] });
});

test.each([RUN, "run --design single"])("a folder whose cases were all skipped is owed by %s", async (words) => {
  const folder = saveCases({ "other.json": "raft:lease" });
  expect(await report(`${words} --cases ${folder}`)).toMatchObject({ code: 2, open: [["cases", folder]] });
});

test("an empty folder passes only beside a scenario", async () => {
  const folder = saveCases({});
  expect(await report(`${RUN} --cases ${folder}`)).toMatchObject({ code: 0, open: [] });
  expect(await report(`run --cases ${folder}`)).toMatchObject({ code: 2, open: [["cases", folder]] });
});

test("a misspelt folder is undecided each time, in each part, after the merge, and in every reporter", async () => {
  const out = folderWith({});
  const name = join(out, "csaes");
  for (const part of [1, 2])
    expect((await answer(`${RUN} --cases ${name} --shard ${part}/2 --blob ${out}/${part}.blob`)).code).toBe(2);
  const reporters = `--reporter list --reporter github --reporter junit=${out}/junit.xml`;
  const merged = await answer(`merge ${out}/1.blob ${out}/2.blob ${reporters}`);
  const remedy = saying("ledger-open-cases", { name });
  expect(merged.code).toBe(2);
  expect(merged.err).toMatch(remedy);
  expect(merged.out).toMatch(pattern`::warning .*${remedy}`);
  expect(readFileSync(join(out, "junit.xml"), "utf8")).toMatch(pattern`<skipped [^>]*${remedy}`);
});

test.each([RUN, "hunt single --seed 1 --runs 20 --workers 1"])(
  "a known case whose design is gone is owed by %s, but not one of another design",
  async (words) => {
    const folder = saveCases({ "old/lost.json": "./moved.mjs", "other.json": "raft:lease" });
    const open = [["case", join(folder, "old/lost.json")]];
    expect(await report(`${words} --known ${folder}`)).toMatchObject({ code: 2, open });
  },
);
