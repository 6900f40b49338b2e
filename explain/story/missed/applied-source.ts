/**
 * Explains a missing change from the versions of its key that each node applied, as the trace of a simulated design shows them. This serves
 * where samples of logs and databases cannot: for counters, sets, lists, moved keys, shared disks, and replicas that differ.
 */
import { isUnreadable } from "../../../runs/describe-stored.ts";
import { LOG_DIRECTORY } from "../../../topologies/blocks/log.ts";
import { chainBehind } from "../../facts/cause-chain.ts";
import { hasPayload, is, namesKey, recordsIn, isFromCache, type StoryRecord } from "../../facts/events.ts";
import { includes, isOn, replicaOf, type Holding as HeldVersion } from "../../facts/lineage.ts";
import { isLeading } from "../../facts/leaders.ts";
import { effectsOf, isAt, writtenBy } from "../../facts/observations.ts";
import { listModelLeaderships, leadershipAt } from "../../facts/leaderships.ts";
import { clueAt, Weight, type Clue, type CausalChain } from "../clues.ts";
import { exchangeOf } from "../copies/record-write.ts";
import { changeClues, commandsIn } from "../steps/shard-steps.ts";
import { findStoppedMessages, stoppedClue } from "../steps/stopped-messages.ts";
import { holdingClue, storeClue, valueOfVersion } from "../steps/value-clues.ts";
import type { ToldRun } from "../told-run.ts";
import { explainMiss, findUnkept, toWhy } from "./explain-miss.ts";
import { findCause, type MissCause } from "./find-cause.ts";
import { isLacked, isLasting, type Holding, type Holdings, type Miss } from "./holdings.ts";
import { missedInMove, type StoredMiss, type VersionMiss } from "./missed-in-move.ts";
import type { TraceKind } from "../../../runs/events.ts";
import { exchangeBehind, type Exchange } from "../../facts/exchanges.ts";
import { findAnswer } from "./answers.ts";
import type { Cause, OldFiles } from "./facts.ts";
import { takeoverOf } from "./takeovers.ts";

const LOG_LOSSES = ["log-truncated", "log-reset", "rewound"] as const;
const DATA_LOSSES = [...LOG_LOSSES, "full-sync-installed", "copy-unusable", "disk-was-lost"] as const;

export async function followVersions(run: ToldRun, missed: VersionMiss): Promise<CausalChain> {
  const { lineage, change, at } = missed;
  const version = lineage.versionBy(change);
  if (version?.record === undefined) return explainUnstored(run, missed);
  const first = version.record;
  const name = {
    kind: "change",
    of: "write",
    key: lineage.place.key,
    value: valueOfVersion(lineage, version),
  } as const;
  const stored = { ...missed, run, first, name };
  const chain = missedInMove(stored) ?? explainStored(stored, await createMiss(stored));
  // A writer that waits for the object store applies a change after its upload, and its standby fetches it from there.
  const upload = chainBehind(run.trace, first).find((record) => is(record, "log-uploaded"));
  const clues = [...storeClue(lineage, version, Weight.ESSENTIAL), ...chain.clues, ...clueAt(upload, Weight.IMPORTANT)];
  // The causes speak of what nodes had applied, which the entries of a user's log do not show.
  return first.data.database === LOG_DIRECTORY && is(at, "client-answered")
    ? { clues, why: undefined }
    : { ...chain, clues };
}

function explainUnstored(run: ToldRun, { lineage, change }: VersionMiss): CausalChain {
  const effect = effectsOf(change).findLast((each) => isAt(each, lineage.place));
  // A record that cannot be read may be this very change, such as a design's own mark for a deletion. So may an equal one.
  const mayBeStored = lineage.holdings.some(
    ({ record, before, version: { value } }) =>
      record.time >= change.invoked && (isUnreadable(value) || effect?.explains(before.value, value) === true),
  );
  // A user's design may keep its data elsewhere, or in a form of its own.
  const stored = lineage.versions.filter(({ record }) => record !== undefined);
  const written = new Set(
    run.operations.flatMap(({ op, key, input }) => (op === "write" ? JSON.stringify([key, input]) : [])),
  );
  const isVisible =
    stored.length > 0
      ? stored.some(({ operation }) => operation !== undefined)
      : run.trace.records.some(
          (each) => is(each, "key-stored") && written.has(JSON.stringify([each.data.key, each.data.value])),
        );
  if (mayBeStored || !isVisible || change.outcome !== "ok") return { clues: [], why: undefined };
  return { clues: [], why: { kind: "why-never-stored", key: lineage.place.key }, cause: { kind: "never-stored" } };
}

