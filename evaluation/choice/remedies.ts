/**
 * Finds the smallest changes to a system with which some design fits. A change that no run confirms is marked as
 * untested.
 */

import { MINUTE } from "../../host/time.ts";
import { protocolOf } from "../../topologies/definition/protocol.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { exposureOf, isSharded, lossBoundOf, replicasOf } from "../deployment.ts";
import { FACTOR_THAT_MATTERS } from "../figures/figures.ts";
import { noMeasurements, type Measurements } from "../saved/measurements.ts";
import { siteLossNeedsOf } from "../sites/sites.ts";
import { CONSISTENCIES, DEFAULT_SYSTEM, type System } from "../system.ts";
import { failoverTimeoutOf } from "../timeouts.ts";
import { chooseDesign, findMostCopies, isRuledOut, type Choice } from "./choose.ts";
import { durabilityOf, judgedReaderOf, promisesConsistency, effortStepOf, readPromiseOf } from "./guarantees.ts";
import { HEADROOM } from "./judge-limit.ts";
import { isGuarantee, judgementOf, missedBy, type Candidate, type NeedJudgement, type Need } from "./judgements.ts";
import { KnownFigures } from "./known-figures.ts";
import { countBusyMachines, obstaclesOf } from "./obstacles.ts";
import { listCopyCounts } from "./other-copies.ts";
import { harmOfFailures } from "./several-failures.ts";
import { fieldAt, valueOfField, withValue, type Field } from "./system-fields.ts";

export interface SystemChange {
  readonly field: Field;
  readonly value: number;
}

/** Changes of a system, and the design that they make possible. */
export interface Remedy {
  readonly kind:
    | "looser-needs"
    | "old-reads"
    | "third-site"
    | "three-sites"
    | "third-machine"
    | "third-both"
    | "odd-copies"
    | "more-copies"
    | "more-replicas"
    | "more-machines";
  readonly changes: readonly SystemChange[];
  readonly design: Topology;
  /** The path of the setting that caused the design to miss its RTO. */
  readonly timeout?: string | undefined;
  /** Whether the changed system was not simulated. */
  readonly isUntested?: true;
}

/** The needs that only a failure can make a design miss. */
const OF_FAILURES: ReadonlySet<Need> = new Set(["writesBackWithin", "minutesAYear"]);
const OF_SPEED_AND_COST: ReadonlySet<Need> = new Set(["rate", "writeP99", "readP99", "budget"]);

export function withChanges(system: System, changes: readonly SystemChange[]): System {
  return changes.reduce((changed, { field, value }) => withValue(changed, field, value), system);
}

/**
 * Finds how to relax the needs so that some design fits, without new runs. It relaxes as few needs as possible, by the
 * smallest factor, but prefers a simpler design if its factor is hardly larger. It returns at most one remedy that relaxes only limits and one that gives up a guarantee, and no
 * remedy if a design already fits.
 */
