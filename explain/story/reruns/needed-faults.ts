import type { TargetMessage } from "../../../runs/faults/effect.ts";
import type { FaultReport, InjectionReport } from "../../../runs/faults/fault-report.ts";
import { definitionOf } from "../../../runs/faults/fault-table.ts";
import { cutsLink, partitionRules } from "../../../runs/faults/network-faults.ts";
import { programOfFault } from "../../../runs/faults/program-faults.ts";
import { propertiesOf } from "../../../runs/judge/finding-table.ts";
import type { RunReport } from "../../../runs/run.ts";
import type { Finding } from "../../../runs/scenario.ts";
import type { FaultKind } from "../../../topologies/definition/fault-model.ts";
import { clueAt, eventAt, Weight, type Clue } from "../clues.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isDown } from "../../facts/outages.ts";
import { scopeOf } from "../on-the-way/occurrence.ts";
import { describeDisturbedReply } from "../statements/failed-statement.ts";
import type { Interleaving } from "../statements/interleave.ts";
import type { Story } from "../story.ts";
import type { ToldRun } from "../told-run.ts";
import { harmShownBy, withEvidence } from "../topic.ts";
import type { Machines } from "../../facts/machines.ts";
import type { Fact } from "../fact.ts";
import { FILE_LOSSES } from "../../../sim/fs/disk-events.ts";

export type Injected = FaultReport & { readonly injection: InjectionReport };

type RecursWith = (faults: readonly Injected[]) => ReturnType<ToldRun["recursWith"]>;

/** The faults of a run, by what they mean for its story. */
export interface StoryFaults {
  readonly summary: NonNullable<Story["faults"]>;
  /** Those that hit before the finding. */
  readonly injected: readonly Injected[];
  /** Those of them that no further run has ruled out. */
  readonly needed: readonly Injected[];
  readonly shown: readonly Injected[];
  /** The steps of the most telling faults, which go before the steps of their effects. */
  readonly clues: readonly Clue[];
  /** The steps of all shown faults. */
  readonly allClues: readonly Clue[];
  /** Whether a message was lost to a partition that the story omits. A reader would blame another fault for it. */
  readonly isOfOmittedFault: (clue: Pick<Clue, "record">) => boolean;
}

/**
 * How many faults go before the other steps. After an incomplete search ("untried"), some of the faults may not matter,
 * so fewer do.
 */
const MAX_LEADING = { tried: 5, untried: 3 };

/** A short run with more faults than this has probably not been shrunk. */
const MAX_SHRUNK = 8;

/** Real servers may rightly assume that these do not occur, so a story that needs one says how to exclude it. */
const EXCLUDABLE: readonly FaultKind[] = ["short-transfer", "clock-skew", "clock-drift", "clock-step"];

const UNTIMED: readonly FaultKind[] = ["clock-step", "kill-process"];

/**
 * Finds the injected faults that a finding needs, by rerunning the plan without any fault and then without each fault in turn.
 * Example: a run has a partition and a crash. If the write is still lost without the partition, the story shows only the crash.
 *
 * @param isExplained whether the clues show the whole cause, so that faults which may not matter would only distract
 */
