/**
 * `npm run renew` renews what is derived from the sources, in the steps whose inputs have changed and that need only Node.
 * `STEP...` takes those steps in any case, and `--release` takes all.
 * With `--check`, as in the gate, it changes nothing, and fails if something derived no longer holds.
 * `--check --quick` repeats no step, and fails if one is due.
 */
import { parseArgs } from "node:util";
import { digestInputs, readMemos, takeSample } from "./sample.js";
import { readState, RenewError, updateState } from "./step.js";
import { STEPS } from "./steps.js";

/** @typedef {import("./step.js").Step} Step */

/** @param {import("./step.js").Inputs} inputs */
async function digestToday(inputs) {
  return digestInputs(inputs, await takeSample(inputs.sample));
}

/**
 * @param {string} name
 * @param {import("./step.js").Inputs} inputs
 */
async function isDue(name, inputs) {
  return readState().sources[name] !== (await digestToday(inputs));
}

/**
 * @param {string} name
 * @param {import("./step.js").Inputs} inputs
 */
async function checkInputs(name, inputs) {
  return (await isDue(name, inputs)) ? ["its inputs have changed since it was last renewed"] : [];
}

/**
 * @param {string} name
 * @param {Step} step
 */
async function renew(name, step) {
  console.log(`… ${name}`);
  const renewed = await step.renew();
  // Only now does the step count as done, so that an interrupted one is taken up again.
  if (step.inputs !== undefined) {
    const digest = await digestToday(step.inputs);
    updateState(({ sources, memos }) => ({
      sources: { ...sources, [name]: digest },
      memos: { ...memos, ...readMemos() },
    }));
  }
  console.log(`✔ ${name}: ${renewed.length === 0 ? "nothing was out of date" : `renewed ${renewed.join(", ")}`}`);
}

/**
 * @param {string} name
 * @param {Step} step
 * @param {boolean} isQuick
 */
async function check(name, step, isQuick) {
  const problems = await (isQuick && step.inputs !== undefined ? checkInputs(name, step.inputs) : step.check?.());
  if (problems === undefined) console.log(`${name} has no check`);
  else if (problems.length === 0) console.log(`✔ ${name}`);
  else {
    console.log([`✘ ${name}`, ...problems, `Run: npm run renew -- ${name}`].join("\n  "));
    process.exitCode = 1;
  }
}

try {
  const { values, positionals } = parseArgs({
    options: { check: { type: "boolean" }, quick: { type: "boolean" }, release: { type: "boolean" } },
    allowPositionals: true,
  });
  const unknown = positionals.find((name) => !STEPS.has(name));
  if (unknown !== undefined)
    throw new RenewError(`there is no step ${unknown}; there are ${[...STEPS.keys()].join(", ")}`);
  const named = values.release === true ? [...STEPS.keys()] : positionals;
  const leftOut = [];
  for (const [name, step] of STEPS) {
    if (named.length > 0 && !named.includes(name)) continue;
    if (named.length === 0 && step.inputs === undefined) leftOut.push(name);
    else if (values.check === true) await check(name, step, values.quick === true);
    else if (named.length > 0 || (step.inputs !== undefined && (await isDue(name, step.inputs))))
      await renew(name, step);
    else console.log(`✔ ${name}: no input has changed`);
  }
  if (leftOut.length > 0)
    console.log(`Left out, because they need more than Node: ${leftOut.join(", ")}. Name them, or add --release.`);
} catch (error) {
  const isUsage = error instanceof TypeError && "code" in error && String(error.code).startsWith("ERR_PARSE_ARGS");
  if (!isUsage && !(error instanceof RenewError)) throw error;
  console.error(`renew: ${error.message}`);
  process.exitCode = 1;
}
