import type { StruckMessage } from "../../runs/faults/effect.ts";
import type { FaultReport, StrikeReport } from "../../runs/faults/fault-report.ts";
import { definitionOf } from "../../runs/faults/fault-table.ts";
import { cutsLink, partitionRules } from "../../runs/faults/network-faults.ts";
import { propertiesOf } from "../../runs/judge/finding-table.ts";
import type { RunReport } from "../../runs/run.ts";
import type { Finding } from "../../runs/scenario.ts";
import type { FaultKind } from "../../topologies/fault-model.ts";
import { clueAt, eventAt, storyMessage, Weight, type Clue } from "./clues.ts";
import { is, recordsIn, type StoryRecord } from "../facts/events.ts";
import { isDown } from "../facts/outages.ts";
import { describeStruckCall, isStruckCall } from "./struck-call.ts";
import type { ToldRun } from "./told-run.ts";
import { harmShownBy, withEvidence } from "./topic.ts";

type Struck = FaultReport & { readonly strike: StrikeReport };

/**
 * How many faults a story shows, so that steps remain for their effects. After an incomplete search ("untried"), some
 * of the faults may not matter, so fewer are shown.
 */
const MAX_SHOWN = { tried: 5, untried: 3 };

/** Real servers may rightly assume that these do not occur, so their stories say how to exclude them. */
const EXCLUDABLE: readonly FaultKind[] = ["short-transfer", "clock-skew", "clock-drift", "clock-step"];

/**
 * Removes all faults, and then each one once, and keeps those without which the finding does not come again.
 *
 * @param isExplained whether the clues show the whole cause, so that faults which may not matter would only distract
 */
export async function neededFaults(run: ToldRun, finding: Finding, clues: readonly Clue[], isExplained = false) {
  const end = Math.max(finding.time, ...clues.map(({ record }) => record.time));
  const struck = run.faults.filter((fault): fault is Struck => (fault.strike?.from ?? Infinity) <= end);
  const calm = struck.length === 0 ? "same" : await run.recursWith([], finding);
  // If similar findings occur without faults, a fault that ended before the story's first step is no suspect: it has
  // only changed which operation fails.
  const times = clues.filter(({ weight }) => weight >= Weight.IMPORTANT).map(({ record }) => record.time);
  const suspects = struck.filter(({ strike }) => calm !== "alike" || strike.to >= Math.min(...times));
  const nearestFirst = suspects.toReversed().sort((a, b) => distance(a, clues, end) - distance(b, clues, end));
  let [kept, complete] = [calm === "same" ? [] : struck, calm !== undefined];
  for (const fault of nearestFirst.toReversed()) {
    if (kept.length <= 1) break;
    const others = kept.filter((each) => each !== fault);
    const recurs = await run.recursWith(others, finding);
    if (recurs === "same") kept = others;
    complete &&= recurs !== undefined;
  }
  const needed = nearestFirst.filter((each) => kept.includes(each));
  const max = MAX_SHOWN[complete ? "tried" : "untried"];
  // Of many faults, those of single messages mostly shift the timing. A step's causes name the late ones that matter.
  // Those of clocks, and of a single node's network, last long, and so would be nearer to a crash than its cause.
  const isBackground = (kind: FaultKind): boolean =>
    kind.startsWith("clock-") || (run.machines.nodes.length === 1 && definitionOf(kind).strikes === "network");
  const isMinor = ({ strike, planned }: Struck): boolean =>
    strike.messages !== undefined || (finding.kind === "node-crashed" && isBackground(planned.fault.kind));
  const major = needed.filter((fault) => needed.length <= max || !isMinor(fault));
  const told = clues.filter(({ weight }) => weight >= Weight.ESSENTIAL).map(({ record }) => record);
  const likely = major.length > 0 ? major : needed;
  const shown = likely.filter((fault) => complete || !isExplained || isShutdownAround(fault, told)).slice(0, max);
  const excludable = EXCLUDABLE.filter((kind) => shown.some(({ planned }) => planned.fault.kind === kind));
  const faults = {
    needed: needed.length,
    shown: shown.length,
    complete,
    alikeWithout: calm === "alike",
    ...(calm === "same" && struck.length > 0 && { needless: true as const }),
    ...(run.isCompiled && excludable.length > 0 && { excludable }),
  };
  // Hide a message that was lost to a partition which the story omits, or a reader would blame another fault.
  const isOfOmittedFault = ({ record }: Clue): boolean =>
    isLostTo(run, record, struck) && !isLostTo(run, record, shown);
  const strikes = needed.map(({ strike }) => strike);
  return {
    faults,
    strikes,
    clues: shown.flatMap((fault) => faultClue(run, fault, hostsToName(fault, shown), told)),
    isOfOmittedFault,
  };
}

/** Whether a node took one of the steps while it shut down. Only the fault says why the node ran that code. */
function isShutdownAround({ planned, strike: { hosts, from, to } }: Struck, steps: readonly StoryRecord[]): boolean {
  if (definitionOf(planned.fault.kind).shutsDown !== true) return false;
  return steps.some(({ host, time }) => hosts.includes(host) && from <= time && time <= to);
}

