// @module-tag slow
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { saveCase } from "../../hunt/case-file.ts";
import { startReruns, tellFailure, toCase } from "../../hunt/make-case.ts";
import { runQuickly } from "../../hunt/plan-runner.ts";
import { readReruns, saveReruns } from "../../hunt/saved-reruns.ts";
import { checkedTopology } from "../../loading/load-topology.ts";
import { parseCase } from "../../runs/plans/case.ts";
import { parsePlan } from "../../runs/plans/plan-schema.ts";
import { FLAWED_STORES } from "../explain/transcripts/flawed-stores.ts";
import { folderWith } from "../programs/node/support/programs.ts";

const readJson = (file: string): unknown => JSON.parse(readFileSync(file, "utf8"));

test("the story of a saved case repeats no experiment, unless their file is damaged", async () => {
  const design = checkedTopology("store", FLAWED_STORES["unsynced-rename"]());
  const plan = parsePlan(readJson("test/explain/transcripts/servers/unsynced-rename.json"));
  const report = await runQuickly(design, plan);
  const failing = { design, designWord: "./other/path.mjs", plan, report, finding: report.findings[0] };
  const known = startReruns(design);
  const first = await tellFailure({ ...failing, known });
  const file = saveCase(toCase(failing), { file: join(folderWith({}), "case.json") });
  saveReruns(file, known);

  const tellAgain = async () => {
    let runs = 0;
    const countRun = (events?: number): void => void (runs += Number(events === 1));
    const story = await tellFailure(
      { ...failing, plan: parseCase(readJson(file)).plan, known: readReruns(file) },
      countRun,
    );
    return { why: story.why, ext4: story.ext4, runs };
  };
  expect(first.why.kind).toBe("proven-loss");
  expect(await tellAgain()).toEqual({ why: first.why, ext4: first.ext4, runs: 1 });
  writeFileSync(`${file}.experiments`, '{ "schema": 1, "stories": { "key": { "ext4": "yes" } } }');
  expect(await tellAgain()).toEqual({ why: first.why, ext4: first.ext4, runs: 3 });
});