async function createMiss(stored: StoredMiss): Promise<Miss> {
  const { run, lineage, change, witness, first, shown, at, since, name } = stored;
  const { group } = replicaOf(first);
  const roles = group === undefined ? await run.fieldsUntil(at.event, "roles") : [];
  const demotions = roles.filter(({ after }) => !isLeading(after));
  const leaderships = listModelLeaderships(run.trace.records, group, demotions);
  const leads = (record: StoryRecord): boolean => leadershipAt(leaderships, record.host, record) !== undefined;
  const decide = (exchange: Exchange | undefined) =>
    exchange && findAnswer(run, exchange, leads, ({ data }) => data.aboutKey === name.key);
  const isCompared = !is(at, "client-answered");
  const answered = isCompared ? undefined : decide(exchangeBehind(run, at));
  const asked = answered?.host ?? stored.host;
  const past = lineage.holdings.filter(({ record }) => record.index <= at.index);
  // With several groups, the node that answers need not be one that has the key.
  const isRelayed = group !== undefined && !past.some((each) => each.host === asked);
  const host = (isRelayed ? past.findLast(({ version }) => version === shown)?.host : undefined) ?? asked;
  const hosts = new Set([host, ...lineage.holdings.filter((each) => each.group === group).map((each) => each.host)]);
  const holdings: Holdings = {
    change,
    name,
    stores: run.machines.nodes.filter((node) => hosts.has(node)),
    leaderships,
    at: (store, record) => findHolding(stored, store, record),
  };
  const isAcknowledged = change.outcome === "ok" && change.completed <= since;
  const promised = isAcknowledged ? change : witness;
  const exchange = promised && promised.completed <= since ? exchangeOf(run, promised) : undefined;
  // A node that has caught up during the read may have answered before that.
  const begin = recordsIn(run, 0, since).at(-1) ?? at;
  const shownAt = isLacked(holdings.at(host, at)) ? at : begin;
  return {
    run,
    holdings,
    promise: decide(exchange) ?? { host: first.host, request: first, answer: first, reply: first },
    promisedBy: exchange === undefined ? "applied" : isAcknowledged ? "acknowledged" : "returned",
    answer: { host, request: begin, answer: answered?.answer ?? at, reply: at },
    shownAt,
    isCompared,
    isLasting: isCompared || run.operations.some((each) => each.invoked === since && isLasting(each)),
  };
}

function listVersions({ lineage, first }: StoredMiss, host: string): HeldVersion[] {
  return lineage.holdings.filter((each) => isOn(each, { host, group: replicaOf(first).group }));
}

/** Returns the last time before a record at which a replica gave up a version with the change for one without it. */
function findUndoing(stored: StoredMiss, host: string, { index }: StoryRecord): HeldVersion | undefined {
  const { change } = stored;
  return listVersions(stored, host).findLast(
    ({ record, before, version, how }) =>
      record.index <= index && how !== "cleared" && includes(before, change) && !includes(version, change),
  );
}

function findHolding(stored: StoredMiss, host: string, at: StoryRecord): Holding {
  const { run, lineage, change } = stored;
  const own = listVersions(stored, host);
  const current = own.findLast(({ record }) => record.index <= at.index);
  // A node is a replica of several groups, and may have the change in another one than the writer's.
  const isElsewhere = lineage
    .heldAt(at.index)
    .some((each) => each.host === host && each !== current && includes(each.version, change));
  if (current?.how === "cleared" || isElsewhere) return { host, state: "unknown" };
  if (current !== undefined && includes(current.version, change)) return { host, state: "applied" };
  const undoing = findUndoing(stored, host, at);
  if (undoing === undefined)
    return { host, state: own.some(({ version }) => includes(version, change)) ? "pending" : "unapplied" };
  const { record, how, version } = undoing;
  if (how === "stored") return { host, state: "replaced", instead: valueOfVersion(lineage, version) };
  // If the replica was wiped, a later copy took nothing from it.
  const had = own.findLast((each) => each.record.index < record.index)?.record.time ?? 0;
  const wipe = recordsIn(run, had, record.time).find((each) => each.host === host && is(each, "host-wiped"));
  const loss = { record: wipe ?? record, time: (wipe ?? record).time };
  return { host, state: "lost", loss: { ...loss, how: wipe ? "wipe" : how === "copied" ? "new-data" : "restart" } };
}

