import type { Message } from "../../../host/text/message.ts";
import { isUnreadable, NOTHING } from "../../../runs/describe-stored.ts";
import { LOG_DIRECTORY } from "../../../topologies/blocks/log.ts";
import { clueAt, eventAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { is, namesKey, recordsIn, type StoryRecord } from "../../facts/events.ts";
import { takeoversIn } from "../../facts/leaders.ts";
import { type Lineage, ancestorsOf, includes, isOn, replicaOf, type Holding } from "../../facts/lineage.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { Miss, StoredMiss } from "./miss.ts";
import { missedInMove } from "./missed-in-move.ts";
import { changeClues, commandsIn } from "../steps/shard-steps.ts";
import { holdingClue, storeClue, valueOfVersion } from "../steps/value-clues.ts";
import { findStoppedMessages, stoppedClue } from "../steps/stopped-messages.ts";
import type { ToldRun } from "../told-run.ts";
import { fromFiles } from "../shared-disk/missed-in-files.ts";

/**
 * Follows a change from the node that stored it first to the event that kept it from another, or undid it. This is for
 * what has no record of copies: counters, sets, lists, moved keys, shared disks, and replicas that differ.
 */
export function followMiss(run: ToldRun, miss: Miss): Trail {
  const { lineage, change, host, shown, at } = miss;
  const version = lineage.versionBy(change);
  const params = {
    host,
    ...lineage.place,
    shown: valueOfVersion(lineage, shown),
    operation: change.index,
    answerRecord: at.index,
  };
  if (version?.record === undefined) return explainUnstored(run, miss, params);
  const first = version.record;
  const held = lineage.holdings.filter((each) => each.version === shown && each.record.index <= at.index);
  const own = lineage.heldAt(at.index).filter((each) => each.host === host);
  // With several groups, the node that answers need not be the one that has the key.
  const source =
    held.findLast((each) => each.host === host) ?? (own.length > 1 ? held.at(-1) : (own[0] ?? held.at(-1)));
  const value = valueOfVersion(lineage, version);
  const missed = storyMessage(version.value === NOTHING ? "deletion" : "assignment").id;
  const stored = {
    ...miss,
    run,
    first,
    source,
    params: { ...params, value, missed, writer: first.host, storeRecord: first.index },
  };
  const trail = missedInMove(stored) ?? explainTakeover(stored) ?? explainLocalLoss(stored) ?? explainDelay(stored);
  // The causes above speak of what nodes had applied, which the entries of a user's log do not show.
  const why = first.data.database === LOG_DIRECTORY && is(at, "client-answered") ? undefined : trail.why;
  // A writer that waits for the object store applies a change after its upload, and its standby fetches it from there.
  const upload = chainBehind(run.trace, first).find((record) => is(record, "log-uploaded"));
  return {
    ...trail,
    why,
    clues: [...storeClue(lineage, version, Weight.ESSENTIAL), ...trail.clues, ...clueAt(upload, Weight.IMPORTANT)],
  };
}

function explainUnstored(run: ToldRun, { lineage, change }: Miss, params: Message["params"]): Trail {
  // A record that cannot be read may be this very change, such as a design's own mark for a deletion.
  const mayBeStored = lineage.holdings.some(
    ({ record, version }) => record.time >= change.invoked && isUnreadable(version.value),
  );
  return {
    clues: [],
    why: mayBeStored || !isVisible(run, lineage) ? undefined : storyMessage("why-never-stored", params),
  };
}

/** Whether the trace shows what the design stores. A user's design may keep its data elsewhere, or in a form of its own. */
function isVisible({ trace, operations }: ToldRun, { versions }: Lineage): boolean {
  const stored = versions.filter(({ record }) => record !== undefined);
  if (stored.length > 0) return stored.some(({ operation }) => operation !== undefined);
  const written = new Set(
    operations.flatMap(({ op, key, input }) => (op === "write" ? JSON.stringify([key, input]) : [])),
  );
  return trace.records.some(
    ({ data }) => data.kind === "key-stored" && written.has(JSON.stringify([data.key, data.value])),
  );
}

/** A node without the change has become the leader, and the change has not survived that. */
function explainTakeover(miss: StoredMiss): Trail | undefined {
  const { run, lineage, change, first, at, params } = miss;
  const { group } = replicaOf(first);
  const takeovers = takeoversIn(recordsIn(run, 0, at.time), group);
  const lacks = (record: StoryRecord): boolean => {
    const own = lineage.holdings.filter((each) => isOn(each, replicaOf(record)));
    const before = own.findLast((each) => each.record.index < record.index);
    // A new leader may have the change in its log, and apply it a moment later.
    const later = own.filter((each) => each.record.index > record.index);
    return ![before, ...later].some((each) => each !== undefined && includes(each.version, change));
  };
  const before = takeovers.findLast(({ index }) => index < first.index);
  const isDeposed = before !== undefined && before.host !== first.host && change.node === first.host && lacks(before);
  const takeover = isDeposed ? before : takeovers.find((record) => record.index > first.index && lacks(record));
  if (takeover === undefined) return undefined;
  const holders = holdersOf(miss, takeover.index);
  const lost = lostBy(miss).find(({ record }) => record.index > Math.min(takeover.index, first.index));
  const successor = takeover.host;
  const kind = isDeposed ? "deposed-writer" : holders.length === 0 ? "all-lost" : "left-behind";
  const without = clueAt(takeover, Weight.ESSENTIAL, storyMessage("without", params, { event: eventAt(takeover) }));
  const about = { ...params, successor, holders: holders.join(", "), takeoverRecord: takeover.index };
  return {
    clues: [
      ...without,
      ...lossClue(miss, lost, kind === "all-lost" ? Weight.ESSENTIAL : Weight.HELPFUL),
      ...stoppedOnTheWay(miss, successor, takeover.time),
      ...dataEvents(run, successor, first.time, takeover.time),
    ],
    why: storyMessage(`why-${kind}`, about),
  };
}

/** Returns the event in which a replica lost the change. If it was wiped, a later copy took nothing from it. */
function lossClue({ run, lineage }: StoredMiss, lost: Holding | undefined, weight: number): Clue[] {
  if (lost?.how !== "copied") return holdingClue(lineage, lost, weight);
  const had = lineage.heldAt(lost.record.index - 1).find((each) => isOn(each, lost));
  const wipe = recordsIn(run, had?.record.time ?? 0, lost.record.time).find(
    ({ host, data }) => host === lost.host && data.kind === "host-wiped",
  );
  return wipe === undefined ? holdingClue(lineage, lost, weight) : clueAt(wipe, weight);
}

/** The node had the change, and lost it again. */
function explainLocalLoss(miss: StoredMiss): Trail | undefined {
  const { run, lineage, source, shown, first, params } = miss;
  const line = ancestorsOf(shown);
  const losses = lostBy(miss).filter(({ version }) => line.includes(version));
  const own = losses.findLast((each) => source !== undefined && isOn(each, source));
  if (own === undefined) return undefined;
  // If all replicas store the same wrong value, the first shows why.
  const loss = own.how === "stored" ? (losses.find(({ version }) => version === own.version) ?? own) : own;
  const { record, version, how, host } = loss;
  if (how === "cleared") return undefined;
  const commands = commandsIn(recordsIn(run, 0, record.time));
  const kind = how !== "stored" ? how : version.record === record ? "computed" : "restored";
  return {
    clues: [
      ...holdingClue(lineage, loss, Weight.ESSENTIAL),
      ...(kind === "restored" ? storeClue(lineage, version, Weight.IMPORTANT) : []),
      ...changeClues(commands, [record]),
      ...clueAt(
        commands.findLast((each) => each.data.group === loss.group && namesKey(each, lineage.place.key)),
        Weight.IMPORTANT,
      ),
      ...dataEvents(run, host, first.time, record.time),
    ],
    why: storyMessage(`why-undone-${kind}`, {
      ...params,
      loser: host,
      old: valueOfVersion(lineage, version),
      lossRecord: record.index,
    }),
  };
}

/** Returns a step for a message that did not get from the node that stored the change first to another node. */
function stoppedOnTheWay({ run, first, lineage, change }: StoredMiss, to: string, until: number): Clue[] {
  const sought = { key: lineage.place.key, value: writtenBy(change) };
  return stoppedClue(run, findStoppedMessages(run, first, to, until), sought);
}

/** The change had not reached the node yet, or never did. */
function explainDelay(miss: StoredMiss): Trail {
  const { run, lineage, change, first, source, at, since } = miss;
  const host = replicaOf(first).group === undefined ? miss.host : (source?.host ?? miss.host);
  const replica = { host, group: replicaOf(first).group };
  const own = lineage.holdings.filter((each) => isOn(each, replica));
  const arrival = own.find(({ version }) => includes(version, change));
  const holders = holdersOf(miss, recordsIn(run, 0, Math.max(since, first.time)).at(-1)?.index ?? 0);
  const params = { ...miss.params, host, holders: holders.join(", ") };
  const until = Math.min(arrival?.record.time ?? Infinity, at.time);
  const obstacles = [...stoppedOnTheWay(miss, host, until), ...dataEvents(run, host, first.time, until)];
  if (at.data.kind !== "client-answered") {
    const seen = storyMessage("why-never-arrived", params);
    if (arrival !== undefined && arrival.record.index <= at.index)
      return { clues: [...holdingClue(lineage, arrival, Weight.IMPORTANT), ...obstacles], why: undefined };
    return explainUnsent(miss, host, params) ?? { clues: obstacles, why: obstacles.length > 0 ? seen : undefined };
  }
  const loadsFiles = run.trace.records.some((each) => each.host === host && each.data.kind === "manifest-read");
  if (lineage.isShared && loadsFiles && host !== first.host) return fromFiles(miss, obstacles, params);
  if (arrival !== undefined && arrival.record.time < since) {
    return { clues: holdingClue(lineage, arrival, Weight.ESSENTIAL), why: storyMessage("why-older-state", params) };
  }
  const late = holdingClue(lineage, arrival, Weight.IMPORTANT);
  // A node is a replica of several groups, and may have the change in another one than the writer's.
  if (first.time > since || holders.includes(host)) return { clues: obstacles, why: undefined };
  if (arrival === undefined) return { clues: obstacles, why: storyMessage("why-not-there", params) };
  const lag = { lag: arrival.record.time - first.time, arrivalRecord: arrival.record.index };
  return { clues: [...late, ...obstacles], why: storyMessage("why-lagged", { ...params, ...lag }) };
}

/** The writer sent nothing to the node while it handled the change. */
function explainUnsent(
  { run, first, change, at }: StoredMiss,
  to: string,
  params: Message["params"],
): Trail | undefined {
  const ended = change.returned?.time ?? Infinity;
  const own = recordsIn(run, 0, ended).filter(({ host }) => host === first.host);
  const isSent = ({ time, data }: StoryRecord): boolean =>
    time >= change.invoked && data.kind === "message-sent" && data.to === to && data.packet === "data";
  if (change.node !== first.host || ended < first.time || ended >= at.time || own.some(isSent)) return undefined;
  const broken = own.findLast(
    ({ data }) =>
      data.kind === "send-failed" ||
      (/^connection-(reset|refused|timed-out)$/.test(data.kind) && String(data.peer).startsWith(`${to}:`)),
  );
  return { clues: clueAt(broken, Weight.IMPORTANT), why: storyMessage("why-never-sent", params) };
}

/** Returns the nodes that have the change at a record. */
function holdersOf({ lineage, change }: StoredMiss, index: number): string[] {
  const holders = lineage.heldAt(index).filter(({ version }) => includes(version, change));
  return [...new Set(holders.map(({ host }) => host))].sort();
}

/** Returns each time that a replica lost the change, up to the miss. */
function lostBy({ lineage, change, at }: StoredMiss): Holding[] {
  return lineage.holdings.filter(
    ({ record, before, version, how }) =>
      record.index < at.index && how !== "cleared" && includes(before, change) && !includes(version, change),
  );
}

const LOG_LOSSES = ["log-truncated", "log-reset", "rewound"] as const;
const DATA_LOSSES = ["full-sync-installed", "copy-unusable", "disk-was-lost"] as const;

/** Returns the last events in which a node gave up entries or data. */
function dataEvents(run: ToldRun, host: string, from: number, to: number): Clue[] {
  return recordsIn(run, from, to)
    .filter((record) => record.host === host && is(record, ...LOG_LOSSES, ...DATA_LOSSES))
    .slice(-2)
    .map((record) => ({ record, weight: Weight.IMPORTANT }));
}
