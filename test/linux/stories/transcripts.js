/**
 * Compares how the stories of two native programs conclude with NAME.txt, for the plan in NAME.json. Numbers are left
 * out, because they depend on the libraries of the machine.
 */
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../../package/tools.js";
import { concludeStory, prepare } from "./losses.js";

/** @param {import("../project.js").Project} project */
export function checkTranscripts(project) {
  mkdirSync(join(project.folder, "short-range"));
  project.compile("short-range/store", "cc -O1 -DSYNC=SHORT_RANGE programs/mapped-log.c");
  const adapter = new URL("../../../bench/stores/design.mjs", import.meta.url);
  copyFileSync(adapter, join(project.folder, "short-range/design.mjs"));
  const postgresql = { source: "examples/postgresql", design: "async-commit.mjs" };
  prepare(project, "async-commit", postgresql);
  for (const name of ["short-range", "async-commit"]) {
    const path = join(import.meta.dirname, name);
    copyFileSync(`${path}.json`, join(project.folder, `${name}.json`));
    const { story } = JSON.parse(project.faultline(["replay", `${name}.json`, "--json"]).stdout);
    const told = `${concludeStory(story).replaceAll(/\b\d(?:[\dA-F.,]*[\dA-F])?(?: [mµ]?s)?\b/g, "N")}\n`;
    check(`the story of ${name} concludes as its transcript does`, told === readFileSync(`${path}.txt`, "utf8"), told);
  }
}
