/**
 * Finds the messages that led a node to act, such as the votes that it received before it became leader. The search follows which event
 * caused which, and knows no message by its name, so it works for any protocol.
 */
import { VERIFIER } from "../../../runs/plans/machine-names.ts";
import { arrivalBehind, chainBehind, type Moment } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { exchangeBehind, requestOf, sendingOf, type Exchange } from "../../facts/exchanges.ts";
import { isTakeover } from "../../facts/leaders.ts";
import { isKeepAlive, isService } from "../../facts/traffic.ts";
import { Weight, type Clue } from "../clues.ts";
import { classifyArrival, receivedWithState } from "../arrival.ts";
import type { Received } from "../fact.ts";
import type { StepCause, StoryStep } from "../story.ts";
import type { ToldRun } from "../told-run.ts";
import { isRead } from "../../contents/shown-operations.ts";

type Run = Pick<ToldRun, "trace" | "machines" | "contentOf">;

const ENDS = ["client-answered", "client-refused"] as const;

/** The most messages that are listed for one act, without the requests that they answer. */
const MAX_INPUTS = 3;

/** Once a story has this many causes, its less important steps get none. */
const MAX_CAUSES = 14;

/**
 * Returns the messages that led to a clue, if it shows an act of a node.
 *
 * @param told the more important steps
 * @param turns the events that decided the finding. By default, it is the most important step that a message set off.
 */
export function listCauses(run: Run, clue: Clue, told: readonly StoryStep[], turns?: readonly number[]): StepCause[] {
  const listed = told.flatMap(({ causes = [] }) => causes);
  const isTurn = turns?.includes((clue.observed ?? clue.record).event) ?? !listed.some((each) => each.isDecisive);
  if (listed.length >= MAX_CAUSES) return [];
  const arrivals = [...new Set(findArrivals(run, clue))].sort((one, other) => one.index - other.index);
  const cut = clue.act && chainBehind(run.trace, clue.act, isHeard).find((each) => is(each, "log-shortened"));
  const decisive = arrivals.length === 0 ? [] : findDecisive(run, clue, isTurn);
  const causes = arrivals.map((arrival, at) => {
    const isDecisive = decisive.includes(arrival);
    // A decisive message may be printed alone, so it gives the whole state of its receiver.
    const former = isDecisive ? undefined : arrivals.slice(0, at).findLast(({ host }) => host === arrival.host);
    return {
      record: arrival.index,
      sent: sendingOf(run, arrival).index,
      fact: receivedWithState(run, arrival, former, arrival === arrivals.at(-1) ? cut : undefined),
      ...(isDecisive && { isDecisive }),
    };
  });
  // The step itself says what its client asked for.
  const isBare = causes.length === 1 && causes.every(({ fact }) => !addsToMessage(fact));
  if (isBare && arrivals[0]?.data.from === clue.record.host && is(clue.record, ...ENDS)) return [];
  // Two steps may tell of the same act.
  const isTold = told.some(
    ({ time, causes: [known] = [] }) => time === clue.record.time && known?.record === causes[0]?.record,
  );
  return isTold ? [] : causes;
}

function addsToMessage({ state = {}, lengthAtCut, decision }: Received): boolean {
  return [...Object.values(state), lengthAtCut, decision].some((part) => part !== undefined);
}

/**
 * Returns the message that set off a turn of the story, and the request that it answers. Before any other step, that
 * message is suspect only if it came late or twice.
 */
function findDecisive(run: Run, { record, act }: Clue, isTurn: boolean): StoryRecord[] {
  const exchange = act === undefined && is(record, ...ENDS) ? exchangeBehind(run, record) : undefined;
  const trigger = arrivalBehind(run.trace, act ?? exchange?.reply ?? record);
  if (trigger === undefined) return [];
  if (!isTurn) return classifyArrival(run, trigger) === undefined ? [] : [trigger];
  return [trigger, requestBehind(run, trigger) ?? []].flat();
}

function findArrivals(run: Run, { record, weight, act, host }: Clue): StoryRecord[] {
  if (weight < (act === undefined ? Weight.ESSENTIAL : Weight.IMPORTANT)) return [];
  if (act !== undefined) return arrivalsBehindAct(run, act);
  // The record of a clue with a host of its own may be about something else.
  if (host !== undefined) return [];
  if (isTakeover(record)) return arrivalsBehindAct(run, record);
  const exchange = is(record, ...ENDS) ? exchangeBehind(run, record) : undefined;
  return exchange === undefined ? [] : arrivalsBehindReply(run, exchange);
}

