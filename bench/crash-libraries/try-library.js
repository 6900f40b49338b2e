/**
 * Runs the tests of one library, whose name is the first argument, and prints their results as JSON. The second
 * argument is the module `faultline/crash`.
 */
import { pathToFileURL } from "node:url";

const [, , name = "", module = ""] = process.argv;
// Load this first: libraries copy functions of Node when they are loaded.
const { crashTest, CrashTestError } = /** @type {typeof import("../../programs/crash/index.ts")} */ (
  await import(pathToFileURL(module).href)
);
const { libraries } = await import("./libraries.js");
const programs = [(await libraries[name]?.()) ?? []].flat();

/** @type {Readonly<Record<string, Partial<import("../../programs/crash/index.ts").CrashTestOptions<number>>>>} */
const questions = {
  whole: { promise: "whole", faults: false },
  durable: { promise: "durable", faults: false },
  faults: { promise: "whole", faults: "only" },
};

const rows = [];
for (const { before = "nothing", ...program } of programs) {
  /** @type {Record<string, { failure?: string }>} */
  const answers = {};
  for (const [question, options] of Object.entries(questions)) {
    // The table is about losses, so work that the test cannot see must not count as one.
    answers[question] = await crashTest({ ...program, ...options, accept: ["leftover-work", "escapes"] }).then(
      () => ({}),
      (error) => {
        if (error instanceof CrashTestError) return { failure: error.message };
        throw error;
      },
    );
  }
  rows.push({ before, ...answers });
}
process.stdout.write(JSON.stringify(rows), () => process.exit());
