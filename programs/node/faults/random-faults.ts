import type { RandomStream } from "../../../host/random.ts";
import { MILLISECOND, SECOND } from "../../../host/time.ts";
import type { FaultKind, Moment, RandomFaultOptions } from "../api.ts";
import { demand, demandCount, demandOptions, MAX_MILLISECONDS, TEST } from "../options.ts";
import type { ProgramWorld } from "../world.ts";
import { isFatal, type EndFault, type Faults } from "./faults.ts";
import type { Aim } from "./moments.ts";

export const KINDS: readonly FaultKind[] = [
  "kill",
  "powerLoss",
  "pause",
  "partition",
  "drop",
  "resetConnections",
  "resetOneEnd",
];

/**
 * Each fault draws one of these limits for its duration, in milliseconds. The first ends within a retry, the second
 * outlasts most timeouts, and the third outlasts an election.
 */
const MAX_LENGTHS = [300, 3_000, 10_000];

/** A kill or a power loss does lasting harm only on the disk, so half of the aimed ones follow a file call. */
const FATAL_AIMS: readonly Moment[] = ["file", "file", "send", "receive"];
const OTHER_AIMS: readonly Moment[] = ["send", "receive"];

/**
 * An aimed fault lets up to one of these numbers of moments pass, so that it reaches each step of a short save, of a
 * long one, and of a burst of requests.
 */
const MAX_MOMENTS = [2, 8, 32];

/** How long an aimed fault waits for its moment before it hits anyway. */
const CLIENT_TIMEOUT = 5 * SECOND;

const USUAL_GAP = 5_000;
const MAX_COUNT = 10_000;

/**
 * Draws faults and schedules them. All random numbers are drawn before the first fault is injected, so leaving out one
 * fault does not change the others.
 *
 * @returns the nodes that the faults may hit
 */
export function scheduleRandomFaults(
  world: ProgramWorld,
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
  const { simulation } = world;
  const span = duration * MILLISECOND;
  const deadline = simulation.kernel.now + span;
  for (let left = count; left > 0; left--) {
    const draw = ++faults.draws;
    const kind = random.pick(kinds);
    const victims = random.shuffle([...new Set(nodes)]);
    const inject = drawFault(faults, random, kind, victims);
    const length = random.between(1, random.pick(MAX_LENGTHS) * MILLISECOND);
    const injectFault = (moment?: string): void => {
      const ends = faults.on(moment === undefined ? { draw } : { draw, moment }, inject);
      for (const end of ends) simulation.at(Math.max(0, Math.min(length, deadline - simulation.kernel.now - 1)), end);
    };
    const aim = random.chance(2, 3) ? drawAim(random, kind, victims[0] ?? "") : undefined;
    // Many tests do all their work in the first milliseconds.
    const start = aim !== undefined && random.chance(1, 4) ? 0 : random.below(span);
    simulation.at(start, () => {
      if (aim === undefined) return injectFault();
      const giveUp = faults.aim(aim, kind, injectFault);
      simulation.at(Math.min(CLIENT_TIMEOUT, Math.floor((span - start) / 2)), () => {
        if (giveUp()) injectFault();
      });
    });
  }
  return nodes;
}

function drawAim(random: RandomStream, kind: FaultKind, node: string): Aim {
  const moment = random.pick(isFatal(kind) ? FATAL_AIMS : OTHER_AIMS);
  // Skip syncs: a fault just before a sync can leave every state of the disk that a fault after it can.
  const matches = moment === "file" ? (call: string) => !call.startsWith("sync ") : undefined;
  return { node, moment, count: random.between(1, random.pick(MAX_MOMENTS)), matches };
}

/** @param nodes in random order */
function drawFault(faults: Faults, random: RandomStream, kind: FaultKind, nodes: readonly string[]): () => EndFault[] {
  const [first = "", ...others] = nodes;
  switch (kind) {
    case "powerLoss": {
      // Replicas hide what one disk has lost, so sometimes all nodes lose power together.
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
