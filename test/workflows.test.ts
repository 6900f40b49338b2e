import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..");

test.each([".github", "deploy", "cli/project/templates"])("no workflow in %s lets npx download a package", (folder) => {
  const workflows = readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((file) => /\.ya?ml$/.test(file))
    .map((file) => readFileSync(join(ROOT, folder, file), "utf8"));
  const calls = workflows.flatMap((text) => text.replaceAll(/#.*/g, "").match(/\bnpx \S+/g) ?? []);
  expect(new Set(calls)).toEqual(new Set(["npx --no-install"]));
});
