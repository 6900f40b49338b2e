import type { TraceValue } from "../../../host/trace.ts";
import { namesFile } from "../../../scenarios/shared-disk/names-file.ts";
import { dropsTable, type StoryRecord } from "../../facts/events.ts";
import { joins } from "./events.ts";
import { anyOf, type Evidence, type Pattern, type Proofs } from "./evidence.ts";
import { answered, firstStore } from "./stores.ts";

const CACHED = /^stale-(read|attributes|listing)$/;

/** Proves sentences about files: those that one node writes and another reads, and those that a disk has damaged. */
export const FILE_PROOFS: Proofs = {
  "story-checks-file": (t) =>
    t.cite(t.at, { host: t.text("host"), ...fromDisk(t), aboutFile: (file) => String(file).includes(t.text("file")) }),
  "story-in-table": (t) => t.cite(t.at, flushOf(t)),
  "story-why-table-skipped": (t) => {
    const answer = t.named("answerRecord");
    const pattern = { host: t.text("host"), kind: "table-missing", file: t.text("file") } as const;
    const missing = t.find(pattern, readsFiles(t), answer.index);
    t.that(t.sources.trace.causalPast(answer.event).has(missing.event));
  },
  "story-why-old-epoch": (t) => {
    const [began, stored] = [readsFiles(t), firstStore(t)];
    const { data } = t.find({ host: stored.host, kind: "epoch-began" }, 0, stored.index);
    const epoch = (followed: TraceValue): boolean => Number(followed) >= Number(data.epoch);
    t.none({ host: t.text("host"), kind: "epoch-followed", epoch }, 0, began);
  },
  "story-why-cached": (t) => {
    readsFiles(t);
    const stored = firstStore(t);
    const { time, data } = t.find({ host: t.text("host"), kind: CACHED }, stored.index, t.number("answerRecord"));
    t.that(time - Number(data.age) < (t.all(flushOf(t))[0]?.time ?? Infinity));
  },
  "story-why-not-looked": (t) => {
    const [began, stored] = [readsFiles(t), firstStore(t)];
    t.that(answered(t).invoked - stored.time === t.number("age") && stored.index <= began);
    t.none({ host: t.text("host"), ...fromDisk(t), aboutFile: /MANIFEST|\.log/ }, stored.index, began);
  },
  "story-why-only-in-log": (t) => {
    readsFiles(t);
    const own = { host: t.text("host"), ...fromDisk(t) };
    const looked = t.find({ ...own, aboutFile: /MANIFEST/ }, firstStore(t).index, t.number("answerRecord"));
    t.none(flushOf(t), 0, looked.index);
    t.none({ ...own, aboutFile: /\.log/ }, 0, t.number("answerRecord"));
  },
  "story-why-log-behind": (t) => {
    t.find({ host: t.text("host"), ...fromDisk(t), aboutFile: /\.log/ }, 0, readsFiles(t));
    t.that(answered(t).invoked - firstStore(t).time === t.number("age") && t.number("age") >= 0);
  },
  "story-why-older-files": (t) => t.find(flushOf(t), 0, readsFiles(t)),

  "story-why-file-deleted": (t) => needed(t, { kind: "file-delete-started", file: t.text("file") }),
  "story-why-file-dropped": (t) => {
    const { data } = needed(t, { kind: "version-installed" });
    t.that(dropsTable(data, String(Number.parseInt(t.text("file"), 10))));
  },
  "explain-table-vanished": (t) => {
    const own = { host: t.text("host"), kind: "manifest-read", version: t.number("version") } as const;
    t.that(vanished(t).time - t.find(own, 0, t.at.index).time === t.number("held"));
  },
  "story-manifest-cached": (t) => {
    const table = String(Number.parseInt(t.text("file"), 10));
    const installed = t.all({ kind: "version-installed" }).find(({ data }) => dropsTable(data, table));
    t.find({ host: t.text("host"), kind: CACHED, path: /MANIFEST/ }, t.cite(installed).index, t.at.index);
  },
  "explain-table-stale": (t) => {
    t.find({ host: t.text("host"), kind: "table-opened", file: t.text("file") }, 0, vanished(t).index);
  },
  "explain-stale-version": (t) => {
    served(t, t.number("held"));
    t.find({ kind: "version-installed", version: t.number("version") }, 0, t.at.index);
    t.that(t.number("held") < t.number("version"));
  },
  "explain-unflushed-read": (t) => t.that(flushedAfterRead(t) === undefined),
  "explain-flushed-later": (t) => t.that(t.cite(flushedAfterRead(t)).time - served(t).time === t.number("wait")),
  "explain-cached-log": (t) => {
    const cached = { host: t.text("host"), kind: CACHED, path: t.text("file"), age: t.number("old") };
    t.find(cached, 0, served(t).index);
  },
  "explain-unwritten-log": (t) => t.none(LOG_SYNCED, readsLog(t).index, served(t).index),
  "explain-unproven-log": (t) => {
    const { host, index } = readsLog(t);
    t.find(LOG_SYNCED, t.number("callRecord"), served(t).index);
    const began = t.indexAt(t.operationOf(t.at).invoked);
    t.none({ host, kind: "key-stored", sequence: (each) => Number(each) > t.number("position") }, index, began);
  },
  "explain-locked": (t) => {
    const refused = t.cite(t.at, { host: t.text("host"), code: "DatabaseLockedError" });
    const taken = t.find({ host: t.text("holder"), kind: "lock-taken" }, 0, refused.index);
    t.none({ host: taken.host, kind: /^lock-(lost|released)$/ }, taken.index, refused.index);
    t.that(taken.host !== refused.host && refused.time - taken.time === t.number("held"));
  },
  "explain-foreign-deletion": (t) => {
    const [host, file] = [t.text("other"), t.text("file")];
    const { index } = t.find({ host, kind: "file-deleted", file });
    t.find({ host, kind: "recovery-log-replayed", log: Number.parseInt(file, 10) }, 0, index);
    t.find(unlinkOf(t), 0, index);
  },
  "explain-foreign-manifest": (t) => {
    const made = t.find({ host: t.text("other"), kind: "manifest-created", manifest: t.text("manifest") });
    t.find({ host: t.text("host"), kind: "recovery-started", manifest: t.text("manifest") }, made.index);
    t.none({ host: t.text("host"), kind: "manifest-created", manifest: t.text("manifest") });
  },

  // Other runs prove these. The trace can only confirm that the call came before its loss.
  "story-why-experiment": (t) => {
    const host = t.text("host");
    const loss = t.named("lossRecord", { host, kind: anyOf("disk-crashed", "sync-failed") });
    t.that(t.named("callRecord", { host }).index < loss.index);
  },
  "story-experiment-cured": joins,
  "story-experiment-cured-with-later": joins,
  "story-experiment-and": joins,
  "story-experiment-on": joins,
  "story-sentences": joins,
};

