import { BaseSequencer } from "vitest/node";

/**
 * Starts the property tests under the hazards first. Without the times of an earlier run, Vitest starts the largest
 * files first. These files are the smallest and take the longest, so one would end the run with the other workers idle.
 */
export class LongestFirst extends BaseSequencer {
  /**
   * @override
   * @param {import("vitest/node").TestSpecification[]} files
   */
  async sort(files) {
    const sorted = await super.sort(files);
    const long = sorted.filter(({ moduleId }) => moduleId.includes("/test/topologies/hazards/"));
    return [...long, ...sorted.filter((file) => !long.includes(file))];
  }
}
