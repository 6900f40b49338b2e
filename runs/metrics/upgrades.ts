import { isEvent } from "../events.ts";
import type { MetricGroup } from "./metric.ts";

/** Measures how long it took to move a cluster to another protocol. */
export const upgrades: MetricGroup = {
  metrics: [
    // From the first node that was told to refuse changes, until a leader served and every node had followed.
    { name: "upgrade-time", unit: "ns", better: "lower" },
  ],
  observes: ["operator-step"],
  measure({ observed }, add) {
    const when = (step: string): number | undefined =>
      observed.find(({ data }) => isEvent(data, "operator-step") && data.step === step)?.time;
    const [begun, done] = [when("freeze"), when("upgraded")];
    if (begun !== undefined && done !== undefined) add("upgrade-time", done - begun);
  },
};
