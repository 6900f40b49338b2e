import type { Finding } from "../../../runs/scenario.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isTakeover } from "../../facts/leaders.ts";
import { clueAt, Weight, type Clue, type CausalChain } from "../clues.ts";
import type { Fact } from "../fact.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { hostOf } from "../../../topologies/raft/group/members.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { withoutServices } from "../../facts/traffic.ts";
import { stateAt, stateClues } from "../steps/state-steps.ts";
import { eventClues, setbackClues } from "../steps/state-events.ts";

/** The most takeovers that a story shows between two entries. */
const MAX_TAKEOVERS = 3;

/**
 * Explains a broken built-in invariant by the two observations that contradict each other, and the events that led to each.
 * Example: node-1 and node-2 both lead epoch 3. Returns undefined for any other finding, and if the trace lacks an observation.
 */
export function followContradiction(run: ToldRun, finding: Finding): CausalChain | undefined {
  const { id, params } = finding.message;
  const isOfLeaders = id === "invariant-two-primaries";
  if (!isOfLeaders && id !== "invariant-two-entries" && id !== "invariant-entry-changed") return undefined;
  const [epoch, index] = [Number(params["epoch"]), Number(params["index"])];
  const shows = (record: StoryRecord): boolean =>
    isOfLeaders
      ? is(record, "epoch-began") && record.data.epoch === epoch
      : is(record, "state-reported", "log-appended", "log-opened");
  const observe = (host: string, time: number, entry: string): Clue | undefined => {
    const record = recordsIn(run, time, time).findLast((each) => each.host === host && shows(each));
    const fact: Fact = isOfLeaders
      ? { kind: "observed-leader", host, epoch }
      : { kind: "observed-entry", host, index, entry };
    return record && { record, weight: Weight.ESSENTIAL, fact, act: record };
  };
  const first = observe(String(params["other"]), Number(params["otherTime"] ?? -1), String(params["otherEntry"]));
  const second = observe(String(params["host"]), finding.time, String(params["entry"]));
  if (first === undefined || second === undefined) return undefined;
  const between = isOfLeaders ? [] : entryClues(run, index, first.record, second.record);
  return { clues: [{ ...second, wrong: true }, first, ...between], why: undefined };
}

/** Shows when the two nodes appended their entries, where a log lost that index, and who took over meanwhile. */
function entryClues(run: ToldRun, index: number, first: StoryRecord, second: StoryRecord): Clue[] {
  const past = run.trace.records.slice(0, second.index + 1);
  const appendsIndex = (record: StoryRecord): boolean =>
    is(record, "log-appended") && index >= record.data.first && index < record.data.first + record.data.entries;
  const removesIndex = (record: StoryRecord): boolean =>
    is(record, "log-shortened") && index > record.data.length && index <= record.data.length + record.data.dropped;
  const appends = [first, second].flatMap(
    (seen) => past.findLast((each) => each.host === seen.host && each.index <= seen.index && appendsIndex(each)) ?? [],
  );
  const since = past.slice(Math.min(first.index, ...appends.map((record) => record.index)));
  const removal = since.findLast(removesIndex);
  const takeovers = since.filter(isTakeover).slice(-MAX_TAKEOVERS).reverse();
  return [...takeovers, ...appends, removal]
    .filter((record) => record !== first && record !== second)
    .flatMap((record) => clueAt(record, Weight.IMPORTANT));
}

/**
 * Follows a finding about the state of nodes, such as a broken invariant. The values that it reports lead to the fields that
 * were compared, those to the steps that changed them, and those to the message or the restart behind each.
 */
export async function followState(run: ToldRun, finding: Finding): Promise<CausalChain> {
  const { params } = finding.message;
  const named = [finding.host, ...Object.values(params)].map((value) => hostOf(String(value)));
  const group = typeof params["group"] === "number" ? params["group"] : undefined;
  const { time } = finding;
  // The step that broke the rule may have traced nothing, so the states are followed up to the next record.
  const past = recordsIn(run, 0, time);
  const next = run.trace.records[past.length]?.event ?? Infinity;
  const fields = (await run.fieldsUntil(next - 1)).filter((change) => change.time <= time);
  const known = named.filter((name) => run.machines.nodes.includes(name));
  // If the finding names nothing, it is about the node that changed last.
  const changed = group === undefined ? fields.slice(-1).map(({ host }) => host) : [];
  const hosts = known.length > 0 ? [...new Set(known)] : changed;
  const record = past.at(-1)?.time === time ? lastRecord(run, time, hosts) : past.at(-1);
  if (record === undefined) return { clues: [], why: undefined };
  const at =
    fields.findLast((change) => change.time === time && hosts.includes(change.host)) ??
    (record.time === time ? record : { host: hosts[0] ?? record.host, event: -1, time });
  const subject = { params, hosts, group, at };
  const events = eventClues(run, subject);
  // Skip an earlier change of state whose step also traced an event: "becomes leader of term 2" is easier to read.
  const changes = stateClues(run, subject, fields).filter(
    ({ weight, fact, act }) =>
      weight === Weight.ESSENTIAL ||
      (fact?.kind === "fields-changed" && fact.isRestart) ||
      !events.some((clue) => clue.record.event === act?.event),
  );
  const event = { kind: "reported", message: finding.message } as const;
  const states = withoutServices(run.machines.nodes).map((host) => stateAt(run, fields, host, time, /^fields\./));
  // Faultline's own invariants report the values that they have compared, which a user's need not do.
  const isUsers = finding.kind === "invariant-broken" && !finding.message.id.startsWith("invariant-");
  const injected = hosts.length > 0 ? hosts : [at.host];
  const wrong: Clue = {
    // Among steps of the same time, the finding must come last.
    record: past.findLast(({ event }) => event === at.event) ?? record,
    host: at.host,
    time,
    weight: Weight.ESSENTIAL,
    wrong: true,
    fact: isUsers ? { kind: "with-states", event, states } : event,
  };
  return {
    clues: [wrong, ...setbackClues(run, subject, injected), ...events, ...changes],
    why: undefined,
    keys: params["key"] === undefined ? [] : [String(params["key"])],
  };
}

/** Tells an exception that nothing has caught: the message that the node was handling, and the place that threw. */
export async function followCrash(run: ToldRun, finding: Finding): Promise<CausalChain> {
  const { host, time, message } = finding;
  const crash = recordsIn(run, time, time).find((each) => each.host === host && each.data.kind === "host-crashed");
  const { clues } = await followState(run, finding);
  if (crash === undefined) return { clues, why: undefined };
  const arrivals = recordsIn(run, 0, time).filter(
    (each) => each.host === host && each.data.kind === "message-delivered",
  );
  const request = arrivalBehind(run.trace, crash) ?? arrivals.findLast(({ data }) => data.aboutType !== undefined);
  const [task, error] = [String(message.params["task"]), String(message.params["error"])];
  return {
    clues: [
      { record: crash, weight: Weight.ESSENTIAL, wrong: true },
      ...clueAt(request, Weight.ESSENTIAL),
      ...clues.filter(({ wrong }) => wrong !== true),
    ],
    why: { kind: "why-threw", host, task, error, place: run.thrownAt },
  };
}
