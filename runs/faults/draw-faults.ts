import { checkKeys } from "../../host/check-keys.ts";
import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, SECOND, type Duration } from "../../host/time.ts";
import { COMMON_AND_FOREIGN, type DrawnKind } from "../../topologies/definition/fault-model.ts";
import type { Plan } from "../plans/plan.ts";
import type { Fault, FaultSubject, PlannedFault } from "./fault.ts";
import { definitionOf } from "./fault-table.ts";
import { MOMENT_KINDS } from "./moment.ts";
import { targetsDisks } from "./targets.ts";
import { withTiming } from "./timing.ts";

/** Which faults a plan may have. */
export interface SwarmOptions {
  /** The kinds to draw from. */
  readonly classes: readonly DrawnKind[];
  /** The roles to which faults are addressed. */
  readonly roles: readonly FaultSubject["role"][];
  /** Faults begin within this time after the cluster is ready. */
  readonly span: Duration;
  /** The longest that a fault lasts. */
  readonly longest: Duration;
}

/** One in 8 plans has no faults at all, which shows what breaks without them. */
const FAULTLESS_ONE_IN = 8;
/** Each kind is in one of 4 plans, so most kinds are absent from most plans. */
const PRESENT_ONE_IN = 4;
const MAX_OF_A_KIND = 4;
const SHORTEST: Duration = MILLISECOND;

/**
 * Draws the faults of a plan, the earliest first. Most plans lack whole kinds of faults (swarm testing, Groce et al.
 * 2012), since many faults at once hide what one of them would show.
 */
export function drawFaults(random: RandomStream, options: SwarmOptions): PlannedFault[] {
  checkKeys("drawFaults", options, { classes: 0, roles: 0, span: 0, longest: 0 });
  if (random.chance(1, FAULTLESS_ONE_IN)) return [];
  const present = options.classes.filter(() => random.chance(1, PRESENT_ONE_IN));
  if (present.length === 0) present.push(random.pick(options.classes));
  const faults = present.flatMap((kind) =>
    Array.from({ length: random.between(1, MAX_OF_A_KIND) }, () => drawFault(random, kind, options)),
  );
  return faults.sort((a, b) => a.at - b.at);
}

function drawFault(random: RandomStream, kind: DrawnKind, { roles, span, longest }: SwarmOptions): PlannedFault {
  const at = random.below(span);
  // Halve the time at random, so that short faults are as likely as long ones.
  let lasts = longest;
  while (lasts > 2 * SHORTEST && random.chance(3, 4)) lasts = Math.floor(lasts / 2);
  const several = random.chance(1, 6);
  const on = {
    role: random.pick(roles),
    choice: random.choice(),
    ...(several ? { count: random.between(2, 4) } : {}),
  };
  const duringWrite = definitionOf(kind).crash === true ? random.chance(2, 3) : random.chance(1, 5);
  return {
    at,
    lasts: random.between(Math.min(SHORTEST, lasts), lasts),
    duringWrite,
    on,
    fault: drawFaultOf(random, kind),
  };
}

/** Draws the settings of a fault of a given kind. */
export function drawFaultOf(random: RandomStream, kind: DrawnKind): Fault {
  const { settings = {} } = definitionOf(kind);
  const values = Object.entries(settings)
    .filter(([, { drawn }]) => drawn.length > 0)
    .map(([name, { drawn }]) => [name, drawn.length === 1 ? drawn[0] : random.pick(drawn)]);
  return { kind, ...Object.fromEntries(values) } as Fault;
}

/** Chooses the disk of a node that the disk faults among `faults` hit. */
export function aimAtMount(faults: readonly PlannedFault[], mount: "local" | "shared"): PlannedFault[] {
  return faults.map((planned) =>
    targetsDisks(definitionOf(planned.fault.kind)) ? { ...planned, on: { ...planned.on, mount } } : planned,
  );
}

/**
 * Lets a full disk stay full until it has refused a write, and returns any other fault as it is. A full disk refuses only
 * new pages, which a design with small records may not need for seconds.
 */
export function keepDiskFull(planned: PlannedFault): PlannedFault {
  return planned.fault.kind === "disk-full" ? { ...planned, fault: { ...planned.fault, untilRefused: true } } : planned;
}

/** The faults that nearly every built-in design tolerates on any number of hosts. */
export const CHAOS_FAULTS: readonly DrawnKind[] = [...COMMON_AND_FOREIGN, "late-packets"];

export interface ChaosOptions {
  /** The number of steps of each client, and the longest pause before one. Faults hit while clients are busy. */
  readonly steps: number;
  readonly pause: Duration;
  /** The kinds of faults. Default {@link CHAOS_FAULTS}. */
  readonly classes?: readonly DrawnKind[];
  /** Whether the cluster has time to clean up at the end; see {@link HealingPlan.rest}. */
  readonly rest?: boolean;
}

/** About how long an operation takes. */
const OPERATION: Duration = 4 * MILLISECOND;
/** How long a client waits for an answer before it continues. */
export const CLIENT_TIMEOUT: Duration = 10 * SECOND;

/** Draws the faults of a run, while clients are busy, and its healing. */
export function drawChaos(random: RandomStream, options: ChaosOptions): Pick<Plan, "faults" | "healing"> {
  const { steps, pause, classes = CHAOS_FAULTS, rest = false } = options;
  const span = steps * (OPERATION + Math.floor(pause / 2));
  const faults = drawFaults(random, {
    classes,
    // Faults of the primary do the most harm. Without a shared disk, "disk" means the primary's own.
    roles: ["primary", "primary", "replica", "node", "disk", "client"],
    span,
    longest: 2 * span,
  });
  const healing = { after: 3 * span + CLIENT_TIMEOUT, core: random.choice(), ...(rest ? { rest } : {}) };
  return { faults: withMoments(random, faults), healing };
}

/**
 * Lets half of the faults in half of the plans wait for a moment. All kinds of moments are equally likely, so the rare
 * ones get as much attention as writes.
 */
function withMoments(random: RandomStream, faults: readonly PlannedFault[]): readonly PlannedFault[] {
  if (!random.chance(1, 2)) return faults;
  return faults.map((fault) =>
    random.chance(1, 2)
      ? withTiming(fault, {
          awaits: "step",
          moment: { kind: random.pick(MOMENT_KINDS), nth: random.pick([1, 1, 1, 2, 4]) },
        })
      : fault,
  );
}

export interface OperatorStepsOptions {
  /** One plan in this many has any steps. */
  readonly oneIn: number;
  readonly max: number;
  /** Draws what an operator does, and to whom. */
  readonly draw: () => Pick<PlannedFault, "on" | "fault">;
}

/** Adds steps that an operator takes during faults, although nothing requires them. Only some plans get any. */
export function withOperatorSteps<Chaos extends { readonly faults: readonly PlannedFault[] }>(
  random: RandomStream,
  chaos: Chaos,
  { oneIn, max, draw }: OperatorStepsOptions,
): Chaos {
  if (!random.chance(1, oneIn)) return chaos;
  const latest = chaos.faults.at(-1)?.at ?? 100 * MILLISECOND;
  const steps = Array.from({ length: random.between(1, max) }, (): PlannedFault => ({
    at: random.below(latest + 1),
    lasts: 0,
    duringWrite: random.chance(1, 2),
    ...draw(),
  }));
  return { ...chaos, faults: [...chaos.faults, ...steps].sort((a, b) => a.at - b.at) };
}
