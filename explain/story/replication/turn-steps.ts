/** The steps in which the roles and the links of a cluster change. */
import type { Message } from "../../../host/text/message.ts";
import { is, recordsIn, isHeard, type StoryRecord } from "../../facts/events.ts";
import { findStepDown, reignAt, type Reign } from "../../facts/reigns.ts";
import { eventAt, rankFirst, Weight, stepAt, type Clue } from "../clues.ts";
import type { StoryFaults } from "../reruns/needed-faults.ts";
import type { Cluster, Account } from "./cluster.ts";
import { nameLeader, phrase } from "../missed/words.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { findSharedEpoch } from "../../facts/leaders.ts";
import { isDown } from "../../facts/outages.ts";
import { showPath } from "../files/stored-change.ts";
import { hearingStep, quoteMessage } from "./spread-steps.ts";

const MAX_TAKEOVERS = 3;

/** @param holding what the new leader has of the story's change */
export function takeoverStep({ reigns, stores }: Cluster, reign: Reign, weight: number, holding?: Message): Clue {
  const { host, begin } = reign;
  const rivals = stores.filter((other) => other !== host && reignAt(reigns, other, begin) !== undefined);
  const hasLed = reigns.some(({ end }) => end === begin);
  let message = phrase(hasLed ? "goes-on" : "takes-over", { host }, { leader: nameLeader(reign) });
  if (holding !== undefined) message = phrase("with-holding", {}, { event: message, holding });
  if (rivals.length > 0) message = phrase("with-rivals", { rivals: rivals.join(", ") }, { event: message });
  return stepAt(begin, weight, message);
}

/** @param last the index of the last record that counts */
export function listStepDowns(reigns: readonly Reign[], from: number, last: number): Clue[] {
  return reigns.flatMap((reign) => {
    const record = findStepDown(reign);
    if (record === undefined || record.time < from || record.index > last) return [];
    return stepAt(record, Weight.IMPORTANT, phrase("steps-down", { host: reign.host }, { leader: nameLeader(reign) }));
  });
}

/** Returns the last changes of the leader between a time and a record. */
export function listRoleSteps(cluster: Cluster, from: number, until: StoryRecord): Clue[] {
  const { reigns } = cluster;
  const begun = reigns.filter(({ begin }) => begin.time >= from && begin.index <= until.index).slice(-MAX_TAKEOVERS);
  return [
    ...begun.reverse().map((reign) => takeoverStep(cluster, reign, Weight.IMPORTANT)),
    ...listStepDowns(reigns, from, until.index).slice(-MAX_TAKEOVERS),
  ];
}

/** Returns the ends of the shown partitions and pauses. What a node does right after them often decides a story. */
export function listHealingSteps({ run }: Cluster, { shown }: StoryFaults, until: StoryRecord): Clue[] {
  return shown.flatMap(({ planned: { fault }, strike: { hosts, to } }) => {
    if (!["partition", "pause", "pause-process"].includes(fault.kind) || to > until.time) return [];
    const end = recordsIn(run, to, to).find(
      (each) => is(each, "fault-ended") && each.data.fault === fault.kind && hosts.includes(each.host),
    );
    return end === undefined ? [] : stepAt(end, Weight.IMPORTANT, eventAt(end, hosts));
  });
}

