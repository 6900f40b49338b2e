import type { Message } from "../../../host/text/message.ts";
import type { Finding } from "../../../runs/scenario.ts";
import { is, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { isTakeover } from "../../facts/leaders.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { hostOf } from "../../../topologies/raft/group/members.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { stateClue, stateSteps, withStates } from "../steps/state-steps.ts";
import { eventClues, setbackClues } from "../steps/state-events.ts";

/** The most takeovers that a story shows between two entries. */
const MAX_TAKEOVERS = 3;

/** One of the two observations of a finding: a node led an epoch, or had committed an entry. */
interface Observation {
  readonly record: StoryRecord;
  readonly message: Message;
}

/**
 * Follows a broken ready-made invariant: the two observations that contradict each other, and what led to each.
 * Returns undefined for any other finding, and if the trace lacks one of the observations.
 */
export function followContradiction(run: ToldRun, finding: Finding): Trail | undefined {
  const [first, second] = observationsOf(run, finding);
  if (first === undefined || second === undefined) return undefined;
  const { index } = finding.message.params;
  return {
    clues: [
      { ...second, weight: Weight.ESSENTIAL, wrong: true, act: second.record },
      { ...first, weight: Weight.ESSENTIAL, act: first.record },
      ...(typeof index === "number" ? entryClues(run, index, first.record, second.record) : []),
    ],
    why: undefined,
  };
}

/** Returns the earlier and the later observation that a finding states. */
export function observationsOf(
  run: Pick<ToldRun, "trace">,
  { message: { id, params }, time }: Pick<Finding, "message" | "time">,
): (Observation | undefined)[] {
  const { host = "", other = "", otherTime, epoch = "", index = "", entry = "", otherEntry = "" } = params;
  if (typeof otherTime !== "number") return [];
  const observe = (at: number, message: Message, fits: (record: StoryRecord) => boolean): Observation | undefined => {
    const record = recordsIn(run, at, at).findLast((each) => each.host === message.params["host"] && fits(each));
    return record && { record, message };
  };
  if (id === "invariant-two-primaries") {
    const begins = (record: StoryRecord): boolean => is(record, "epoch-began") && record.data.epoch === epoch;
    return [
      observe(otherTime, storyMessage("observed-leader", { host: other, epoch }), begins),
      observe(time, storyMessage("observed-leader", { host, epoch }), begins),
    ];
  }
  if (id !== "invariant-two-entries" && id !== "invariant-entry-changed") return [];
  const commits = (record: StoryRecord): boolean => is(record, "state-reported", "log-appended", "log-opened");
  return [
    observe(otherTime, storyMessage("observed-entry", { host: other, index, entry: otherEntry }), commits),
    observe(time, storyMessage("observed-entry", { host, index, entry }), commits),
  ];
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
export async function followState(run: ToldRun, finding: Finding): Promise<Trail> {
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
  const steps = stateSteps(subject, fields);
  const events = eventClues(run, subject);
  const stateClues = steps.flatMap((step, age): Clue[] => {
    // Skip an earlier change of state whose step also traced an event: "becomes leader of term 2" is easier to read.
    if (step.time !== time && !step.isRestart && events.some((clue) => clue.record.event === step.event)) return [];
    const weight =
      step.time === time ? Weight.ESSENTIAL : step.isPointed && age < 4 ? Weight.IMPORTANT : Weight.BACKGROUND;
    return stateClue(run, step, weight);
  });
  const struck = hosts.length > 0 ? hosts : [at.host];
  const wrong: Clue = {
    // Among steps of the same time, the finding must come last.
    record: past.findLast(({ event }) => event === at.event) ?? record,
    host: at.host,
    time,
    weight: Weight.ESSENTIAL,
    wrong: true,
    message: withStates(run, finding, fields),
  };
  return {
    clues: [
      wrong,
      ...setbackClues(run, subject, struck),
      ...events.filter(({ weight }) => weight === Weight.IMPORTANT),
      ...stateClues,
      ...events,
    ],
    why: undefined,
    keys: params["key"] === undefined ? [] : [String(params["key"])],
  };
}

/** Tells an exception that nothing has caught: the message that the node was handling, and the place that threw. */
export async function followCrash(run: ToldRun, finding: Finding): Promise<Trail> {
  const { host, time, message } = finding;
  const crash = recordsIn(run, time, time).find((each) => each.host === host && each.data.kind === "host-crashed");
  const { clues } = await followState(run, finding);
  if (crash === undefined) return { clues, why: undefined };
  const arrivals = recordsIn(run, 0, time).filter(
    (each) => each.host === host && each.data.kind === "message-delivered",
  );
  const request = arrivalBehind(run.trace, crash) ?? arrivals.findLast(({ data }) => data.aboutType !== undefined);
  const place = run.thrownAt;
  return {
    clues: [
      { record: crash, weight: Weight.ESSENTIAL, wrong: true },
      ...clueAt(request, Weight.ESSENTIAL),
      ...clues.filter(({ wrong }) => wrong !== true),
    ],
    why:
      place === undefined
        ? storyMessage("why-threw", message.params)
        : storyMessage("why-threw-at", { ...message.params, place }),
  };
}
