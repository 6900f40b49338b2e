import { DefaultReporter } from "vitest/node";

const SLOWEST = 5;

/** Vitest's own reporter without the files that passed. It says why tests were skipped, and names the slowest ones. */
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
   * @param {Parameters<DefaultReporter["onTestRunEnd"]>} outcome
   */
  onTestRunEnd(...outcome) {
    super.onTestRunEnd(...outcome);
    const tests = outcome[0].flatMap(({ children }) => [...children.allTests()]);
    const skipped = tests.filter((test) => test.result().state === "skipped");
    const left = skipped.filter(({ tags }) => tags.includes("slow") && this.ctx.config.tagsFilter?.includes("!slow"));
    if (left.length > 0)
      this.log(`${left.length} skipped tests are slow: npm run test:thorough and .ci/run --full run them.`);
    const others = skipped.length - left.length;
    if (others > 0) this.log(`${others} skipped tests do not apply here, were filtered out, or follow a failed setup.`);

    this.log("\nThe slowest tests:");
    const timed = tests.map((test) => ({ test, seconds: (test.diagnostic()?.duration ?? 0) / 1000 }));
    for (const { test, seconds } of timed.sort((a, b) => b.seconds - a.seconds).slice(0, SLOWEST)) {
      this.log(`${seconds.toFixed(1).padStart(7)} s  ${test.module.relativeModuleId} > ${test.fullName}`);
    }
  }
}
