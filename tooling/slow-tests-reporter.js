const SLOWEST = 10;

/** A reporter for Vitest that names the slowest tests, and says how many were left to the gate. */
export default class SlowTestsReporter {
  /** @param {readonly import("vitest/node").TestModule[]} modules */
  onTestRunEnd(modules) {
    const tests = modules.flatMap(({ children }) => [...children.allTests()]);
    const slowest = tests
      .flatMap((test) => {
        const milliseconds = test.diagnostic()?.duration;
        return milliseconds === undefined ? [] : [{ test, seconds: milliseconds / 1000 }];
      })
      .sort((a, b) => b.seconds - a.seconds)
      .slice(0, SLOWEST);
    const lines = slowest.map(
      ({ test, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${test.module.relativeModuleId} > ${test.fullName}`,
    );
    if (lines.length > 0) process.stdout.write(`The slowest tests:\n${lines.join("\n")}\n\n`);
    const left = tests.filter((test) => test.tags.includes("slow") && test.result().state === "skipped").length;
    if (left > 0)
      process.stdout.write(`${left} slow tests were left to the gate (.ci/run, or npm run test:thorough).\n\n`);
  }
}
