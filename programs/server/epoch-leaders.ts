/** Chooses how the runs of a program check that no epoch has two leaders. */
import { oneLeaderPerEpoch } from "../../topologies/checks/one-leader-per-epoch.ts";
import type { StepInvariant } from "../../topologies/definition/step-invariant.ts";

/** Many programs have no epochs, so this check does not count as untested if no node reports one. */
const IF_REPORTED: StepInvariant = {
  name: oneLeaderPerEpoch.name,
  watch() {
    const watch = oneLeaderPerEpoch.watch();
    return {
      skipsSteps: true,
      check: () => undefined,
      witness: (statement, speaker) => watch.witness?.(statement, speaker),
    };
  },
};

/** @param option the design's `oneLeaderPerEpoch` */
export function chooseEpochChecks(option: boolean | undefined): Record<"declared" | "implied", StepInvariant[]> {
  return { declared: option === true ? [oneLeaderPerEpoch] : [], implied: option === undefined ? [IF_REPORTED] : [] };
}
