import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Repository } from "../../../../cli/project/repository.ts";
import { hunksOf } from "../../../../cli/replay/baseline/changed-lines.ts";
import { scratchRepository } from "../../support/scratch-repository.ts";

const CASE = readFileSync(join(import.meta.dirname, "../../../../scenarios/cases/stale-handle.json"), "utf8");

test("a case that is committed with a repair is no changed code, but a file of settings is", { tags: ["slow"] }, () => {
  const { top, commit } = scratchRepository();
  const broken = commit("Add the store", { "store.mjs": "const sync = false;\n" });
  const repaired = commit("Sync", {
    "store.mjs": "const sync = true;\n",
    "settings.json": '{ "sync": true }\n',
    "cases/lost-write.json": CASE,
    "cases/lost-write.json.experiments": '{ "schema": 1, "stories": {} }\n',
  });
  const changedFiles = (from: string, to: string) =>
    hunksOf(Repository.around(top).patch(from, to)).map(({ file }) => file);

  expect(changedFiles(broken, repaired)).toEqual(["settings.json", "store.mjs"]);
  expect(changedFiles(repaired, broken)).toEqual(["settings.json", "store.mjs"]);
});
