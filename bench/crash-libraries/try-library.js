/**
 * Runs the tests of one library, whose name is the first argument, and prints their results as JSON. The second argument is the
 * module `faultline/crash`.
 */
import { pathToFileURL } from "node:url";

const [, , name = "", module = ""] = process.argv;
// Load this first: libraries copy functions of Node when they are loaded.
const { crashTest, CrashTestError } = /** @type {typeof import("../../crash/library/index.ts")} */ (
  await import(pathToFileURL(module).href)
);
const { libraries } = await import("./libraries.js");
const program = await /** @type {() => Promise<import("./libraries.js").Program>} */ (libraries[name])();

/** @type {Readonly<Record<string, Partial<import("../../crash/library/index.ts").CrashTestOptions<number>>>>} */
const questions = {
  whole: { promise: "whole", faults: false },
  durable: { promise: "durable", faults: false },
  faults: { promise: "whole", faults: "only" },
};

/** @type {Record<string, { failure?: string, seconds: number }>} */
const answers = {};
for (const [question, options] of Object.entries(questions)) {
  const begun = performance.now();
  const answer = await crashTest({ ...program, ...options }).then(
    () => ({}),
    (error) => {
      if (error instanceof CrashTestError) return { failure: error.message };
      throw error;
    },
  );
  answers[question] = { ...answer, seconds: (performance.now() - begun) / 1_000 };
}
process.stdout.write(JSON.stringify(answers));
process.exit();