/** Returns the arrivals that led to an act of a node, such as a takeover or the loss of a copy. */
function arrivalsBehindAct(run: Run, act: Moment): StoryRecord[] {
  const trigger = arrivalBehind(run.trace, act);
  if (trigger === undefined || !isTelling(run, trigger)) return [];
  if (!recordsIn(run, act.time, act.time).some((each) => each.host === act.host && isTakeover(each)))
    return [trigger, ...arrivalsLike(run, trigger, trigger.time, act)].slice(0, MAX_INPUTS + 1);
  // A candidate has collected answers since it sent the request that the last one answers.
  const request = requestBehind(run, trigger);
  const start = request === undefined ? trigger : sendingOf(run, request);
  return withRequests(run, [trigger, ...arrivalsLike(run, trigger, start.time, trigger)]);
}

/** Returns the request of a client, and the arrivals that led to a node's reply to it. */
function arrivalsBehindReply(run: Run, { arrival: request, reply }: Exchange): StoryRecord[] {
  // The verifier reads long after the faults, when the messages of a leader are routine again.
  if (request.data.from === VERIFIER && run.trace.records.some(isTakeover))
    return addsToMessage(receivedWithState(run, request)) ? [request] : [];
  const isOfPeer = (each: StoryRecord): boolean =>
    each.host === reply.host && isTelling(run, each) && !run.machines.clients.includes(String(each.data.from));
  const trigger = arrivalBehind(run.trace, reply);
  const awaited = trigger !== undefined && trigger.index > request.index && isOfPeer(trigger) ? [trigger] : [];
  // A node that waits for no message, or last for its own disk, relies on what it has heard before.
  const isOfGroup = (each: StoryRecord): boolean => isOfPeer(each) && each.data.aboutGroup === request.data.aboutGroup;
  const [last = run.trace.records.slice(0, reply.index).findLast(isOfGroup)] = awaited;
  if (last?.incarnation !== request.incarnation) return [request];
  const alike = arrivalsLike(run, last, request.time, last);
  // A service's keys are not those of clients: one of them may name the primary.
  const mayConcernRead = ({ index, data }: StoryRecord): boolean =>
    index === trigger?.index || isService(data.from) || [undefined, request.data.aboutKey].includes(data.aboutKey);
  if (isRead(request.data.aboutType)) return [request, ...withRequests(run, [last, ...alike].filter(mayConcernRead))];
  // A busy node also gets answers about other writes meanwhile.
  const [write] = run.contentOf(request)?.writes ?? [];
  const isAboutWrite = (each: StoryRecord): boolean => {
    const asked = requestBehind(run, each) ?? each;
    if (write === undefined) return asked.data.aboutKey === request.data.aboutKey;
    return run.contentOf(asked)?.writes?.some(({ key, value }) => key === write.key && value === write.value) === true;
  };
  const inputs = withRequests(run, [...awaited, ...alike.filter(isAboutWrite)]);
  return inputs.length === 0 ? [request] : inputs;
}

/** Whether a record is the arrival of a named message that the design's own code gets. */
function isTelling({ machines }: Run, record: StoryRecord): boolean {
  if (!isHeard(record) || record.data.aboutType === undefined) return false;
  return !isKeepAlive(record.data) && !machines.disks.includes(record.data.from);
}

/**
 * Returns the messages of one type that a node got from a time on until a moment, the latest first. It may have counted
 * each of them, and the chain of events does not tell apart those that waited for one lock.
 */
function arrivalsLike(run: Run, { data }: StoryRecord, from: number, until: Moment): StoryRecord[] {
  return recordsIn(run, from, until.time)
    .filter((each) => each.event <= until.event && each.host === until.host && isTelling(run, each))
    .filter((each) => each.data.aboutType === data.aboutType && each.data.aboutGroup === data.aboutGroup)
    .filter((each) => "outcome" in each.data === "outcome" in data)
    .reverse();
}

/** Chooses some arrivals, one of each sender first, and adds the requests that those answer. */
function withRequests(run: Run, all: readonly StoryRecord[]): StoryRecord[] {
  const firsts = all.filter((each) => all.find(({ data }) => data.from === each.data.from) === each);
  const chosen = [...new Set([...firsts, ...all])].slice(0, MAX_INPUTS);
  const requests = chosen.flatMap((each) => (firsts.includes(each) ? (requestBehind(run, each) ?? []) : []));
  return [...requests, ...chosen];
}

/** Finds the arrival of the request that a message answers; undefined if its sender did not react to its receiver. */
function requestBehind(run: Run, arrival: StoryRecord): StoryRecord | undefined {
  const sent = sendingOf(run, arrival);
  const trigger = arrivalBehind(run.trace, sent);
  if (run.contentOf(sent)?.answers !== undefined) return requestOf(run, sent);
  if (trigger === undefined) return undefined;
  // The chain leads to the first of several requests that waited for one lock, and those are answered in their order.
  const busy = run.trace.records.slice(trigger.index, sent.index).filter(({ host }) => host === sent.host);
  const waiting = busy.filter((each) => isTelling(run, each) && each.data.from === arrival.host);
  const answered = busy.filter(
    (each) => is(each, "message-sent") && each.data.to === arrival.host && each.data.aboutType === sent.data.aboutType,
  );
  return waiting[answered.length] ?? waiting.at(-1);
}
