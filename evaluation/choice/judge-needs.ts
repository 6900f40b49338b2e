import type { Duration } from "../../host/time.ts";
import type { Topology } from "../../topologies/topology.ts";
import { exposureOf, machinesOf, type ExperimentId } from "../experiments.ts";
import { FACTOR_THAT_MATTERS, type Figure, type FigureId } from "../figures/figures.ts";
import { seedsOf, type MeasuredSeed, type Measurements } from "../saved/measurements.ts";
import type { FailureKind, System } from "../system.ts";
import { KnownFigures } from "./known-figures.ts";

/** The needs of a system, the weightiest first. */
export const NEEDS = ["lost", "writesBackWithin", "minutesAYear", "writeP99", "readAge"] as const;

export type Need = (typeof NEEDS)[number];

/** A run that shows something. */
export interface Witness {
  readonly experiment: ExperimentId;
  readonly seed: MeasuredSeed;
}

/** How a design copes with a need. */
export interface Judgement {
  readonly need: Need;
  /** "unsure": the interval of the figure contains the limit. */
  readonly is: "met" | "missed" | "unsure";
  /** The value to compare with the limit; Infinity if all data is lost, undefined if a design promises less than needed. */
  readonly value: number | undefined;
  readonly limit: number;
  /** The failure that the value comes from. */
  readonly failure?: FailureKind | undefined;
  /** The run with the worst value. */
  readonly witness?: Witness | undefined;
  /** Whether that run alone proves that the need is missed. Otherwise, the value is an estimate from several seeds. */
  readonly proven: boolean;
}

/** A design with everything that a choice depends on. */
export interface Candidate {
  readonly topology: Topology;
  readonly judgements: readonly Judgement[];
  readonly cost: Figure;
  /** undefined if nothing is written. */
  readonly writes: Figure | undefined;
  /** The number of failures that were simulated. */
  readonly failureRuns: number;
}

/** Designs that were measured, in the order in which to consider them. */
export interface Choice {
  /** Designs that miss no need, by cost. Those in the same group cannot be told apart by it; the fastest comes first. */
  readonly fitting: readonly (readonly Candidate[])[];
  readonly others: readonly Candidate[];
  /** Designs that could not be measured, or not yet. */
  readonly unmeasured: readonly Topology[];
}

/**
 * Chooses among designs that have been measured on a system.
 *
 * @param known makes further choices from the same measured values faster
 */
export function chooseDesign(
  designs: readonly Topology[],
  measurements: Measurements,
  known: KnownFigures = new KnownFigures(),
): Choice {
  const all = designs.map((topology) => ({ topology, candidate: candidateOf(topology, measurements, known) }));
  const candidates = all.flatMap(({ candidate }) => candidate ?? []);
  const fits = ({ judgements }: Candidate): boolean => judgements.every(({ is }) => is !== "missed");
  const fitting: Candidate[][] = [];
  for (const candidate of candidates.filter(fits).sort((a, b) => a.cost.value - b.cost.value)) {
    const group = fitting.at(-1);
    const [cheapest] = group ?? [];
    if (cheapest !== undefined && costsTheSame(candidate, cheapest, known)) group?.push(candidate);
    else fitting.push([candidate]);
  }
  return {
    fitting: fitting.map((group) => bySpeed(group, designs, known)),
    others: candidates.filter((each) => !fits(each)),
    unmeasured: all.filter(({ candidate }) => candidate === undefined).map(({ topology }) => topology),
  };
}

function costsTheSame({ cost }: Candidate, { cost: other }: Candidate, known: KnownFigures): boolean {
  const { is, ratio } = known.compare(cost, other);
  // Apart from traffic, a cost is calculated, so it can be compared after a single run.
  return ratio === undefined ? cost.value <= FACTOR_THAT_MATTERS * other.value : is === "same";
}

/**
 * Sorts designs by how fast they write. Those that cannot be told from the fastest keep the given order, so that chance does
 * not decide.
 */
function bySpeed(group: readonly Candidate[], order: readonly Topology[], known: KnownFigures): Candidate[] {
  const fastest = group.reduce((a, b) => ((b.writes?.value ?? 0) < (a.writes?.value ?? 0) ? b : a));
  // A need that a design may miss counts for more than its speed.
  const doubts = ({ judgements }: Candidate): number => judgements.filter(({ is }) => is === "unsure").length;
  const time = ({ writes }: Candidate): number => {
    const same =
      writes === undefined || fastest.writes === undefined || known.compare(writes, fastest.writes).is === "same";
    return same ? 0 : writes.value;
  };
  const place = ({ topology }: Candidate): number => order.indexOf(topology);
  return [...group].sort((a, b) => doubts(a) - doubts(b) || time(a) - time(b) || place(a) - place(b));
}

/** Whether more runs cannot change that a design misses a need. */
export function isSettled({ judgements }: Candidate): boolean {
  return judgements.some(({ is, proven, need, value }) => {
    const byDesign = need === "lost" && value === undefined;
    return is === "missed" && (proven || byDesign);
  });
}

