import { defineScenario } from "../kit.ts";
import { slowPrimary } from "./busy-cluster.ts";
import { expectationsWith } from "./expectations.ts";
import { delayReplicas, planSlowReads, SPAN } from "./slow-reads.ts";

/** All writes of a run fit into one memtable, so no table is written or replaced, and the manifest stays the same. */
const NO_FLUSHES = { writeBufferBytes: 65_536, manifestBytes: 65_536 };

/**
 * The reads of the hazard "compaction", without that hazard. A harm that these runs show needs neither a compaction nor
 * a new manifest.
 */
export const lagHazard = defineScenario({
  name: "hazard-lag",
  summary: "clients read from slow replicas, and no file is replaced",
  expectations: expectationsWith(),
  plan: (random) => planSlowReads(random, [...delayReplicas(random("faults")), slowPrimary(SPAN)], NO_FLUSHES),
});
