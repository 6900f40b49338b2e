import {
  defineScenario,
  drawChaos,
  drawCluster,
  MILLISECOND,
  registerClients,
  scanClients,
  holdEverywhere,
} from "../kit.ts";
import { compareAndSetClients } from "../workloads/compare-and-set.ts";
import { raftModes } from "../raft/expectations.ts";
import { asWritten } from "../sharded/expectations.ts";

/** Clients read, overwrite, delete, compare-and-set and scan registers. Every design must at least support this. */
export const register = defineScenario({
  name: "register",
  summary: "clients read, write, delete, compare-and-set and scan registers while machines and networks fail",
  expectations: [...holdEverywhere(), ...raftModes("nonlinearizable"), asWritten(10)],

  plan(random) {
    const limits = random("limits");
    const steps = limits.between(10, 30);
    const pause = limits.pick([0, 1, 10, 50]) * MILLISECOND;
    const common = {
      keys: limits.between(1, 6),
      steps,
      pause: [0, pause],
      readFrom: "primary",
    } as const;
    const bytes = [8, limits.pick([20, 200, 2000])] as const;
    const deletes = limits.pick([0, 1]);
    const comparing = limits.between(0, 3);
    return {
      ...drawCluster(limits),
      clients: [
        ...registerClients(random("register"), {
          ...common,
          clients: limits.between(1, 3),
          bytes,
          weights: { read: 4, write: 4, delete: deletes },
        }),
        ...compareAndSetClients(random("compare-and-set"), {
          ...common,
          clients: comparing,
          weights: { read: 1, write: 1, cas: 3 },
          wrongOneIn: 10,
        }),
        ...scanClients(random("scan"), { ...common, clients: limits.between(0, 1), limit: [1, 10] }),
      ],
      ...drawChaos(random("faults"), { steps, pause }),
    };
  },
});
