import { MILLISECOND, SECOND, type Duration, type PlannedFault, type RandomStream } from "../kit.ts";
import { anyOf, begin, drawOutage, PRIMARY, inject, type Schedule } from "./schedule.ts";
import { stretch } from "./stretched-procedure.ts";

const BEGINS: Duration = 400 * MILLISECOND;

/**
 * Between two steps of a slow procedure, such as an upgrade, the primary is replaced, and entries arrive that were sent
 * before it began. Later an operator begins it again.
 */
export const interruptedProcedure: Schedule = (random, stage) => {
  const { actions, lasts, faults } = stretch(random, stage, BEGINS);
  const failovers = Array.from({ length: random.between(1, 2) }, () =>
    failover(random, BEGINS + random.below(lasts), lasts),
  );
  const again = BEGINS + lasts + random.below(SECOND);
  // Foreign messages arrive at a random step, because the ports on which a node listens change during the procedure.
  const strangers = inject(BEGINS + random.below(lasts), 0, anyOf(random, "node"), { kind: "foreign-messages" });
  return {
    span: again + SECOND,
    faults: [...faults, lateEntries(random, lasts), ...failovers.flat(), strangers, ...begin(random, again, actions)],
  };
};

/** Holds back what a replica gets or stores, from shortly before the procedure until some step of it. */
function lateEntries(random: RandomStream, within: Duration): PlannedFault {
  const before = random.between(10, 150) * MILLISECOND;
  const lasts = before + random.below(within);
  const replica = { ...anyOf(random, "replica"), count: random.between(1, 2) };
  return random.pick([
    inject(BEGINS - before, before, PRIMARY, { kind: "late-packets", delay: lasts }),
    inject(BEGINS - before, lasts, replica, { kind: "partition", shape: "from-nodes" }),
    inject(BEGINS - before, lasts, replica, { kind: "disk-stall" }),
  ]);
}

function failover(random: RandomStream, at: Duration, within: Duration): PlannedFault[] {
  const outage = inject(at, random.between(MILLISECOND, 2 * within), PRIMARY, drawOutage(random));
  const promotion = begin(random, at, [random.pick(["promote", "failover"]), "transfer-leader"]);
  return random.pick([[outage], promotion, [outage, ...promotion]]);
}
