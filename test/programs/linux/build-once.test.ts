import { readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { evictUnused } from "../../../programs/linux/build-once.ts";
import { writeProject } from "./languages/write-project.ts";

test("the cache loses only the old folders with the prefix that are not in use", () => {
  const cache = writeProject({ "python-used/a": "", "python-old/a": "", "python-new/a": "", "shim/a": "" });
  for (const name of ["python-used", "python-old", "shim"]) utimesSync(join(cache, name), 0, 0);
  evictUnused(join(cache, "python-used"), "python-");
  expect(readdirSync(cache).sort()).toEqual(["python-new", "python-used", "shim"]);
});