export async function neededFaults(
  run: ToldRun,
  finding: Finding,
  clues: readonly Clue[],
  isExplained = false,
): Promise<StoryFaults> {
  const end = Math.max(finding.time, ...clues.map(({ record }) => record.time));
  const injected = run.faults.filter((fault): fault is Injected => (fault.injection?.from ?? Infinity) <= end);
  const recursWith = rememberRuns(run, finding);
  const faultFree = injected.length === 0 ? "same" : await recursWith([]);
  // If similar findings occur without faults, a fault that ended before the story's first step is no suspect: it has
  // only changed which operation fails.
  const times = clues.filter(({ weight }) => weight >= Weight.IMPORTANT).map(({ record }) => record.time);
  const suspects = injected.filter(({ injection }) => faultFree !== "alike" || injection.to >= Math.min(...times));
  const nearestFirst = suspects.toReversed().sort((a, b) => distance(a, clues, end) - distance(b, clues, end));
  // If an experiment has shown that the only fault matters, the run without it is not needed.
  let [kept, complete] = [
    faultFree === "same" ? [] : injected,
    faultFree !== undefined || (isExplained && injected.length === 1),
  ];
  // Without the power loss whose damage the clues show, another one may do the same, but it has not done so in this run.
  const blamed = nearestFirst.filter((fault) => clues.some(({ record }) => isDamageOf(fault, record)));
  for (const fault of nearestFirst.toReversed().filter((each) => !blamed.includes(each))) {
    if (kept.length <= 1) break;
    const others = kept.filter((each) => each !== fault);
    const recurs = await recursWith(others);
    if (recurs === "same") kept = others;
    complete &&= recurs !== undefined;
  }
  const needed = nearestFirst.filter((each) => kept.includes(each));
  // Of many faults, these mostly shift the timing, and they last so long that they would be nearer than the cause.
  const isMinor = ({ injection, planned: { fault } }: Injected): boolean =>
    injection.messages !== undefined ||
    fault.kind.startsWith("clock-") ||
    (run.machines.nodes.length === 1 && definitionOf(fault.kind).injections === "network");
  const showsAll = complete || (scopeOf(run) === "all" && needed.length <= MAX_SHRUNK);
  const major = needed.filter((fault) => !isMinor(fault));
  const likely = showsAll || major.length === 0 ? [...major, ...needed.filter(isMinor)] : major;
  // Any crash since the story's first step may have lost the data, and the first one of its kind is the most likely,
  // unless the clues show the damage of another.
  const crashes = needed
    .filter(
      ({ planned, injection }) => definitionOf(planned.fault.kind).crash === true && injection.to >= Math.min(...times),
    )
    .sort((a, b) => a.injection.from - b.injection.from);
  const proven = needed.filter((fault) => blamed.includes(fault));
  const firsts = crashes.flatMap(
    ({ planned }) => [...proven, ...crashes].find((each) => each.planned.fault.kind === planned.fault.kind) ?? [],
  );
  const nearest = showsAll || !isExplained ? likely.slice(0, MAX_LEADING[complete ? "tried" : "untried"]) : [];
  const leading = [...new Set([...proven, ...nearest, ...firsts])];
  const shown = [...new Set([...leading, ...(showsAll ? likely : crashes)])];
  const excludable = run.isCompiled ? await findExcludable(kept, recursWith) : [];
  const hazard = injected.filter((fault) => fault === run.hazardFault && !shown.includes(fault));
  const isHazardNeedless = faultFree !== "same" && hazard.some((fault) => !kept.includes(fault));
  const summary = {
    needed: needed.length,
    shown: shown.length,
    complete,
    alikeWithout: faultFree === "alike",
    ...(faultFree === "same" && injected.length > 0 && { needless: true as const }),
    ...(isHazardNeedless && { needlessHazard: true as const }),
    ...(excludable.length > 0 && { excludable }),
  };
  const cluesOf = (fault: Injected): Clue[] =>
    faultClue(run, fault, hostsToName(fault, shown), leading.includes(fault) ? Weight.ESSENTIAL : Weight.IMPORTANT);
  const ofHazard = hazard.flatMap((fault) => faultClue(run, fault, fault.injection.hosts, Weight.ESSENTIAL));
  return {
    summary,
    injected,
    needed,
    shown,
    clues: [...ofHazard, ...leading.flatMap(cluesOf)],
    allClues: [...ofHazard, ...shown.flatMap(cluesOf)],
    isOfOmittedFault: ({ record }) => isLostTo(run, record, injected) && !isLostTo(run, record, shown),
  };
}

/** Whether a record tells what a file has lost in this crash. */
function isDamageOf({ planned, injection: { hosts, from, to } }: Injected, record: StoryRecord): boolean {
  const isDuring = hosts.includes(record.host) && from <= record.time && record.time <= to;
  return definitionOf(planned.fault.kind).crash === true && is(record, ...FILE_LOSSES) && isDuring;
}

