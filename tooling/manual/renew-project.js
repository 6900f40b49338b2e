/** Follows one project of a page, and corrects the seeds of its hunts and the outputs that it shows. */
import { findMissingLine, renewExcerpt } from "./excerpts.js";
import { changeFile, PageError, runCommand, withoutVariableParts } from "./follow.js";
import { isFailingHunt, renewHunt } from "./hunts.js";
import { locateSteps, stepsOf, withBlock } from "./steps.js";

/** Returns whether following a page can change this step. @param {import("./steps.js").Step} step */
export function isRenewable(step) {
  if (step.kind === "run") return step.commands.some(({ command }) => isFailingHunt(command));
  return step.kind === "compare" || step.kind === "output";
}

/**
 * Returns the renewed text. After a problem that a contributor must solve, only the steps before it are renewed.
 *
 * @param {string} written the project's part of the page
 * @param {import("./follow.js").Reader} reader
 * @returns {Promise<{ text: string, problem?: string }>}
 */
export async function renewProject(written, reader) {
  let [text, printed] = [written, ""];
  const last = stepsOf(written).findLastIndex(isRenewable);
  try {
    for (let index = 0; index <= last; index++) ({ text, printed } = await renewStep({ text, printed }, index, reader));
  } catch (error) {
    if (!(error instanceof PageError)) throw error;
    return { text, problem: error.message };
  }
  // Durations alone must not change the page. Otherwise all outputs are replaced, so that they name the same build.
  return { text: withoutVariableParts(text) === withoutVariableParts(written) ? written : text };
}

/**
 * Takes one step. It reads the step from the current text, because an earlier hunt may have changed it.
 *
 * @param {{ text: string, printed: string }} before the text so far, and what the last block of commands has printed
 * @param {number} index
 * @param {import("./follow.js").Reader} reader
 */
async function renewStep({ text, printed }, index, reader) {
  const { step, start } = /** @type {import("./steps.js").LocatedStep} */ (locateSteps(text)[index]);
  if (step.kind === "output") return { text: withBlock(text, index, printed), printed };
  if (step.kind === "compare") {
    const excerpt = renewExcerpt(step.text, printed);
    const missing = findMissingLine(excerpt, printed);
    if (missing !== undefined)
      throw new PageError(`correct the line '${missing.trim()}' from this output:\n${printed}`);
    return { text: withBlock(text, index, excerpt), printed };
  }
  if (step.kind !== "run") {
    changeFile(step, reader.home);
    return { text, printed };
  }
  let [rest, outputs] = [text.slice(start), ""];
  for (const line of step.commands) {
    if (isFailingHunt(line.command)) {
      const { output, renewText } = await renewHunt(line.command, reader);
      rest = renewText(rest);
      outputs += output;
    } else outputs += await runCommand(line, reader);
  }
  return { text: text.slice(0, start) + rest, printed: outputs };
}