function isDisk(t: Evidence): (host: TraceValue) => boolean {
  return (host) => t.sources.machines.disks.includes(String(host));
}

function fromDisk(t: Evidence): Pattern {
  return { kind: "message-delivered", from: isDisk(t) };
}

function unlinkOf(t: Evidence, file = t.text("file")): Pattern {
  return { host: isDisk(t), kind: "file-unlinked", path: (path) => namesFile(path, file) };
}

/** Matches the writer's versions whose tables contain the change. */
function flushOf(t: Evidence): Pattern {
  const { host, data } = firstStore(t);
  const flushed = (upTo: TraceValue): boolean => Number(upTo) >= Number(data.sequence);
  return { host, kind: "version-installed", database: data.database, flushed };
}

/** Requires that the node which answered loads versions that others wrote. Returns where the read began. */
function readsFiles(t: Evidence): number {
  const began = t.indexAt(answered(t).invoked);
  t.find({ host: t.text("host"), kind: "manifest-read" }, 0, t.number("answerRecord"));
  return began;
}

/** Cites what took a file away, and the later call of the host that needed it. */
function needed(t: Evidence, pattern: Pattern): StoryRecord {
  const gone = t.named("goneRecord", { ...pattern, host: t.text("deleter") });
  t.that(t.named("callRecord", { host: t.text("host") }).time - gone.time === t.number("gap"));
  return gone;
}

function vanished(t: Evidence): StoryRecord {
  const [file, version] = [t.text("file"), t.number("version")];
  const failed = t.cite(t.at, { host: t.text("host"), kind: "get-failed", file, version });
  t.that(t.all(unlinkOf(t), 0, failed.index).some((each) => failed.time - t.cite(each).time === t.number("gap")));
  t.find({ host: t.text("deleter"), kind: "file-delete-started", file }, 0, failed.index);
  return failed;
}

function served(t: Evidence, version?: number): StoryRecord {
  const record = t.named("serveRecord", { host: t.text("host"), kind: "get-served" });
  return version === undefined ? record : t.cite(record, { version });
}

/** Requires that the version of the read lacked the write. Returns the first that has it. */
function flushedAfterRead(t: Evidence): StoryRecord | undefined {
  const { index } = served(t, t.number("held"));
  t.find({ kind: "version-installed", version: t.number("held"), flushed: t.number("flushed") });
  const [flush] = t.all({ kind: "version-installed", flushed: (upTo) => Number(upTo) >= t.number("position") });
  t.that(t.number("flushed") < t.number("position") && (flush?.index ?? Infinity) > index);
  return flush;
}

const LOG_SYNCED: Pattern = { kind: "file-synced", path: /\.log$/ };

/** Requires that the node reads a log on the disk. Returns the store of the write that it has missed. */
function readsLog(t: Evidence): StoryRecord {
  const { index } = served(t);
  t.find({ host: t.text("host"), ...fromDisk(t), aboutFile: /\.log/ }, 0, index);
  return t.find({ kind: "key-stored", sequence: t.number("position") }, t.number("callRecord"), index);
}