function explainStored(stored: StoredMiss, miss: Miss): CausalChain {
  const { run, lineage, change, first, since, name } = stored;
  const cause = findCause(miss);
  const { kind, leader, turn } = cause;
  const { host } = cause.holding;
  const arrival = leader ? undefined : listVersions(stored, host).find(({ version }) => includes(version, change));
  const until = kind === "read-without" ? Math.min(arrival?.record.time ?? Infinity, stored.at.time) : turn.time;
  const sought = { key: lineage.place.key, value: writtenBy(change) };
  const isUndone = kind === "read-replaced" || kind === "read-after-loss";
  const losses = recordsIn(run, first.time, until).filter((each) => each.host === host && is(each, ...DATA_LOSSES));
  const obstacles = [
    ...(isUndone ? [] : stoppedClue(run, findStoppedMessages(run, first, host, until), sought)),
    ...losses.slice(-2).flatMap((record) => clueAt(record, Weight.IMPORTANT)),
  ];
  const loadsFiles = run.trace.records.some((each) => each.host === host && is(each, "manifest-read"));
  if (lineage.isShared && loadsFiles && host !== first.host && !leader && !isUndone && miss.isCompared !== true)
    return fromFiles({ ...stored, host }, obstacles);
  const unsent = kind === "never-arrived" ? describeUnsent(stored, host) : undefined;
  const reason = unsent ?? findUnkept(miss, cause);
  const without = leader && takeoverOf(miss.holdings.leaderships, leader, name);
  // A replica that merely lags differs too, and a read need not include a change that came after its beginning.
  const isOpen =
    kind === "never-arrived" ? obstacles.length === 0 && !reason : kind === "read-without" && first.time > since;
  return {
    ...(isOpen ? { why: undefined } : toWhy(explainMiss(miss, cause, { cause: reason }))),
    clues: [
      ...clueAt(leader?.begin, Weight.ESSENTIAL, without),
      ...listLossClues(stored, cause),
      ...(isUndone || unsent ? [] : holdingClue(lineage, arrival, Weight.IMPORTANT)),
      ...clueAt(
        unsent && recordsIn(run, 0, turn.time).findLast((each) => isBroken(each, first.host, host)),
        Weight.IMPORTANT,
      ),
      ...(unsent ? [] : obstacles),
    ],
  };
}

/** Shows how the stores lost the change. After a takeover without it, the first loss shows where it went. */
function listLossClues(stored: StoredMiss, { holding, losers, leader, turn }: MissCause): Clue[] {
  const { run, lineage, at } = stored;
  const wipe = [holding, ...losers].find(({ loss }) => loss?.how === "wipe")?.loss?.record;
  const undoings = run.machines.nodes
    .flatMap((host) => findUndoing(stored, host, at) ?? [])
    .sort((a, b) => a.record.index - b.record.index);
  if (leader !== undefined) {
    const weight = losers.length > 0 ? Weight.ESSENTIAL : Weight.HELPFUL;
    return wipe ? clueAt(wipe, weight) : holdingClue(lineage, undoings[0], weight);
  }
  const own = findUndoing(stored, holding.host, turn);
  if (own === undefined) return [];
  // If all replicas store the same wrong value, the first shows why.
  const undoing = own.how === "stored" ? (undoings.find(({ version }) => version === own.version) ?? own) : own;
  const commands = commandsIn(recordsIn(run, 0, undoing.record.time));
  const command = commands.findLast((each) => each.data.group === undoing.group && namesKey(each, lineage.place.key));
  return [
    ...holdingClue(lineage, undoing, Weight.ESSENTIAL),
    ...(undoing.how === "stored" ? storeClue(lineage, undoing.version, Weight.IMPORTANT) : []),
    ...changeClues(commands, [undoing.record]),
    ...clueAt(command, Weight.IMPORTANT),
  ];
}

