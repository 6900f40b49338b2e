import { defineScenario, hold, machines, MILLISECOND, SECOND } from "../kit.ts";
import { CAREFUL as CAREFUL_RAFT } from "../raft/expectations.ts";
import { CAREFUL as CAREFUL_SHARDED } from "../sharded/expectations.ts";
import { CAREFUL as CAREFUL_WAL_STREAM } from "../wal-stream/expectations.ts";

/** Measures latency and achieved rate at a given rate of requests, without faults. `faultline replay` prints both. */
export const steadyLoad = defineScenario({
  name: "steady-load",
  summary: "measures the latency of 1,000 reads and writes per second, without faults",
  expectations: hold(
    "single",
    "shared-disk:careful",
    ...CAREFUL_WAL_STREAM,
    ...CAREFUL_RAFT,
    ...CAREFUL_SHARDED,
    "sharded:wal-stream",
    "object-store:backup",
    "object-store:writer",
  ),

  plan: () => ({
    cluster: { replicas: 2, engine: {} },
    ...machines("nvme"),
    clients: [],
    load: { rate: 1_000, keys: 10_000, warmUp: 200 * MILLISECOND, duration: SECOND },
    limit: 60 * SECOND,
  }),
});