export function looserNeeds(
  { fitting, others, unstated }: Choice,
  measurements: Measurements,
  known = new KnownFigures(),
): Remedy[] {
  if (fitting.length > 0) return [];
  const { system } = measurements;
  const designs = others.map(({ topology }) => topology);
  const limits = { ...system, needs: { ...system.needs, siteLoss: siteLossNeedsOf(system) } };
  const factorOf = ({ field, value }: SystemChange): number =>
    field.path === "needs.failures" ? system.needs.failures / value : value / valueOfField(limits, field);
  const options = others.flatMap((candidate) => {
    const missed = missedBy(candidate);
    const each = missed.map((judgement) => loosened(judgement, candidate));
    if (each.some(({ length }) => length === 0)) return [];
    const changes = each.flat();
    const guarantees = missed.filter(isGuarantee).length;
    const factor = guarantees > 0 ? 1 : changes.reduce((product, change) => product * factorOf(change), 1);
    return [{ changes, needs: missed.length, guarantees, factor }];
  });
  // Options that tie keep the order of `others`, which has the simpler design first.
  const excessOf = ({ needs, guarantees, factor }: (typeof options)[number]): number => {
    const alike = options.filter((each) => each.needs === needs && each.guarantees === guarantees);
    return Math.max(FACTOR_THAT_MATTERS, factor / Math.min(...alike.map((each) => each.factor)));
  };
  const sorted = options.toSorted(
    (a, b) => a.needs - b.needs || a.guarantees - b.guarantees || excessOf(a) - excessOf(b),
  );
  const remedies = new Map<boolean, Remedy>();
  for (const { changes, needs, guarantees } of sorted) {
    if (remedies.has(guarantees > 0)) continue;
    const changed = { ...measurements, system: withChanges(system, changes) };
    const [first] = chooseDesign(designs, changed, { unstated, known }).fitting;
    if (first === undefined) continue;
    // Skip changes that were computed for another design if the winning design needs fewer of them.
    if (others.some((each) => each.topology === first.topology && missedBy(each).length < needs)) continue;
    const setting = judgementOf(first, "writesBackWithin")?.figure.setting?.path;
    const isSlow = changes.some(({ field }) => field.path === "needs.writesBackWithin");
    const timeout = isSlow && setting?.startsWith("timeouts.") === true ? setting : undefined;
    remedies.set(guarantees > 0, { kind: "looser-needs", changes, design: first.topology, timeout });
  }
  return [...remedies.values()];
}

/**
 * Returns the relaxed needs that a design would meet; an empty list if its throughput or its storage is too small,
 * if it can lose all data, or if it breaks a promise.
 */
function loosened(judgement: NeedJudgement, candidate: Candidate): SystemChange[] {
  const { system } = candidate;
  if (judgement.finding !== undefined) return [];
  if (!("sites" in judgement)) return loosenedNeed(judgement, candidate);
  const changes = loosenedNeed(judgement, { ...candidate, system: { ...system, needs: siteLossNeedsOf(system) } });
  return changes.map(({ field, value }) => ({
    field: { ...field, path: field.path.replace(".", ".siteLoss.") },
    value,
  }));
}

function loosenedNeed(judgement: NeedJudgement, { topology, readsFrom, system }: Candidate): SystemChange[] {
  const { needs, replication } = system;
  if (judgement.need === "failures") {
    let value = judgement.wanted;
    while (harmOfFailures(topology, system, value) !== undefined) value--;
    return [{ field: fieldAt("needs.failures"), value }];
  }
  if (judgement.need === "consistency") {
    const age = needs.readAge || DEFAULT_SYSTEM.needs.readAge;
    const value = CONSISTENCIES.findIndex((wanted) =>
      promisesConsistency(topology, judgedReaderOf(topology, readsFrom), wanted, age),
    );
    const ofAge = age === needs.readAge ? [] : [{ field: fieldAt("needs.readAge"), value: age }];
    return [{ field: fieldAt("needs.consistency"), value }, ...ofAge];
  }
  if (judgement.need === "storage") return [];
  if (judgement.need === "lossAYear") {
    const field = fieldAt("needs.lossAYear");
    return [{ field, value: rounded(field, judgement.chance) }];
  }
  const { need, figure } = judgement;
  if (need === "rate" || figure.value === Infinity) return [];
  if (judgement.inOneZone === true) return [{ field: fieldAt("needs.lostTime"), value: replication.lag }];
  // The choice compares the RPO with the promised bound, so the smaller loss of the runs would not be enough.
  const bound = need === "lost" ? lossBoundOf(topology) : undefined;
  if (bound !== undefined && needs.lost === 0 && (figure.unit !== "ns" || figure.value <= bound))
    return [{ field: fieldAt("needs.lostTime"), value: bound }];
  const field = fieldAt(`needs.${need === "lost" && figure.unit === "ns" ? "lostTime" : need}`);
  const worst = Math.max(figure.value, ...figure.seeds.map(({ value }) => value));
  return [{ field, value: worst === 0 ? 1 : rounded(field, worst) }];
}

/**
 * Rounds up to two significant digits in the unit that a user would write. More digits would suggest false precision.
 */
