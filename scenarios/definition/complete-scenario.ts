import type { RandomStream } from "../../host/random.ts";
import { MILLISECOND, type Duration } from "../../host/time.ts";
import { CLIENT_TIMEOUT } from "../../runs/faults/draw-faults.ts";
import type { FaultDefinition } from "../../runs/faults/fault-definition.ts";
import type { Fault, FaultSubject, PlannedFault } from "../../runs/faults/fault.ts";
import { FAULTS } from "../../runs/faults/fault-table.ts";
import type { ClientPlan, HealingPlan, Plan } from "../../runs/plans/plan.ts";
import { MAX_FAULTS } from "../../runs/plans/plan-schema.ts";
import { listOwedRows, type StatedPlan } from "../../runs/results/named-rows.ts";
import type { DrawnPlan, Expectation, FindingKind, Scenario } from "../../runs/scenario.ts";
import { NamedStream } from "../../sim/random.ts";
import type { FaultKind } from "../../topologies/definition/fault-model.ts";
import { DEFAULT_LIMIT } from "./define-scenario.ts";
import { drawCluster } from "./drawn-cluster.ts";
import { machines } from "./machines.ts";
import { canaryClient, registerClients } from "../workloads/register.ts";
import { checkSize } from "../workloads/sizes.ts";
import { expandDesignName } from "./short-names.ts";

/** A scenario as users write it. Everything has a default; {@link completeScenario} fills it in. */
export interface ScenarioFile {
  /** Default: the name of the file. */
  readonly name?: string;
  readonly summary?: string;
  readonly claims?: readonly string[];
  /**
   * The expected result for each topology. A list means that all listed topologies keep their promises. Your own design
   * is named by its path from the scenario's file. Default: one careful mode of each design holds.
   */
  readonly expectations?:
    | readonly string[]
    | ReadonlyMap<string, ExpectationDraft>
    | Readonly<Record<string, ExpectationDraft>>;
  /** What a run does: the same for every seed, or drawn from its random streams. */
  readonly plan?: PlanDraft | ((random: (purpose: string) => RandomStream) => PlanDraft);
  /** Whether about half of its runs get extreme values of the settings that the design declares. Default false. */
  readonly drawsSettings?: boolean;
  readonly illustrate?: Scenario["illustrate"];
}

/** The expected result on one topology. "holds" means that the topology keeps all its promises. */
export type ExpectationDraft =
  | "holds"
  | Extract<Expectation, { readonly kind: "holds" }>
  | {
      readonly kind: "violates";
      readonly finding: FindingKind;
      readonly claim?: string | undefined;
      /** Default: 100. */
      readonly withinSeeds?: number;
      /** Default: none. */
      readonly also?: readonly FindingKind[];
    };

/** A plan of which every part has a default. */
export type PlanDraft = Partial<Omit<DrawnPlan, "cluster" | "disks" | "mount" | "faults" | "healing" | "onCall">> & {
  readonly cluster?: Partial<Plan["cluster"]>;
  readonly disks?: Partial<Plan["disks"]>;
  readonly mount?: Partial<Plan["mount"]>;
  readonly faults?: readonly FaultDraft[];
  /** With `undefined`, a run ends without a healing and without final reads. */
  readonly healing?: Partial<HealingPlan> | undefined;
  /** With `undefined`, no operator is on call. */
  readonly onCall?: Plan["onCall"] | undefined;
};

/** A fault; most need only their kind. */
export type FaultDraft = Partial<Omit<PlannedFault, "on" | "fault">> & {
  /** A kind, or a kind with some of its settings. */
  readonly fault: FaultKind | ({ readonly kind: FaultKind } & Readonly<Record<string, unknown>>);
  /** A role, or a role with a choice. Default: the primary. */
  readonly on?: FaultSubject["role"] | (Partial<FaultSubject> & Pick<FaultSubject, "role">);
};

