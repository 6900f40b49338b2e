/**
 * The clients of a sweep, in which each run delays ("holds") all messages of one kind. The clients take few steps, at
 * the times at which the owner of their data may change.
 */

import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import type { ClientPlan, ClientStep, PlannedOperation, WorkloadKind } from "../../runs/plans/plan.ts";

/** Until then, clients create their data and learn who owns it. */
export const WARM_UP: Duration = 150 * MILLISECOND;

/** The names contain digits, which keeps them out of a message's kind. Requests for all keys then count as one kind. */
const KEYS = ["k0", "k1", "k2", "k3"];
/** Only one client changes it, so that its compare-and-set succeeds. */
const OWN_KEY = "k4";
const ACCOUNTS = ["a0", "a1", "a2", "a3"];
/** Divides the keys and accounts among the ranges of a sharded cluster. */
export const BOUNDARIES = "a2 k2";

/** Draws a step. @param unique a number that no other step of the plan has */
type Probe = (random: RandomStream, unique: number) => Pick<ClientStep, "operation" | "target">;

const writeOf = (key: string, value: string): PlannedOperation => ({ op: "write", key, value, bytes: 100 });
const write: Probe = (random, unique) => ({ operation: writeOf(random.pick(KEYS), `v${unique}`) });
const read: Probe = (random) => ({ operation: { op: "read", key: random.pick(KEYS) } });
const scan: Probe = (random) => ({ operation: { op: "scan", from: random.pick(KEYS), limit: KEYS.length } });
const swap =
  (keys: readonly string[]): Probe =>
  (random, unique) => ({
    operation: { op: "cas", key: random.pick(keys), from: null, to: `v${unique}`, expectsKnown: true },
  });
const readReplica: Probe = (random, unique) => {
  const freshness = random.pick([{}, { fresh: "session" }, { fresh: 200 * MILLISECOND }] as const);
  return { ...read(random, unique), target: { role: "replica", choice: random.choice(), ...freshness } };
};
const transfer: Probe = (random) => {
  const [from, to] = random.shuffle(ACCOUNTS) as [string, string];
  return { operation: { op: "transfer", from, to, amount: random.between(1, 5) } };
};
const always =
  (operation: PlannedOperation): Probe =>
  () => ({ operation });

interface Prober extends Omit<ClientPlan, "steps"> {
  readonly workload: WorkloadKind;
  /** Creates the data. Default nothing. */
  readonly first?: readonly PlannedOperation[];
  /** Taken in turn. */
  readonly probes: readonly Probe[];
}

/**
 * A client with a short timeout (`patience`) gives up while its request is held, and continues with its next request.
 */
const PROBERS: readonly Prober[] = [
  {
    name: "writer",
    workload: "register",
    patience: 2 * SECOND,
    first: KEYS.map((key) => writeOf(key, "first")),
    probes: [write, write, read],
  },
  {
    name: "swapper",
    workload: "register",
    patience: SECOND,
    probes: [always({ op: "read", key: OWN_KEY }), swap([OWN_KEY]), swap(KEYS)],
  },
  { name: "reader", workload: "register", patience: 300 * MILLISECOND, probes: [read, scan, readReplica] },
  {
    name: "banker",
    workload: "bank",
    patience: 2 * SECOND,
    first: [{ op: "deposit", keys: ACCOUNTS, amount: 50 }],
    probes: [transfer],
  },
  {
    name: "auditor",
    workload: "bank",
    patience: SECOND,
    probes: [always({ op: "read-accounts", keys: ACCOUNTS }), transfer],
  },
  {
    name: "counter",
    workload: "counter",
    probes: [always({ op: "increment", key: "c0", delta: 1 }), always({ op: "read-counter", key: "c0" })],
  },
  {
    name: "collector",
    workload: "set",
    probes: [(_, element) => ({ operation: { op: "add", key: "s0", element } }), always({ op: "read-set", key: "s0" })],
  },
  {
    name: "appender",
    workload: "list-append",
    probes: [
      (_, unique) => ({ operation: { op: "txn", steps: [["append", "l0", unique]] } }),
      always({ op: "txn", steps: [["r", "l0"]] }),
    ],
  },
];

/** The time in which messages are held, from the first such message on. */
export interface HoldTime {
  readonly from: Duration;
  readonly until: Duration;
  /** Draws the steps in that time. */
  readonly random: RandomStream;
}

