/** The seeds and outputs of the tutorial. They come from following the page. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { renewProject } from "../manual/renew-project.js";
import { buildPackage, COMMAND_INPUTS, packInto, readText, RenewError, replaceFile } from "./step.js";

export const TUTORIAL = "docs/tutorial.md";

/** Follows the tutorial with what is built in dist/. Returns the reader's folder, and the page with today's seeds and outputs. */
export async function followTutorial() {
  const home = mkdtempSync(join(tmpdir(), "faultline-tutorial-"));
  process.once("exit", () => rmSync(home, { recursive: true }));
  packInto(home);
  return { home, ...(await renewProject(readText(TUTORIAL), { home })) };
}

/** @type {import("./step.js").Step} */
export const tutorial = {
  inputs: {
    ...COMMAND_INPUTS,
    files: [...COMMAND_INPUTS.files, TUTORIAL],
    ignored: [...COMMAND_INPUTS.ignored, "messages/zh-CN"],
  },

  async renew() {
    buildPackage();
    const { text, problem } = await followTutorial();
    const hasChanged = text !== readText(TUTORIAL);
    if (hasChanged) replaceFile(TUTORIAL, text);
    if (problem !== undefined) throw new RenewError(`${TUTORIAL}: ${problem}`);
    return hasChanged ? [`${TUTORIAL} (check that its prose still fits the outputs)`] : [];
  },

  async check() {
    const { text, problem } = await followTutorial();
    if (problem !== undefined) return [`${TUTORIAL}: ${problem}`];
    return text === readText(TUTORIAL) ? [] : [`${TUTORIAL} is out of date`];
  },
};
