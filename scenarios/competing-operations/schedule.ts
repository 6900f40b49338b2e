/** Divides a run of scenario `competing-operations` into contests: short periods in which operations on a key overlap. */

import { realProgramOf } from "../../topologies/definition/real-program.ts";
import type { DesignProfile, ProfiledDesign } from "../profile/design-profile.ts";
import { MILLISECOND, SECOND, type Duration, type FaultSubject, type RandomStream } from "../kit.ts";

const CONTESTS = 12;
/** An operation of a real server costs far more than one of a model, and a restart more still. */
const CONTESTS_OF_PROGRAM = 6;
/** Two phases, a restart and a few reads fit into this many hops. */
const HOPS_PER_CONTEST = 18;
const SHORTEST_HOP = 2 * MILLISECOND;
/** With slower messages, the default timeouts would end most operations before their second phase. */
const LONGEST_HOP = 50 * MILLISECOND;
/** This is a little more than the default timeout of a call. */
const LONG_PAUSE = 1.2 * SECOND;

/**
 * What happens between the phases of a contest's operations. The clients and the faults all follow it, because
 * independent draws would seldom fit together.
 *
 * - `any-messages`: messages are lost or late at random.
 * - `lost-phase`: a later phase hardly leaves its node, so that changes stay half done.
 * - `diverted-phases`: each phase misses another node.
 * - `acceptor-restart`: a node that serves two rivals restarts.
 * - `coordinator-restart`: the node of the first operation restarts, and then begins another.
 * - `restart-after-answer`: nodes restart as soon as a client has its answer.
 * - `stall`: a node or its disk stands still.
 */
type Interruption = keyof typeof WEIGHTS;

const WEIGHTS = {
  "any-messages": 3,
  "lost-phase": 3,
  "diverted-phases": 3,
  "acceptor-restart": 3,
  "coordinator-restart": 3,
  "restart-after-answer": 1,
  stall: 1,
} as const;

const INTERRUPTIONS = Object.entries(WEIGHTS).flatMap(([name, weight]) =>
  Array.from({ length: weight }, () => name as Interruption),
);

const RESTARTS: ReadonlySet<Interruption> = new Set([
  "acceptor-restart",
  "coordinator-restart",
  "restart-after-answer",
]);

/** What the clients and the faults of a contest must agree on. */
export interface Contest {
  readonly at: Duration;
  readonly lasts: Duration;
  readonly key: string;
  /** The places of all nodes. The first operation begins at the first of them, its rival at the second, and so on. */
  readonly nodes: readonly number[];
  readonly interruption: Interruption;
  /** Whether all nodes restart a hop before it. The counters in their memory are then equal, and repeat earlier ones. */
  readonly followsRestart: boolean;
}

export interface CompetingSchedule {
  readonly replicas: number;
  /** The longest usual delay of a message. A node can restart within that time, unless it is very slow. */
  readonly hop: Duration;
  readonly hasSlowDisks: boolean;
  readonly contests: readonly Contest[];
  readonly end: Duration;
}

export function drawCompetingSchedule(
  random: RandomStream,
  design: ProfiledDesign,
  { storage }: DesignProfile,
): CompetingSchedule {
  const isProgram = realProgramOf(design) !== undefined;
  // Five nodes cost twice as much, but with three, a node and any other are always a majority.
  const replicas = random.chance(1, isProgram ? 10 : 5) ? 4 : 2;
  // A design may have a fixed number of nodes, whatever a plan asks for.
  const count = design.place?.({ replicas, engine: {} }).nodes.length ?? replicas + 1;
  const places = Array.from({ length: count }, (_, place) => place);
  const wanted = random.pick([2, 4]) * Math.max(storage.writeTime, storage.restartTime);
  const hop = Math.min(Math.max(wanted, SHORTEST_HOP), LONGEST_HOP);
  const lasts = HOPS_PER_CONTEST * hop;
  // Without pauses, the retries of one contest meet the next. With them, operations give up and leave work half done.
  const pausesInFour = random.pick([0, 1, 4]);
  // A later change hides a wrong value, but only an old key has the remains of earlier contests.
  const contestsPerKey = random.pick([1, 1, 2, 4]);
  // Restarts repair some wrong states, so each run has only some sorts of interruptions.
  const interruptions = random.shuffle(INTERRUPTIONS).slice(0, 3);
  const restartsInFour = random.pick([0, 1, 3]);
  const contests: Contest[] = [];
  let [at, nodes] = [0, places];
  for (let place = 0; place < (isProgram ? CONTESTS_OF_PROGRAM : CONTESTS); place++) {
    // A node that has failed in one contest often begins the next one too.
    if (random.chance(2, 3)) nodes = random.shuffle(places);
    const interruption = random.pick(interruptions);
    const restarts = restartsInFour + (interruption === "coordinator-restart" ? 1 : 0);
    const followsRestart = place > 0 && !isProgram && random.chance(restarts, 4);
    if (followsRestart) at += hop;
    const key = `k${Math.floor(place / contestsPerKey)}`;
    contests.push({ at, lasts, key, nodes, interruption, followsRestart });
    at += lasts + (random.chance(pausesInFour, 4) ? LONG_PAUSE : 0);
    // A server that starts slowly would otherwise miss the next contests.
    if (RESTARTS.has(interruption) && storage.restartTime > hop) at += storage.restartTime;
  }
  return { replicas, hop, hasSlowDisks: random.chance(1, 4), contests, end: at };
}

/** Addresses a fault to the node that has a place in the order of a contest. */
export function nodeAt(nodes: Contest["nodes"], place: number): FaultSubject {
  return { role: "node", choice: nodes[place % nodes.length] as number };
}