/**
 * Draws the clients of a run. A hold only adds steps after its beginning, so until then the run is the same as without
 * it.
 *
 * @param workloads those that the design supports
 * @param end the time of every client's last step
 */
export function drawProbes(
  calm: RandomStream,
  workloads: readonly WorkloadKind[],
  end: Duration,
  hold?: HoldTime,
): ClientPlan[] {
  // Changes of one key and of several keys take different paths. Further workloads would only repeat these under other
  // names.
  const main = workloads.filter((workload) => workload === "register" || workload === "bank");
  const chosen: readonly WorkloadKind[] = main.length > 0 ? main : workloads;
  const probers = PROBERS.filter(({ workload }) => chosen.includes(workload)).map(
    ({ first = [], probes, ...client }, place): ClientPlan => {
      let count = 0;
      const stepAt = (at: Duration, random: RandomStream): ClientStep => {
        const probe = probes[count % probes.length] as Probe;
        return { wait: 0, at, ...probe(random, 100 * place + count++) };
      };
      const steps = [...calmTimes(calm), end].map((at) => stepAt(at, calm));
      if (hold !== undefined) steps.push(...holdTimes(hold).map((at) => stepAt(at, hold.random)));
      return {
        ...client,
        steps: [...first.map((operation) => ({ wait: 0, at: 0, operation })), ...steps.sort(byTime)],
      };
    },
  );
  return chosen.includes("register")
    ? [...probers, ...ownerProbes(0, end, hold), ...ownerProbes(1, end, hold)]
    : probers;
}

function byTime(one: ClientStep, other: ClientStep): number {
  return (one.at ?? 0) - (other.at ?? 0);
}

/** One step in the warm-up, some while an operator's action is under way, and some after it. */
function calmTimes(random: RandomStream): Duration[] {
  const near = (time: Duration): Duration => random.between(time / 2, time);
  return [near(WARM_UP / 2), ...[2, 10, 40, 200, 1500].map((ms) => WARM_UP + near(ms * MILLISECOND))];
}

/**
 * Returns the times of client steps for a hold. The gaps grow exponentially, so that any timeout expires between two
 * steps. Three more steps surround the end of the hold, when the delayed messages arrive.
 */
function holdTimes({ from, until, random }: HoldTime): Duration[] {
  const near = (time: Duration): Duration => random.between(Math.ceil(time / 2), time);
  const times = [until - near(60 * MILLISECOND), until + near(2 * MILLISECOND), until + near(200 * MILLISECOND)];
  for (let after = 10 * MILLISECOND; from + after < until; after *= 6) times.push(from + near(after));
  return times;
}

/**
 * A client that knows no owner yet writes every key. Then two clients that have been idle since the warm-up, and so
 * still go to the old owners, ask for what it wrote. The first round is in the middle of the hold, and the second ends
 * with it.
 */
function ownerProbes(round: 0 | 1, end: Duration, hold: HoldTime | undefined): ClientPlan[] {
  const { from = 0, until = 0 } = hold ?? {};
  const keys = hold?.random.shuffle(KEYS) ?? [];
  const [key = "k0"] = keys;
  const value = `new${round}`;
  const writeAt = from + Math.floor((until - from) * (round === 0 ? 0.25 : 0.7));
  const askAt = round === 0 ? Math.floor((from + until) / 2) : until - (hold?.random.below(2 * MILLISECOND) ?? 0);
  const client = (name: string, steps: readonly (readonly [Duration, PlannedOperation])[]): ClientPlan => ({
    name: `${name}-${round + 1}`,
    workload: "register",
    patience: 2 * SECOND,
    // The last step keeps the client's connections open as long as the run lasts.
    steps: [...steps, [end, { op: "read", key }] as const].map(([at, operation]) => ({ wait: 0, at, operation })),
  });
  const idle = (name: string, question: PlannedOperation): ClientPlan =>
    client(name, [
      ...["k0", "k3"].map((each) => [WARM_UP / 2, { op: "read", key: each }] as const),
      ...(hold === undefined ? [] : [[askAt, question] as const]),
    ]);
  const isScan = hold?.random.chance(1, 2) === true;
  return [
    client(
      "new-writer",
      keys.map((each) => [writeAt, writeOf(each, value)]),
    ),
    idle("idle-reader", isScan ? { op: "scan", from: key, limit: KEYS.length } : { op: "read", key }),
    idle("idle-swapper", { op: "cas", key, from: value, to: `swapped${round}`, bytes: 100 }),
  ];
}
