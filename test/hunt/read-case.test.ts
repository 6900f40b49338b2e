// @module-tag posix
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { listCases, loadCase } from "../../hunt/read-case.ts";
import lateReplica from "../../scenarios/cases/late-replica.json" with { type: "json" };
import { folderWith } from "../programs/node/support/programs.ts";

test("an older case that names a folder of its project by its absolute path gets the path from the adapter", async () => {
  const project = folderWith({
    "package.json": "{}",
    "design.mjs": "export default { promises: [], async serve() {} };",
  });
  const file = join(project, "case.json");
  const plan = { ...lateReplica.plan, topology: join(project, "design.mjs"), faults: [] };
  const folders = { [join(project, "conf")]: "01", "/usr/lib": "02" };
  writeFileSync(file, JSON.stringify({ ...lateReplica, folders, plan }));
  expect((await loadCase(file)).saved?.folders).toEqual({ "./conf": "01", "/usr/lib": "02" });
});

test("a folder lists each case of its subfolders once, despite a hidden copy and a link that leads back", () => {
  const folder = folderWith({ "b.json": "{}", "notes.txt": "" });
  for (const name of ["a.json", "..data"]) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, "c.json"), "{}");
  }
  symlinkSync(folder, join(folder, "loop"), "junction");
  expect(listCases(folder)).toEqual([join(folder, "a.json", "c.json"), join(folder, "b.json")]);
});
