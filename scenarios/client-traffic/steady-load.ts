import { defineScenario, machines, MILLISECOND, SECOND, holdEverywhere } from "../kit.ts";

/** Measures latency and achieved rate at a given rate of requests, without faults. `faultline replay` prints both. */
export const steadyLoad = defineScenario({
  name: "steady-load",
  summary: "measures the latency of 1,000 reads and writes per second, without faults",
  expectations: holdEverywhere(),

  plan: () => ({
    cluster: { replicas: 2, engine: {} },
    ...machines("nvme"),
    clients: [],
    load: { rate: 1_000, keys: 10_000, warmUp: 200 * MILLISECOND, duration: SECOND },
    limit: 60 * SECOND,
  }),
});