/** Returns a function that runs the plan with some of its faults, but never twice with the same ones. */
function rememberRuns(run: ToldRun, finding: Finding): RecursWith {
  const known = new Map<string, ReturnType<RecursWith>>();
  return (faults) => {
    const key = faults.map((fault) => run.faults.indexOf(fault)).join();
    const result = known.get(key) ?? run.recursWith(faults, finding);
    known.set(key, result);
    return result;
  };
}

/** Returns the kinds of {@link EXCLUDABLE} without which a further run has no such finding. */
async function findExcludable(faults: readonly Injected[], recursWith: RecursWith): Promise<FaultKind[]> {
  const excludable: FaultKind[] = [];
  for (const kind of EXCLUDABLE) {
    const others = faults.filter(({ planned }) => planned.fault.kind !== kind);
    if (others.length < faults.length && (await recursWith(others)) === "no") excludable.push(kind);
  }
  return excludable;
}

/**
 * Where no further runs could tell which faults matter, shows only those faults of single messages that hit while
 * some statements ran. The others were chosen for being near the finding, which may be the last read of the run.
 */
export function focusFaults(run: ToldRun, faults: StoryFaults, { rows }: Interleaving): StoryFaults {
  const { summary, needed } = faults;
  if (summary.complete) return faults;
  const [start, end] = [rows[0]?.time ?? 0, rows.at(-1)?.time ?? Infinity];
  const ofMessages = needed.flatMap((fault) =>
    messageClue(run, fault, fault.injection.messages ?? [], Weight.ESSENTIAL).map((clue) => ({ fault, clue })),
  );
  const during = ofMessages.filter(({ fault, clue }) => clue.record.time <= end && fault.injection.to >= start);
  const shown = [
    ...during.map(({ fault }) => fault),
    ...faults.shown.filter(({ injection }) => injection.messages === undefined),
  ];
  const replaceMessages = (clues: readonly Clue[]): Clue[] => [
    ...during.map(({ clue }) => clue),
    ...clues.filter(({ record }) => !ofMessages.some(({ clue }) => clue.record === record)),
  ];
  return {
    ...faults,
    summary: { ...summary, shown: shown.length },
    shown,
    clues: replaceMessages(faults.clues),
    allClues: replaceMessages(faults.allClues),
  };
}

/** Shows these of the needed faults instead. It advises excluding a kind only if further runs have shown it to matter. */
export function showOnly(run: ToldRun, faults: StoryFaults, shown: readonly Injected[]): StoryFaults {
  const { excludable, ...summary } = faults.summary;
  const clues = shown
    .toSorted((a, b) => Number(isBackground(a)) - Number(isBackground(b)))
    .flatMap((fault) =>
      faultClue(run, fault, hostsToName(fault, shown), isBackground(fault) ? Weight.IMPORTANT : Weight.ESSENTIAL),
    );
  const advice = summary.complete && excludable && { excludable };
  return { ...faults, summary: { ...summary, shown: shown.length, ...advice }, shown, clues, allClues: clues };
}

/** Such faults mostly shift the timing. */
function isBackground({ planned: { fault } }: Injected): boolean {
  return fault.kind === "slow-link" || fault.kind === "unreliable-messages";
}

/** Whether a record is the loss of a message on a link that one of the faults had cut. */
function isLostTo({ machines }: ToldRun, record: StoryRecord, faults: readonly Injected[]): boolean {
  if (!is(record, "message-dropped") || record.data.cause !== "rule") return false;
  const { time, data } = record;
  const hosts = { servers: [...machines.nodes, ...machines.disks], clients: machines.clients };
  return faults.some(
    ({ planned: { fault }, injection }) =>
      fault.kind === "partition" &&
      injection.from <= time &&
      time <= injection.to &&
      cutsLink(partitionRules(fault.shape, injection.hosts, hosts), data.from, data.to),
  );
}