/** Says that the writer sent nothing to a node while it handled the change. */
function describeUnsent({ run, first, change, at }: StoredMiss, to: string): Cause | undefined {
  const ended = change.returned?.time ?? Infinity;
  const isSent = (each: StoryRecord): boolean => each.host === first.host && each.data.to === to && hasPayload(each);
  if (change.node !== first.host || ended < first.time || ended >= at.time) return undefined;
  return recordsIn(run, change.invoked, ended).some(isSent)
    ? undefined
    : { kind: "sent-nothing", writer: first.host, host: to };
}

function isBroken(record: StoryRecord, from: string, to: string): boolean {
  const isReset = is(record, "connection-reset", "connection-refused") && record.data.peer.startsWith(`${to}:`);
  return record.host === from && (isReset || record.data.kind === "send-failed");
}

/** The events in which a replica of a shared disk looks at the primary's files. */
const LOOKS: ReadonlySet<string> = new Set<TraceKind>(["manifest-read", "epoch-followed"]);

/** Explains a miss on a shared disk. The replica stores nothing, so what matters is which files it read, and when. */
function fromFiles({ run, host, first, at, since, name: change }: StoredMiss, obstacles: Clue[]): CausalChain {
  const past = recordsIn(run, 0, at.time);
  const own = past.filter((record) => record.host === host);
  const looked = own.findLast(({ data }) => LOOKS.has(data.kind));
  const misled = own.findLast((each) =>
    is(each, "table-missing") ? each.time >= since : isFromCache(each) && each.time >= first.time,
  );
  const began = past.findLast(({ data, index }) => data.kind === "epoch-began" && index < first.index);
  const followed = own.findLast(({ data }) => data.kind === "epoch-followed");
  const flushed = recordsIn(run, first.time, Infinity).find(
    (record) => record.host === first.host && Number(record.data.flushed) >= Number(first.data.sequence),
  );
  const asked = own.findLast((record) => fileIn(record) !== undefined);
  const checked = clueAt(asked, Weight.IMPORTANT, asked && { kind: "checks-file", host, file: fileIn(asked) ?? "" });
  const about = { host, writer: first.host, change, age: since - first.time, file: String(misled?.data.file ?? "") };
  const flushedAt = flushed?.time ?? Infinity;
  const isShown: Partial<Record<OldFiles, boolean | undefined>> = {
    "table-skipped": misled && run.trace.causalPast(at.event).has(misled.event),
    cached: misled && misled.time - Number(misled.data.age) < flushedAt,
    "older-files": flushedAt <= since,
  };
  const chain = (how: OldFiles, ...clues: Clue[][]): CausalChain => ({
    clues: [...clues.flat(), ...clueAt(looked?.data.files === "" ? undefined : looked, Weight.HELPFUL), ...obstacles],
    why: (isShown[how] ?? first.time <= since) ? { kind: "old-files", how, ...about } : undefined,
    cause: { kind: how },
  });
  if (misled?.data.kind === "table-missing") return chain("table-skipped", clueAt(misled, Weight.ESSENTIAL));
  const hasLooked = own.some(
    ({ data, time }) =>
      data.kind === "message-delivered" && run.machines.disks.includes(data.from) && time > first.time,
  );
  if (!hasLooked) return chain("not-looked", checked);
  if (began !== undefined && began.host !== host && Number(followed?.data.epoch ?? 1) < Number(began.data.epoch))
    return chain("old-epoch", clueAt(followed, Weight.ESSENTIAL), clueAt(began, Weight.ESSENTIAL));
  if (misled !== undefined) return chain("cached", clueAt(misled, Weight.ESSENTIAL));
  if ((asked?.time ?? 0) < first.time) return chain("not-looked", checked);
  // That a write is in no table yet explains nothing if the replica reads the log too.
  if (own.some((record) => fileIn(record)?.endsWith(".log") === true)) return chain("log-behind", checked);
  return chain(
    flushedAt > (asked?.time ?? 0) ? "only-in-log" : "older-files",
    checked,
    clueAt(flushed, Weight.IMPORTANT, { kind: "in-table", host: first.host, change }),
  );
}

/** Returns the manifest or log that an answer of the disk is about. */
function fileIn(record: StoryRecord): string | undefined {
  return is(record, "message-delivered") ? /MANIFEST\S*|\S*\.log/.exec(record.data.aboutFile ?? "")?.[0] : undefined;
}
