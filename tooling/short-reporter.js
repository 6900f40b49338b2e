import { DefaultReporter } from "vitest/node";

const SLOWEST = 5;

/**
 * Removes the tests that belong to another tier, which Vitest would count as skipped, and the groups that have no others.
 *
 * @template {import("vitest").RunnerTask} Task
 * @param {readonly Task[]} tasks
 * @param {readonly string[]} filters Vitest's option --tagsFilter, in which "!slow" leaves out the tag "slow", and "slow" requires it
 * @returns {Task[]}
 */
function withoutOmittedTests(tasks, filters) {
  return tasks.flatMap((task) => {
    const has = (/** @type {string} */ tag) => task.tags?.includes(tag) === true;
    const passes = (/** @type {string} */ filter) => (filter.startsWith("!") ? !has(filter.slice(1)) : has(filter));
    if (task.type === "test") return task.mode === "skip" && !filters.every(passes) ? [] : [task];
    const kept = withoutOmittedTests(task.tasks, filters);
    // A file that cannot be loaded has no tests either, but it must be counted.
    return kept.length === 0 && task.result?.state !== "fail" ? [] : [{ ...task, tasks: kept }];
  });
}

/** Vitest's own reporter without the files that passed. It counts only the tests of this tier, and names the slowest. */
export default class ShortReporter extends DefaultReporter {
  /**
   * @override
   * @param {import("vitest/node").TestModule} module
   */
  printTestModule(module) {
    if (module.state() === "failed") super.printTestModule(module);
  }

  /**
   * @override
   * @param {Parameters<DefaultReporter["reportTestSummary"]>} summary
   */
  reportTestSummary(...[files, ...rest]) {
    super.reportTestSummary(withoutOmittedTests(files, this.ctx.config.tagsFilter ?? []), ...rest);
  }

  /**
   * @override
   * @param {Parameters<DefaultReporter["onTestRunEnd"]>} outcome
   */
  onTestRunEnd(...outcome) {
    super.onTestRunEnd(...outcome);
    const tests = outcome[0].flatMap(({ children }) => [...children.allTests()]);
    this.log("The slowest tests:");
    const timed = tests.map((test) => ({ test, seconds: (test.diagnostic()?.duration ?? 0) / 1000 }));
    for (const { test, seconds } of timed.sort((a, b) => b.seconds - a.seconds).slice(0, SLOWEST)) {
      this.log(`${seconds.toFixed(1).padStart(7)} s  ${test.module.relativeModuleId} > ${test.fullName}`);
    }
  }
}