/** Returns the time from a fault to the nearest step. Steps on other machines count as further away than any on its own. */
function distance({ injection: { hosts, from, to }, fate }: Injected, clues: readonly Clue[], end: number): number {
  const gaps = clues.map(({ record: { host, time, data } }) => {
    const isHit = fate === "fired" && time >= from && hosts.some((each) => each === host || each === data.node);
    return Math.max(0, from - time, time - to) + (isHit ? 0 : end);
  });
  return Math.min(2 * end, ...gaps);
}

/** A machine that two crashes hit at once goes down only once, so only the step of the narrower crash names it. */
function hostsToName({ planned: { fault }, injection }: Injected, shown: readonly Injected[]): readonly string[] {
  if (definitionOf(fault.kind).crash !== true) return injection.hosts;
  const named = shown
    .filter((other) => other.planned.fault.kind === fault.kind && other.injection.from === injection.from)
    .flatMap(({ injection: { hosts } }) => (hosts.length < injection.hosts.length ? hosts : []));
  const rest = injection.hosts.filter((host) => !named.includes(host));
  return rest.length > 0 ? rest : injection.hosts;
}

function faultClue(run: ToldRun, injected: Injected, hosts: readonly string[], weight: number): Clue[] {
  const { fault } = injected.planned;
  const { from, to, messages } = injected.injection;
  if (messages !== undefined) return messageClue(run, injected, messages, weight);
  const own = recordsIn(run, from, to).filter(({ host }) => hosts.includes(host));
  // Show a crash by the record in which the machine goes down. It says more, and may be later than the fault's start.
  // That of an upgrade or a graceful stop would hide when and why the shutdown began.
  const { crash, shutsDown } = definitionOf(fault.kind);
  const start = crash === true && shutsDown !== true ? own.find(isDown) : undefined;
  const first = own.filter((each) => each.time === start?.time && (isDown(each) || is(each, "disk-restored")));
  const down = hosts.every((host) => first.some((each) => each.host === host)) ? first.at(-1) : undefined;
  const record = down ?? findBeginningOf(run, injected, hosts);
  if (record === undefined) return [];
  const named =
    "shape" in fault ? fault.shape : "action" in fault ? fault.action : "message" in fault ? fault.message : undefined;
  // Leave out the shape "between" if the partition names only one host, which has no link to itself.
  const detail = named === "between" && hosts.length === 1 ? undefined : named;
  // State the duration only if the effect ends with the fault. Another fault may keep a machine down for longer or
  // bring it back sooner, a supervisor may start a killed program again, and a step of a clock is never undone.
  const startOf = (host: string) =>
    own.find((each) => each.host === host && each.index > record.index && is(each, "host-started"));
  const endsThen = down ? hosts.every((host) => startOf(host)?.time === to) : !UNTIMED.includes(fault.kind);
  const lasted = record.time < to && to < Infinity && endsThen ? to - record.time : undefined;
  const event = eventAt(record, hosts);
  const fact: Fact = {
    kind: "fault",
    event,
    detail,
    ...findSides(run.machines, injected),
    lasted,
    isDown: down !== undefined,
  };
  const exit = shutsDown === true ? own.find((each) => is(each, "program-exited", "stop-overdue")) : undefined;
  const isOfProgram = programOfFault(fault) !== undefined;
  const end = isOfProgram ? own.find((each) => is(each, "program-ended", "program-not-restarted")) : undefined;
  return [{ record, weight, fact }, ...clueAt(exit ?? end, Weight.IMPORTANT)];
}

function findBeginningOf(run: ToldRun, { planned: { fault }, injection }: Injected, hosts = injection.hosts) {
  return recordsIn(run, injection.from, injection.to).find(
    (each) =>
      is(each, "fault-began") &&
      hosts.includes(each.host) &&
      each.data.fault === fault.kind &&
      each.data.program === programOfFault(fault),
  );
}

