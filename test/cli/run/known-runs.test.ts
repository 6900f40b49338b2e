// @module-tag long
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { beforeAll, expect, test } from "vitest";
import { readSuiteReport } from "../../../report/suite-report.ts";
import { folderWith } from "../../programs/node/support/programs.ts";
import { diskDesignSource } from "../support/disk-design.ts";
import { bundled, faultline } from "../support/faultline.ts";

beforeAll(bundled, 120_000);

/** Returns a folder with a design that never syncs, and with its case in the folder `open`. */
async function findLoss(): Promise<string> {
  const folder = folderWith({ "design.mjs": diskDesignSource("false") });
  const options = `--seed 1 --runs 30 --tries 0 --workers 1 --cases ${folder}/open`;
  expect((await faultline(`hunt ${folder}/design.mjs ${options}`)).code).toBe(1);
  return folder;
}

async function report(command: string) {
  const { code, out } = await faultline(`${command} --reporter json`);
  return { code, ...readSuiteReport(JSON.parse(out)) };
}

test("an accepted loss fails neither its case nor seeds, also in parts and after a pause, but another case still fails", async () => {
  const folder = await findLoss();
  const options = `--tries 0 --workers 1 --known ${folder}/open`;
  cpSync(`${folder}/open`, `${folder}/cases`, { recursive: true });
  expect(await report(`run --cases ${folder}/cases ${options}`)).toMatchObject({ code: 0, known: [{ runs: 1 }] });

  const seeds = `run blackouts --design ${folder}/design.mjs`;
  const whole = await report(`${seeds} --seeds 4 ${options}`);
  expect(whole.code).toBe(0);
  expect(whole.known?.[0].runs).toBeGreaterThan(0);
  for (const part of [1, 2])
    await faultline(`${seeds} --seeds 4 ${options} --shard ${part}/2 --blob ${folder}/${part}.blob`);
  expect(await report(`merge ${folder}/1.blob ${folder}/2.blob`)).toMatchObject({ code: 0, known: whole.known });
  await faultline(`${seeds} --seeds 3 ${options} --resume ${folder}/r.run`);
  expect(await report(`${seeds} --seeds 4 ${options} --resume ${folder}/r.run`)).toMatchObject({
    code: 0,
    known: whole.known,
  });
  expect((await faultline(`${seeds} --seeds 4 --resume ${folder}/r.run`)).code).toBe(254);

  expect((await faultline(`${seeds} --seeds 4 --workers 1 --tries 0 --cases ${folder}/others`)).code).toBe(1);
  expect(readdirSync(`${folder}/others`)).toHaveLength(1);
  expect((await faultline(`run --cases ${folder}/others ${options}`)).code).toBe(1);
}, 180_000);

test("the case of a repaired bug hides no new bug with the same finding", async () => {
  const folder = folderWith({ "design.mjs": diskDesignSource("false") });
  const hunt = `hunt ${folder}/design.mjs --seed 1 --runs 60 --workers 1`;
  await faultline(`${hunt} --cases ${folder}/open`);
  const [name] = readdirSync(`${folder}/open`);
  const [, key] = /"key": "(\w+)"/.exec(readFileSync(`${folder}/open/${name}`, "utf8")) ?? [];
  writeFileSync(`${folder}/design.mjs`, diskDesignSource(JSON.stringify(key)));
  const { code, out } = await faultline(`${hunt} --tries 0 --cases ${folder}/cases --known ${folder}/open --json`);
  expect({ code, ...JSON.parse(out) }).toMatchObject({ code: 1, known: [{ passes: true }] });
}, 180_000);

test("a part that cannot begin leaves no earlier blob for the merge", async () => {
  const folder = folderWith({});
  for (const command of ["run register --seeds 2 --design", "hunt --seed 1 --runs 20"]) {
    const part = (design: string) => faultline(`${command} ${design} --workers 1 --shard 1/1 --blob ${folder}/1.blob`);
    await part("single");
    expect((await faultline(`merge ${folder}/1.blob`)).code).toBe(0);
    expect((await part(`${folder}/missing.mjs`)).code).toBe(254);
    expect((await faultline(`merge ${folder}/1.blob`)).code).toBe(254);
  }
}, 120_000);
