/** Runs the command of one copy of Faultline on designs in a project that has another. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";
import { saying } from "../support/bundled-saying.js";

/** @param {import("./project.js").Project} project */
export function checkOtherCopy(project) {
  const store = project.compile("copied-store", "cc -pthread programs/store.c");
  const packages = join(project.folder, "elsewhere/node_modules");
  cpSync(join(project.folder, "node_modules"), packages, { recursive: true });
  const command = [process.execPath, join(packages, "faultline/cli/faultline.js")];
  const imported = project.replay(project.design(store), [], { command });
  check("a design that imports Faultline gets the copy of the command", imported.status === 0, imported.text);

  const design = join(project.folder, "required.cjs");
  const adapter = `{ port: 8080, nodes: 1, read: async () => undefined, write: async () => undefined }`;
  writeFileSync(design, `module.exports = require("faultline/server").serverDesign("${store}", ${adapter});`);
  const { text } = project.replay(design, [], { command });
  check("if a design uses require(), the two copies are named", saying("topology-other-copy").test(text), text);
}