/**
 * Returns the fact that the nearest shown fault of a single program has spared the rest of its node. The
 * steps of the other programs would otherwise look like those of a node that is down or paused.
 */
export function describeTargetProgram({ shown }: StoryFaults): Fact[] {
  const injected = shown.flatMap(({ planned: { fault }, injection: { hosts } }): Fact[] => {
    const program = programOfFault(fault);
    return program === undefined
      ? []
      : [{ kind: "program-injected", hosts, program, isKilled: fault.kind === "kill-process" }];
  });
  return injected.slice(0, 1);
}

/** Shows the first message that a fault has lost, delayed or repeated, and counts the others. */
function messageClue(
  run: ToldRun,
  injected: Injected,
  [first, ...others]: readonly TargetMessage[],
  weight: number,
): Clue[] {
  const record = recordsIn(run, injected.injection.from, Infinity).find(
    (each) => is(each, "message-delayed", "message-repeated", "message-dropped") && each.data.number === first?.packet,
  );
  if (first === undefined || record === undefined) return [];
  const event = describeDisturbedReply(run, record) ?? eventAt(record);
  return clueAt(record, weight, { kind: "fault", event, others: others.length });
}

/** Whether another run has the same finding: on the same node, and at the same operation if it has one. */
export function recurrenceIn(other: RunReport, report: RunReport, finding: Finding): "same" | "alike" | "no" {
  // A fault is aimed at a role. If it hits another node now, it may stand in for the one that was removed.
  const hosts = new Map(report.faults.map(({ planned, injection }) => [planned, injection?.hosts.join()]));
  if (other.faults.some(({ planned, injection }) => injection && injection.hosts.join() !== hosts.get(planned)))
    return "no";
  const wanted = identityOf(report, finding);
  const alike = findingsAlike(other, finding);
  if (alike.some((each) => identityOf(other, withEvidence(each, harmShownBy(other, each))) === wanted)) return "same";
  return alike.length > 0 ? "alike" : "no";
}

/** Returns the findings of another run that are of the same kind as this one, and come from the same check. */
export function findingsAlike(other: RunReport, finding: Finding): Finding[] {
  return [...other.findings, ...other.data.harms.map(({ evidence }) => evidence.finding)].filter(
    (each) => each.kind === finding.kind && nameCheck(each) === nameCheck(finding),
  );
}

/** Returns the invariant, assertion or anomaly of a finding. The error of a crash is text, on which no story may depend. */
function nameCheck({ kind, message }: Finding): unknown {
  const { distinguishedBy } = propertiesOf(kind);
  return distinguishedBy === undefined || distinguishedBy === "error" ? undefined : message.params[distinguishedBy];
}

function identityOf({ operations }: RunReport, { host, operation = -1 }: Finding): string {
  const { process, op, key, by, node } = operations[operation] ?? {};
  // The verifier repeats its reads until they succeed, so their number says nothing.
  const turn = by === "client" && operations.slice(0, operation).filter((each) => each.process === process).length;
  return op === undefined ? host : [process, op, key, turn, node].join();
}

/** Returns undefined for other faults and shapes. The machine that bridges two sides is on neither of them. */
export function findSides(
  { nodes, disks, clients }: Machines,
  { planned: { fault }, injection }: FaultReport,
): { readonly side: string[]; readonly otherSide: string[] } | undefined {
  if (fault.kind !== "partition" || injection === undefined) return undefined;
  if (fault.shape !== "halves" && fault.shape !== "bridge") return undefined;
  const servers = [...nodes, ...disks];
  const rules = partitionRules(fault.shape, injection.hosts, { servers, clients });
  const hosts = [...new Set([...injection.hosts, ...servers])];
  const listUnreachable = (from: string): string[] => hosts.filter((to) => cutsLink(rules, from, to));
  const otherSide = hosts.map(listUnreachable).find(({ length }) => length > 0) ?? [];
  const [opposite] = otherSide;
  if (opposite === undefined) return undefined;
  return { side: listUnreachable(opposite), otherSide };
}
