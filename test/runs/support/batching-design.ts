import { checkedTopology } from "../../../loading/load-topology.ts";
import { defineDesign } from "../../../topologies/definition/design.ts";
import { resolveSettings, type DeclaredSettings } from "../../../topologies/definition/settings.ts";

export const SETTINGS = {
  batch: { usual: 1_000, extremes: [1, 2] },
  eager: { usual: false, extremes: [true] },
  low: { usual: 10, extremes: [1, 3], group: "marks" },
  high: { usual: 20, extremes: [2, 4], group: "marks" },
  segmentBytes: { usual: 9_000, extremes: [77] },
  fixed: 5,
};

/** A user's store in memory, which forgets the write that fills a batch. With the default size, no batch ever fills. */
export function createBatchingDesign(settings: DeclaredSettings = SETTINGS) {
  const design = defineDesign({
    settings,
    operations: ["read", "write"],
    promises: ["linearizable"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }], sharedDisk: undefined }),
    async serve(_host, config) {
      const { batch } = resolveSettings(config, SETTINGS);
      const data = new Map<string, string>();
      let writes = 0;
      return async (operation) => {
        if (operation.op === "read") return { ok: true, value: data.get(operation.key) ?? null };
        if (operation.op === "write" && ++writes % batch !== 0) data.set(operation.key, operation.value);
        return { ok: true };
      };
    },
  });
  return checkedTopology("./batching.mjs", design);
}
