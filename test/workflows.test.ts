import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";

const ROOT = join(import.meta.dirname, "..");

interface Job {
  readonly if: string;
  readonly env: { readonly PUBLISHES: string };
  readonly steps: readonly { readonly id?: string; readonly if: string }[];
}

test.each([".github", "deploy", "cli/project/templates"])("no workflow in %s lets npx download a package", (folder) => {
  const workflows = readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
    .filter((file) => /\.ya?ml$/.test(file))
    .map((file) => readFileSync(join(ROOT, folder, file), "utf8"));
  const calls = workflows.flatMap((text) => text.replaceAll(/#.*/g, "").match(/\bnpx \S+/g) ?? []);
  expect(new Set(calls)).toEqual(new Set(["npx --no-install"]));
});

test("the report is published only if the repository asks for that", () => {
  const { jobs } = parse(readFileSync(join(ROOT, "deploy/github/faultline.yml"), "utf8")) as {
    jobs: { merge: Job; publish: Job };
  };
  const { merge, publish } = jobs;
  const [upload] = merge.steps.filter((step) => step.id === "page");
  const listConditions = (expression: string) => expression.replaceAll(/^\$\{\{ | \}\}$/g, "").split(/\s&&\s/);
  expect(listConditions(merge.env.PUBLISHES)).toContain("vars.FAULTLINE_PUBLISH == 'true'");
  expect(listConditions(upload.if)).toContain("env.PUBLISHES == 'true'");
  expect(listConditions(publish.if)).toContain("needs.merge.outputs.page == 'success'");
});