/** One careful mode of each design, which keeps its promises. */
const DESIGNS = ["single", "shared-disk:careful", "wal-stream:semi", "raft:read-index", "sharded:read-index"];
const WITHIN_SEEDS = 100;

/** How long the default clients are busy if no fault needs more time. */
const BUSY: Duration = 300 * MILLISECOND;
const STEPS = 30;
/** The latest start and the longest duration of a fault whose times are drawn. */
const LATEST: Duration = 150 * MILLISECOND;
const LONGEST: Duration = 500 * MILLISECOND;

/** The keys of the default canary. A loss counts as total only if four keys have lost their values. */
const CANARY_KEYS = 4;

/** How many plans are drawn to find what a scenario names. A fault that chance adds is hardly ever in all of them. */
const SAMPLES = 16;

/** Fills in the defaults of a user's scenario. Given fields are left unchanged, even if they are invalid. */
export function completeScenario(file: ScenarioFile, name = "scenario"): Scenario {
  const { illustrate } = file;
  return {
    name: file.name ?? name,
    summary: file.summary ?? file.name ?? name,
    claims: file.claims ?? [],
    expectations: new Map(expectationsOf(file.expectations)),
    plan: (random) => completePlan(planOf(file, random), random),
    listOwed: () => listOwedRows(Array.from({ length: SAMPLES }, (_, sample) => drawStated(file, sample)).flat()),
    ...(file.expectations === undefined && { hasDefaultDesigns: true }),
    ...(file.drawsSettings === true && { drawsSettings: true }),
    // Call `illustrate` as a method, because it may use private state of the user's object.
    ...(illustrate === undefined ? {} : { illustrate: (trace) => illustrate.call(file, trace) }),
  };
}

function planOf(file: ScenarioFile, random: (purpose: string) => RandomStream): PlanDraft {
  // Call it as a method, because it may use private state.
  return typeof file.plan === "function" ? file.plan(random) : (file.plan ?? {});
}

/** Returns nothing if the scenario throws, which is left to the run of a seed to report. */
function drawStated(file: ScenarioFile, sample: number): StatedPlan[] {
  const random = (purpose: string): RandomStream => new NamedStream(`${sample}/stated/${purpose}`);
  try {
    const { faults = [], clients = [], cluster } = planOf(file, random);
    // The faults that state no time all get the same, because their author has listed each of them.
    const planned = faults.map((each) => completeFault({ at: 0, ...each }, random("fault")));
    return [{ faults: planned, clients, settings: Object.keys(cluster?.settings ?? {}) }];
  } catch {
    return [];
  }
}

function expectationsOf(given: ScenarioFile["expectations"] = DESIGNS): [string, Expectation][] {
  if (Array.isArray(given))
    return (given as readonly string[]).map((topology) => [expandDesignName(topology), { kind: "holds" }]);
  const drafts: Iterable<[string, ExpectationDraft]> =
    given instanceof Map
      ? (given as ReadonlyMap<string, ExpectationDraft>)
      : Object.entries(given as Readonly<Record<string, ExpectationDraft>>);
  return [...drafts].map(([topology, draft]) => [expandDesignName(topology), expectationOf(draft)]);
}

function expectationOf(draft: ExpectationDraft): Expectation {
  if (draft === "holds") return { kind: "holds" };
  return draft.kind === "violates" ? { withinSeeds: WITHIN_SEEDS, also: [], ...draft } : draft;
}

