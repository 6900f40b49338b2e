// @module-tag posix
// run.js runs the files of deploy/. These are the properties that one machine without Docker or GitHub cannot show by running.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";

const DEPLOY = join(import.meta.dirname, "../../deploy");

const read = (file: string): string => readFileSync(join(DEPLOY, file), "utf8");

test.each(["github/faultline.yml", "github/hunt.yml", "kubernetes/shards.yaml", "kubernetes/hunt/kustomization.yaml"])(
  "%s runs the saved cases",
  (file) => expect(read(file)).toMatch(/\brun\b[^]*--cases[ =]cases\b/),
);

test("only a public repository publishes its report", () => {
  const { merge } = (parse(read("github/faultline.yml")) as { jobs: { merge: { env: { PUBLISHES: string } } } }).jobs;
  expect(merge.env.PUBLISHES).toMatch(/^\$\{\{ github\.event\.repository\.private == false && [^|]*$/);
});

test("no file takes the place of the user's .dockerignore", () => {
  expect(readdirSync(join(DEPLOY, "kubernetes")).filter((name) => name.endsWith("dockerignore"))).toEqual([]);
});

test("the image has no history and no credentials of the project, even without a .dockerignore", () => {
  const cwd = mkdtempSync(join(tmpdir(), "faultline-image-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const file of [".git/config", ".env", ".npmrc", "app/.env.production", "app/design.mjs"]) {
    mkdirSync(dirname(join(cwd, file)), { recursive: true });
    writeFileSync(join(cwd, file), "");
  }
  const [, build = "", image = ""] = read("kubernetes/Dockerfile").split(/^FROM .*/m);
  execFileSync("sh", ["-c", build.match(/(?<=^RUN ).*/gm)?.at(-1) ?? ""], { cwd });
  expect(readdirSync(cwd, { recursive: true, encoding: "utf8" }).sort()).toEqual(["app", join("app", "design.mjs")]);
  expect(image.match(/^COPY \S+/gm)).toEqual(["COPY --from=build"]);
});