/** Whether a record is the loss of a message on a link that one of the faults had cut. */
function isLostTo({ machines }: ToldRun, record: StoryRecord, faults: readonly Struck[]): boolean {
  if (!is(record, "message-dropped") || record.data.cause !== "rule") return false;
  const { time, data } = record;
  const hosts = { servers: [...machines.nodes, ...machines.disks], clients: machines.clients };
  return faults.some(
    ({ planned: { fault }, strike }) =>
      fault.kind === "partition" &&
      strike.from <= time &&
      time <= strike.to &&
      cutsLink(partitionRules(fault.shape, strike.hosts, hosts), data.from, data.to),
  );
}

/** Returns the time from a fault to the nearest step. Steps on other machines count as further away than any on its own. */
function distance({ strike: { hosts, from, to }, fate }: Struck, clues: readonly Clue[], end: number): number {
  const gaps = clues.map(({ record: { host, time, data } }) => {
    const isHit = fate === "fired" && time >= from && hosts.some((each) => each === host || each === data.node);
    return Math.max(0, from - time, time - to) + (isHit ? 0 : end);
  });
  return Math.min(2 * end, ...gaps);
}

/** A machine that two crashes strike at once goes down only once, so only the step of the narrower crash names it. */
function hostsToName({ planned: { fault }, strike }: Struck, shown: readonly Struck[]): readonly string[] {
  if (definitionOf(fault.kind).crash !== true) return strike.hosts;
  const named = shown
    .filter((other) => other.planned.fault.kind === fault.kind && other.strike.from === strike.from)
    .flatMap(({ strike: { hosts } }) => (hosts.length < strike.hosts.length ? hosts : []));
  const rest = strike.hosts.filter((host) => !named.includes(host));
  return rest.length > 0 ? rest : strike.hosts;
}

/** @param told the records that have steps of their own */
function faultClue(run: ToldRun, struck: Struck, hosts: readonly string[], told: readonly StoryRecord[]): Clue[] {
  const { fault } = struck.planned;
  const { from, to, messages } = struck.strike;
  if (messages !== undefined) return messageClue(run, struck, messages);
  const own = recordsIn(run, from, to).filter(({ host }) => hosts.includes(host));
  // Show a crash by the record in which the machine goes down. It says more, and may be later than the fault's start.
  // That of an upgrade or a graceful stop would hide when and why the shutdown began.
  const { crash, shutsDown } = definitionOf(fault.kind);
  const downs = crash === true && shutsDown !== true ? own.filter(isDown) : [];
  const first = downs.filter(({ time }) => time === downs[0]?.time);
  const down = hosts.every((host) => first.some((each) => each.host === host)) ? first.at(-1) : undefined;
  const record = down ?? own.find((each) => is(each, "fault-began") && each.data.fault === fault.kind);
  if (record === undefined) return [];
  const params = { place: run.faults.indexOf(struck), lasted: to - record.time };
  const detail =
    "shape" in fault ? fault.shape : "action" in fault ? fault.action : "message" in fault && fault.message;
  let event = eventAt(record, hosts);
  // Leave out the shape "between" if the partition names only one host, which has no link to itself.
  if (detail && (detail !== "between" || hosts.length > 1))
    event = storyMessage("fault-with", { place: params.place, detail }, { event });
  // State the duration only if the effect ends with the fault. Another fault may keep a machine down for longer or
  // bring it back sooner, and a step of a clock is never undone.
  const startOf = (host: string) =>
    own.find((each) => each.host === host && each.index > record.index && is(each, "host-started"));
  const endsThen = down ? hosts.every((host) => startOf(host)?.time === to) : fault.kind !== "clock-step";
  if (params.lasted > 0 && to < Infinity && endsThen)
    event = storyMessage(down ? "fault-down" : "fault-lasts", params, { event });
  const call = own.find((each) => each.index > record.index && isStruckCall(each, fault.kind));
  if (call !== undefined && !told.includes(call)) {
    const parts = { event, struck: describeStruckCall(run, call) };
    event = storyMessage("fault-struck", { place: params.place, struckRecord: call.index }, parts);
  }
  const exit = shutsDown === true ? own.find((each) => is(each, "program-exited", "stop-overdue")) : undefined;
  return [{ record, weight: Weight.ESSENTIAL, message: event }, ...clueAt(exit, Weight.IMPORTANT)];
}

/** Shows the first message that a fault has lost, delayed or repeated, and counts the others. */
function messageClue(run: ToldRun, struck: Struck, [first, ...others]: readonly StruckMessage[]): Clue[] {
  const record = recordsIn(run, struck.strike.from, Infinity).find(
    (each) => is(each, "message-delayed", "message-repeated", "message-dropped") && each.data.number === first?.packet,
  );
  if (record === undefined) return [];
  const event = eventAt(record);
  const params = { place: run.faults.indexOf(struck), count: others.length };
  const message = others.length === 0 ? event : storyMessage("more-messages", params, { event });
  return [{ record, weight: Weight.ESSENTIAL, message }];
}

/** Whether another run has the same finding: on the same node, and at the same operation if it has one. */
export function recurrenceIn(other: RunReport, report: RunReport, finding: Finding): "same" | "alike" | "no" {
  // A fault is aimed at a role. If it strikes another node now, it may stand in for the one that was removed.
  const hosts = new Map(report.faults.map(({ planned, strike }) => [planned, strike?.hosts.join()]));
  if (other.faults.some(({ planned, strike }) => strike && strike.hosts.join() !== hosts.get(planned))) return "no";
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
