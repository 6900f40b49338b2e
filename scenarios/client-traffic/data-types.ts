/** Counters, sets and lists under random faults. The three scenarios differ only in what their clients do. */
import { defineScenario, drawChaos, drawCluster, MILLISECOND } from "../kit.ts";
import type { ClientPlan, RandomStream, Scenario } from "../kit.ts";
import { counterClients } from "../workloads/counter.ts";
import type { ClientsOptions } from "../workloads/draw.ts";
import { listAppendClients } from "../workloads/list-append.ts";
import { setClients } from "../workloads/set.ts";
import { holdEverywhere } from "../suites/expectations.ts";

interface DataType {
  readonly name: string;
  readonly summary: string;
  /** @param limits the stream for the further options of the clients */
  readonly clients: (random: RandomStream, limits: RandomStream, common: ClientsOptions) => ClientPlan[];
}

function scenarioOf({ name, summary, clients }: DataType): Scenario {
  return defineScenario({
    name,
    summary,
    expectations: holdEverywhere(),
    plan(random) {
      const limits = random("limits");
      const steps = limits.between(10, 40);
      const pause = limits.pick([0, 1, 10, 50]) * MILLISECOND;
      return {
        ...drawCluster(limits),
        clients: clients(random(name), limits, {
          clients: limits.between(2, 5),
          steps,
          pause: [0, pause],
          readFrom: "primary",
        }),
        ...drawChaos(random("faults"), { steps, pause }),
      };
    },
  });
}

/** A design loses additions to a counter if it reads, adds and writes back without protection. */
export const counter = scenarioOf({
  name: "counter",
  summary: "several clients add to counters",
  clients: (random, limits, common) =>
    counterClients(random, {
      ...common,
      keys: limits.between(1, 3),
      delta: limits.pick([
        [1, 5],
        [-5, 5],
      ]),
      readOneIn: limits.between(2, 6),
    }),
});

/** No acknowledged element may disappear from a set. */
export const set = scenarioOf({
  name: "set",
  summary: "several clients add elements to sets",
  clients: (random, limits, common) =>
    setClients(random, { ...common, keys: limits.between(1, 2), readOneIn: limits.between(2, 8) }),
});

/** The lists show in which order the transactions can have happened. */
export const listAppend = scenarioOf({
  name: "list-append",
  summary: "transactions that append to lists and read them",
  clients: (random, limits, common) =>
    listAppendClients(random, {
      ...common,
      keys: limits.between(1, 4),
      length: [1, limits.between(2, 5)],
      readOneIn: limits.between(2, 6),
      appendsPerKey: limits.pick([8, 32]),
    }),
});