function completePlan(draft: PlanDraft, random: (purpose: string) => RandomStream): DrawnPlan {
  const { cluster, disks, mount, faults: given = [], healing, onCall, ...rest } = draft;
  if (Array.isArray(given)) checkSize("faults.length", given.length, MAX_FAULTS);
  // Leave anything but a list to the check of the plan, which says what is wrong with it.
  const faults = Array.isArray(given)
    ? (given as readonly FaultDraft[]).map((each, at) => completeFault(each, random(`fault-${at}`)))
    : (given as readonly PlannedFault[]);
  const measures = draft.load !== undefined;
  const timed = Array.isArray(given) ? faults.filter(hasTimes) : [];
  const clients = draft.clients ?? (measures ? [] : defaultClients(random("clients"), timed));
  // Tiny limits make flushes and compactions frequent, which finds more bugs but would spoil measurements.
  const { engine } = measures ? { engine: {} } : drawCluster(random("cluster")).cluster;
  const hardware = machines("ssd");
  const defaultHealing: HealingPlan = { after: 3 * endOf(timed) + CLIENT_TIMEOUT, core: 0, awaitsFaults: true };
  const isOff = (field: keyof PlanDraft): boolean => Object.hasOwn(draft, field) && draft[field] === undefined;
  return {
    ...hardware,
    limit: DEFAULT_LIMIT,
    // A design that needs an operator to promote a replica would otherwise never recover.
    ...(!isOff("onCall") && { onCall: onCall ?? { reaction: 200 * MILLISECOND } }),
    ...rest,
    ...(!isOff("healing") && { healing: filled(defaultHealing, healing) }),
    cluster: filled({ replicas: 2, engine }, cluster),
    disks: filled(hardware.disks, disks),
    mount: filled(hardware.mount, mount),
    clients,
    faults,
  };
}

/** A time that is no number, such as "500ms", is left to the check of the plan. */
function hasTimes({ at, lasts }: PlannedFault): boolean {
  return Number.isFinite(at) && Number.isFinite(lasts);
}

/** Returns when all of some faults are over. */
function endOf(faults: readonly PlannedFault[]): Duration {
  return Math.max(0, ...faults.map(({ at, lasts }) => at + lasts));
}

/** Merges an object with its defaults. Any other value is returned unchanged, so that plan validation reports it. */
function filled<Whole extends object>(defaults: Whole, given: Partial<Whole> | undefined): Whole {
  if (given === undefined) return defaults;
  return typeof given === "object" ? { ...defaults, ...given } : given;
}

/** Clients that read and write a few registers until all faults are over, and a canary that ends before the last fault. */
function defaultClients(random: RandomStream, faults: readonly PlannedFault[]): ClientPlan[] {
  const busy = Math.max(BUSY, endOf(faults));
  const canary = canaryClient({ keys: CANARY_KEYS, span: Math.max(0, ...faults.map(({ at }) => at)) });
  const others = registerClients(random, {
    clients: 3,
    keys: 4,
    steps: STEPS,
    pause: [0, Math.ceil((2 * busy) / STEPS)],
    bytes: [8, 200],
    readFrom: "primary",
    weights: { read: 4, write: 4, delete: 1 },
  });
  return [...others, canary];
}

function completeFault(draft: FaultDraft, random: RandomStream): PlannedFault {
  const { fault, on = "primary", ...rest } = draft;
  const subject = typeof on === "string" ? { role: on } : on;
  // Draw both times in any case, so that giving one of them does not change the other.
  const [at, lasts] = [random.below(LATEST), random.between(MILLISECOND, LONGEST)];
  return { at, lasts, duringWrite: false, ...rest, on: { choice: 0, ...subject }, fault: withSettings(fault, random) };
}

/** Completes a kind of fault with its simplest settings. `random` draws those that are left to the seed. */
export function withSettings(given: FaultDraft["fault"], random?: RandomStream): Fault {
  const fault = typeof given === "string" ? { kind: given } : given;
  const known: Readonly<Record<string, FaultDefinition>> = FAULTS;
  const settings = Object.entries(known[fault.kind]?.settings ?? {}).filter(
    ([, { drawn, schema }]) => drawn.some((value) => value !== undefined) || schema.type !== "optional",
  );
  const defaults = settings.map(([name, { simplest, drawn, isLeftToSeed }]) => [
    name,
    isLeftToSeed && random ? random.pick(drawn) : (simplest ?? drawn[0]),
  ]);
  return { ...Object.fromEntries(defaults), ...fault } as Fault;
}