/** Returns undefined if the trace lacks one of the takeovers. */
export function explainTwoLeaders(cluster: Cluster, hosts: readonly unknown[], epoch: unknown): Account | undefined {
  const [first, second] = hosts.map((host) =>
    cluster.reigns.find((each) => each.host === host && each.epoch === epoch),
  );
  if (first === undefined || second === undefined) return undefined;
  const [ofFirst, ofSecond] = [listSupport(cluster, first), listSupport(cluster, second)];
  const sendings = (arrivals: readonly StoryRecord[]) => arrivals.map((arrival) => sendingOf(cluster.run, arrival));
  const twice = sendings(ofFirst).flatMap((one) =>
    sendings(ofSecond)
      .filter(({ host }) => host === one.host)
      .map((other) =>
        tellDoubleSupport(cluster, ...([one, other].sort((a, b) => a.index - b.index) as [StoryRecord, StoryRecord])),
      ),
  );
  const describeSupport = ({ host }: Reign, arrivals: readonly StoryRecord[]): Message[] => {
    const senders = [...new Set(arrivals.map(({ data }) => String(data.from)))].join(", ");
    return senders === "" ? [] : [phrase("supported", { host, senders })];
  };
  const support = [...ofFirst, ...ofSecond];
  const steps = support.map((arrival) => hearingStep(cluster, arrival));
  const since = Math.min(first.begin.time, ...sendings(support).map(({ time }) => time));
  const restarts = cluster.run.trace.records.filter(
    (each) => is(each, "host-started") && each.time > since && each.index < second.begin.index,
  );
  return {
    sentences: [
      phrase("both-led", { first: first.host, second: second.host, epoch: Number(epoch) }),
      ...describeSupport(first, ofFirst),
      ...describeSupport(second, ofSecond),
      ...twice.slice(0, 1).flatMap(({ sentences }) => sentences),
    ],
    isCause: support.length > 0,
    clues: [
      { ...takeoverStep(cluster, second, Weight.FIRST), wrong: true },
      takeoverStep(cluster, first, Weight.FIRST),
      ...rankFirst([...steps, ...twice.slice(0, 1).flatMap(({ clues }) => clues)]),
    ],
    spans: [[since, second.begin.time]],
    turns: [...restarts.toReversed(), ...sendings(support)],
  };
}

/** Begins the account of a change with the two leaders of one epoch, if one of their takeovers is among its steps. */
export function addTwoLeaders(cluster: Cluster, account: Account): Account {
  const shared = findSharedEpoch(cluster.run.trace.records);
  const isShared = ({ record }: Clue): boolean => is(record, "epoch-began") && record.data.epoch === shared?.epoch;
  const earlier =
    shared && account.clues.some(isShared) && explainTwoLeaders(cluster, [shared.first, shared.second], shared.epoch);
  if (!earlier) return account;
  const added = earlier.clues.filter(({ record }) => !account.clues.some((each) => each.record === record));
  return {
    ...account,
    sentences: [...earlier.sentences.slice(0, 1), ...account.sentences],
    clues: [...added.map((clue) => ({ ...clue, wrong: false, weight: Weight.ESSENTIAL })), ...account.clues],
    spans: [...earlier.spans, ...account.spans],
    turns: [...account.turns, ...earlier.turns],
  };
}

/** Returns the arrival after which a node took over, and those of its kind since the node has asked for that one. */
export function listSupport({ run }: Cluster, { host, begin }: Reign): StoryRecord[] {
  const trigger = arrivalBehind(run.trace, begin);
  if (trigger === undefined || run.machines.clients.includes(String(trigger.data.from))) return [];
  const request = arrivalBehind(run.trace, sendingOf(run, trigger));
  const since = request?.data.from === host ? sendingOf(run, request) : trigger;
  const isAlike = (each: StoryRecord): boolean =>
    each.host === host && isHeard(each) && each.data.name === trigger.data.name;
  return run.trace.records.slice(since.index, trigger.index + 1).filter(isAlike);
}

/** Tells what a node that has answered both leaders had written in between, and whether it restarted. */
function tellDoubleSupport(
  cluster: Cluster,
  first: StoryRecord,
  second: StoryRecord,
): { sentences: Message[]; clues: Clue[] } {
  const { run } = cluster;
  const { host } = first;
  const own = run.trace.records.slice(0, second.index).filter((each) => each.host === host);
  const crash = own.find((each) => each.index > first.index && isDown(each));
  const asked = arrivalBehind(run.trace, first);
  if (crash === undefined || asked === undefined) return { sentences: [phrase("supported-both", { host })], clues: [] };
  const since = own.filter(({ index }) => index > asked.index && index < crash.index);
  const write = since.findLast((each) => is(each, "file-written"));
  const restarted = phrase("supported-both-restarted", { host });
  if (write === undefined) return { sentences: [restarted, phrase("wrote-nothing", { host })], clues: [] };
  const isSynced = since.some(
    (each) =>
      is(each, "file-synced", "range-synced") && each.index > write.index && each.data.inode === write.data.inode,
  );
  const params = { host, path: showPath(run, write.data.path) };
  const parts = { message: quoteMessage(cluster, write), stage: phrase(isSynced ? "write-synced" : "write-unsynced") };
  return {
    sentences: [restarted, phrase("wrote-last", params, parts)],
    clues: [stepAt(write, Weight.ESSENTIAL, phrase("writes-content", params, parts))],
  };
}