function rounded({ kind, min, max }: Field, value: number): number {
  const unit = kind === "duration" ? ([60 * MINUTE, MINUTE].find((each) => value >= each) ?? 1) : 1;
  const step = Number(`1${(value / unit).toExponential().replace(/^[^e]*/, "")}`) / 10;
  const short = Number((Math.ceil(value / unit / step) * step).toPrecision(2)) * unit;
  return Math.min(max, Math.max(min, kind === "number" ? short : Math.round(short)));
}

/**
 * Proposes other machines or zones, if no design fits, or none that gets over every failure by itself. It takes new
 * runs of the named design to tell whether that helps: see {@link helps}.
 */
export function largerSystem(choice: Choice): Remedy | undefined {
  const { fitting, standings, system } = choice;
  const [chosen] = fitting;
  if (fitting.some(recoversAlone) || system.sites !== undefined) return undefined;
  const { count, copies, zones } = system.machines;
  const { failures } = system.needs;
  if (count === 1 || (failures > 1 && findMostCopies(choice) <= 2 * failures))
    return chosen === undefined ? moreCopies(choice) : undefined;
  const hindered = standings.find(
    ({ topology, flaws }) =>
      protocolOf(topology).failover === "majority" &&
      durabilityOf(topology, exposureOf(topology, system)) === "keeps-writes" &&
      flaws.every(
        (each) =>
          each.is !== "missed" ||
          OF_FAILURES.has(each.need) ||
          "inOneZone" in each ||
          ("kind" in each && each.kind === "one-zone"),
      ),
  );
  // A majority must remain when any machine or zone is lost.
  const needsSites = zones === 2 || (zones === 1 && count > 2);
  const odd = Math.max(3, copies - 1 + (copies % 2));
  const changes = changesOf(system, { count: Math.max(3, count), copies: odd, zones: needsSites ? 3 : zones });
  if (hindered !== undefined && changes.length > 0) {
    const ofSites = zones === 2 ? "third-site" : "three-sites";
    const kind = count < 3 ? (needsSites ? "third-both" : "third-machine") : needsSites ? ofSites : "odd-copies";
    return { kind, changes, design: hindered.topology };
  }
  return chosen === undefined ? (moreReplicas(choice) ?? moreShards(choice)) : undefined;
}

/** Proposes machines for further replicas, if a design lacks only throughput, and if writes are a small part of its work. */
function moreReplicas({ others, system }: Choice): Remedy | undefined {
  const [remedy] = others.flatMap((candidate): Remedy[] => {
    const { topology: design, readsFrom } = candidate;
    const rate = judgementOf(candidate, "rate");
    if (rate === undefined || readsFrom !== "replica" || missedBy(candidate).some((each) => each !== rate)) return [];
    const perReplica = rate.figure.value / replicasOf(design, candidate.system);
    const peak = HEADROOM * system.load.rate;
    // The primary must confirm each linearizable read, so it soon limits the throughput, as it does with many writes.
    const isLimitedByPrimary =
      readPromiseOf(design, "replica") === "linearizable" || 2 * peak * (1 - system.load.reads) > perReplica;
    const copies = listCopyCounts(Infinity).find(
      (each) => each > system.machines.count && (each - 1) * perReplica >= peak,
    );
    if (isSharded(design) || isLimitedByPrimary || copies === undefined) return [];
    return [{ kind: "more-replicas", changes: changesOf(system, { count: copies, copies }), design }];
  });
  return remedy;
}

/** Proposes more machines for a sharded cluster that lacks only throughput or storage. Both grow with its machines. */
function moreShards({ standings, system }: Choice): Remedy | undefined {
  const sharded = standings.find(({ topology }) => isSharded(topology));
  const missed = sharded?.flaws.filter(({ is }) => is === "missed") ?? [];
  const factors = missed.map((flaw) => {
    if ("bytes" in flaw) return flaw.bytes / flaw.limit;
    return "figure" in flaw && flaw.need === "rate" ? flaw.limit / flaw.figure.value : Infinity;
  });
  if (sharded === undefined || missed.length === 0) return undefined;
  const { count, copies, shards, zones } = sharded.system.machines;
  const more = Math.ceil((count * Math.max(...factors)) / zones) * zones;
  if (more > fieldAt("machines.count").max) return undefined;
  const changes = changesOf(system, { count: more, copies, shards: Math.max(more, shards) });
  return { kind: "more-machines", changes, design: sharded.topology };
}