function candidateOf(topology: Topology, measurements: Measurements, known: KnownFigures): Candidate | undefined {
  const { system } = measurements;
  const cost = known.figure("monthly-cost", topology, measurements);
  const kinds = exposureOf(topology, system).filter((kind) => system.failuresAYear[kind] > 0);
  const failures = kinds.map((kind) => ({
    kind,
    seeds: seedsOf(measurements, { design: topology.id, experiment: kind }),
  }));
  if (cost === undefined || failures.some(({ seeds }) => seeds.length === 0)) return undefined;
  const writes = known.figure("write-under-load", topology, measurements);
  const judgements = [
    judgeLosses(topology, system, failures),
    judgeReturn(system, failures),
    judgeMinutes(topology, measurements, failures, known),
    ...(system.load.reads < 1 ? [judgeLatency(topology, measurements, known)] : []),
    ...judgeAge(topology, measurements, known),
  ];
  return { topology, judgements, cost, writes, failureRuns: failures.flatMap(({ seeds }) => seeds).length };
}

interface Failures {
  readonly kind: FailureKind;
  readonly seeds: readonly MeasuredSeed[];
}

interface Worst extends Witness {
  readonly value: number;
  readonly failure: FailureKind;
}

function worstOf(
  failures: readonly Failures[],
  valueOf: (seed: MeasuredSeed, kind: FailureKind) => number,
): Worst | undefined {
  return failures
    .flatMap(({ kind, seeds }) =>
      seeds.map((seed) => ({ value: valueOf(seed, kind), failure: kind, experiment: kind, seed })),
    )
    .reduce<Worst | undefined>(
      (worst, each) => (worst === undefined || each.value > worst.value ? each : worst),
      undefined,
    );
}

function judgeLosses(topology: Topology, { needs }: System, failures: readonly Failures[]): Judgement {
  const worst = worstOf(failures, ({ values }) => (values["everything"] === 1 ? Infinity : (values["lost"] ?? 0)));
  const common = { need: "lost", limit: needs.lost, failure: worst?.failure, witness: worst } as const;
  const value = worst?.value ?? 0;
  if (value > needs.lost) return { ...common, is: "missed", value, proven: true };
  if (!mayLose(topology, failures)) return { ...common, is: "met", value, proven: false };
  // Luck in a few runs is no promise.
  return { ...common, is: needs.lost === 0 ? "missed" : "unsure", value: undefined, proven: false };
}

/** Whether a design does not promise to keep acknowledged writes after the failures that strike it. */
function mayLose({ promises, faultModel }: Topology, failures: readonly Failures[]): boolean {
  const keeps = promises.some((promise) => promise.property === "durable" && promise.except === undefined);
  const losesDisk = failures.some(({ kind }) => kind === "disk");
  return !keeps || (losesDisk && faultModel.within.get("wipe") === undefined);
}

function judgeReturn({ needs }: System, failures: readonly Failures[]): Judgement {
  const worst = worstOf(failures, ({ values }) => values["down"] ?? 0);
  const [value, limit] = [worst?.value ?? 0, needs.writesBackWithin];
  const is = value > limit ? "missed" : "met";
  return {
    need: "writesBackWithin",
    is,
    value,
    limit,
    failure: worst?.failure,
    witness: worst,
    proven: is === "missed",
  };
}

function judgeMinutes(
  topology: Topology,
  measurements: Measurements,
  failures: readonly Failures[],
  known: KnownFigures,
): Judgement {
  const { needs, failuresAYear } = measurements.system;
  const worst = worstOf(failures, ({ values }, kind) => failuresAYear[kind] * (values["down"] ?? 0));
  const found = judgeFigure("minutesAYear", "minutes-a-year", needs.minutesAYear, topology, measurements, known);
  return { ...found, failure: worst?.failure, witness: worst };
}

function judgeLatency(topology: Topology, measurements: Measurements, known: KnownFigures): Judgement {
  const limit = measurements.system.needs.writeP99;
  const found = judgeFigure("writeP99", "write-p99-under-load", limit, topology, measurements, known);
  return { ...found, witness: slowest(topology, measurements, "load", "writeP99") };
}

function judgeAge(topology: Topology, measurements: Measurements, known: KnownFigures): Judgement[] {
  const { system } = measurements;
  if (machinesOf(topology, system).nodes.length === 1) return [];
  const found = judgeFigure("readAge", "replica-age", system.needs.readAge, topology, measurements, known);
  // Without any read of a replica, there is nothing that could be too old.
  if (found.value === undefined) return [];
  return [{ ...found, witness: slowest(topology, measurements, "age", "p99") }];
}

function judgeFigure(
  need: Need,
  id: FigureId,
  limit: number,
  topology: Topology,
  measurements: Measurements,
  known: KnownFigures,
): Judgement {
  const figure = known.figure(id, topology, measurements);
  // A design that answers no write within the client's timeout has no latency.
  if (figure === undefined) return { need, is: "missed", value: undefined, limit, proven: false };
  const { value, interval = { low: value, high: value } } = figure;
  const is = interval.low > limit ? "missed" : interval.high > limit ? "unsure" : "met";
  return { need, is, value, limit, proven: false };
}

function slowest(
  { id: design }: Topology,
  measurements: Measurements,
  experiment: ExperimentId,
  name: string,
): Witness | undefined {
  const seeds = seedsOf(measurements, { design, experiment });
  const slow = (seed: MeasuredSeed): Duration => seed.values[name] ?? Infinity;
  const [first] = [...seeds].sort((a, b) => (slow(a) === slow(b) ? a.seed - b.seed : slow(b) - slow(a)));
  return first === undefined ? undefined : { experiment, seed: first };
}
