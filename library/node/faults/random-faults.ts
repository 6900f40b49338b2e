import type { RandomStream } from "../../../host/random.ts";
import { MILLISECOND } from "../../../host/time.ts";
import type { FaultKind, RandomFaultOptions } from "../api.ts";
import { demand, demandCount, demandOptions, MAX_MILLISECONDS, TEST } from "../options.ts";
import type { World } from "../world.ts";
import type { EndFault, Faults } from "./faults.ts";

const KINDS: readonly FaultKind[] = ["kill", "powerLoss", "pause", "partition", "drop", "resetConnections"];

/**
 * In milliseconds: within a retry, longer than most timeouts, longer than an election. A fault lasts up to one of
 * these.
 */
const MAX_LENGTHS = [300, 3_000, 10_000];

const USUAL_GAP = 5_000;
const MAX_COUNT = 10_000;

/**
 * Draws faults and schedules them. All chance is used before the first strikes, so leaving one out does not change the
 * others.
 *
 * @returns the nodes that they may strike
 */
export function scheduleRandomFaults(
  world: World,
  faults: Faults,
  random: RandomStream,
  options: RandomFaultOptions,
): readonly string[] {
  demandOptions("randomFaults' argument", options, ["duration", "kinds", "nodes", "count"]);
  const { kinds = KINDS, nodes = [...world.settings.programs.keys()] } = options;
  const duration = demandCount("duration", options.duration, 1, MAX_MILLISECONDS);
  const count = demandCount("count", options.count ?? Math.ceil(duration / USUAL_GAP), 1, MAX_COUNT);
  const isSomeOf = (given: readonly string[], all: readonly string[]): boolean =>
    Array.isArray(given) && given.length > 0 && given.every((each: string) => all.includes(each));
  demand(isSomeOf(kinds, KINDS), "kinds", `some of ${KINDS.join(", ")}`, kinds);
  demand(isSomeOf(nodes, [...world.settings.programs.keys()]), "nodes", "some of the nodes' names", nodes);
  for (let left = count; left > 0; left--) {
    const start = random.below(duration * MILLISECOND);
    const length = Math.min(
      random.between(1, random.pick(MAX_LENGTHS) * MILLISECOND),
      duration * MILLISECOND - start - 1,
    );
    const strike = drawFault(faults, random, random.pick(kinds), random.shuffle([...new Set(nodes)]));
    world.simulation.at(start, () => {
      for (const end of strike()) world.simulation.at(length, end);
    });
  }
  return nodes;
}

/** @param nodes in random order */
function drawFault(faults: Faults, random: RandomStream, kind: FaultKind, nodes: readonly string[]): () => EndFault[] {
  const [first = "", ...others] = nodes;
  switch (kind) {
    case "powerLoss": {
      // Replicas hide what one disk has lost, so sometimes the whole site goes dark.
      const victims = random.chance(1, 3) ? nodes : [first];
      return () => victims.map((name) => faults.powerLoss(name));
    }
    case "partition": {
      const minority = nodes.slice(0, random.between(1, Math.max(1, Math.floor(nodes.length / 2))));
      return () => [faults.partition([minority])];
    }
    case "drop": {
      const [from = "", to = ""] = random.shuffle([first, random.pick([...others, TEST])]);
      return () => [faults.drop(from, to)];
    }
    default:
      return () => [faults[kind](first)];
  }
}