/** Proposes so many copies that a majority of them remains after the failures that the system must survive. */
function moreCopies({ standings, others, tooLarge, system, unstated }: Choice): Remedy | undefined {
  const { count, zones } = system.machines;
  const copies = 2 * system.needs.failures + 1;
  // If the requests alone would keep these machines busy, it takes shards, in which each copy handles every write again.
  const busy = Math.ceil(countBusyMachines(system));
  const isBusy = busy > Math.max(count, copies);
  const machines = isBusy ? busy * copies : Math.max(count, copies);
  if (machines > fieldAt("machines.count").max) return undefined;
  const shards = Math.max(machines, system.machines.shards);
  const changes = changesOf(system, { count: machines, copies, shards, zones: zones === 2 ? 3 : zones });
  // More copies make no design faster or cheaper.
  const hopeless = others.filter((each) => missedBy(each).some(({ need }) => OF_SPEED_AND_COST.has(need)));
  const designs = [...standings.map(({ topology }) => topology), ...tooLarge].filter(
    (topology) => !hopeless.some((each) => each.topology === topology),
  );
  const changed = withChanges(system, changes);
  const found = chooseDesign(designs, noMeasurements(changed, "quick"), { unstated }).standings.find(
    (each) => !isRuledOut(each) && ["automatic", "shards"].includes(effortStepOf(each.topology, changed)),
  );
  return found && { kind: isBusy ? "more-machines" : "more-copies", changes, design: found.topology };
}

function changesOf(system: System, machines: Partial<System["machines"]>): SystemChange[] {
  return Object.entries(machines)
    .map(([name, value]) => ({ field: fieldAt(`machines.${name}`), value }))
    .filter(({ field, value }) => value !== valueOfField(system, field));
}

/**
 * Proposes a larger system without running it, if every design is ruled out and nothing known speaks against the
 * change.
 *
 * @param known a system on which a design is known to fit. Only a smaller one is worth proposing then.
 */
export function untestedRemedies(choice: Choice, known?: System): Remedy[] {
  const { standings, system, unstated } = choice;
  const remedy = standings.every(isRuledOut) ? largerSystem(choice) : undefined;
  if (remedy === undefined) return [];
  const changed = withChanges(system, remedy.changes);
  if (known !== undefined && changed.machines.count >= known.machines.count) return [];
  const candidate = standings.find(({ topology }) => topology === remedy.design)?.candidate;
  const rto = candidate && judgementOf(candidate, "writesBackWithin");
  // More machines end the wait for a repair, but they make no failover faster.
  const failover =
    rto !== undefined && rto.figure.assumes === undefined ? rto.figure : failoverTimeoutOf(remedy.design, changed);
  const isSlow = !unstated.includes("writesBackWithin") && (failover?.value ?? 0) >= system.needs.writesBackWithin;
  const isHindered = obstaclesOf(remedy.design, changed, unstated).some(({ is }) => is === "missed");
  return isSlow || isHindered ? [] : [{ ...remedy, isUntested: true }];
}

/** Whether the runs on the changed system confirm a remedy. The second argument is the choice for that system. */
export function helps({ kind }: Remedy, { fitting: [first] }: Choice): boolean {
  return first !== undefined && (kind === "more-machines" || kind === "more-replicas" || recoversAlone(first));
}

function recoversAlone(candidate: Candidate): boolean {
  const rto = judgementOf(candidate, "writesBackWithin");
  return rto === undefined || (candidate.guarantees.failover === "automatic" && rto.figure.assumes === undefined);
}
