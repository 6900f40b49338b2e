// @module-tag slow
import { expect, test } from "vitest";
import { OpenFlag } from "../../../../host/file-system.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import type { Fault, PlannedFault } from "../../../../runs/faults/fault.ts";
import { planned } from "../../../runs/support/faulty-cluster.ts";
import { text } from "../../../sim/fs/support/world.ts";
import { findSeed } from "../../../support/find-seed.ts";
import { saying } from "../../../support/saying.ts";
import { atCall, atEnd, KILL, POWER_LOSS, tellStore, type Files, type Store } from "./store.ts";
import { listFacts } from "../told.ts";

type Save = Store["save"];

const CURED = "experiment-cured";
const ALWAYS = 1_000_000;
const duringFirstWrite = (fault: Fault): PlannedFault => planned(fault, { at: 5, lasts: 10 });
const failedSync = (mode: "marked-clean" | "stays-dirty") =>
  planned({ kind: "sync-failure", mode, perMillion: ALWAYS, times: 1 }, { at: 15, lasts: 50 });

const correct: Save = (files, record) => files.appendSynced("/log", record);
const unsynced: Save = (files, record) => files.append("/log", record);
const inPlace: Save = (files, _, all) => files.appendSynced("/log", all, OpenFlag.TRUNCATE);
const ignoresErrors: Save = (...all) => correct(...all).catch(() => {});

/** Logs the first record correctly. The second one makes the node compact its log. */
const compacting =
  (compact: (files: Files, all: string) => Promise<unknown>): Save =>
  (files, record, all) =>
    record === all ? correct(files, record, all) : compact(files, all);

/** Does not start if its log ends in a part of a record. */
async function loadStrictly(files: Files): Promise<string> {
  const log = await files.read("/log");
  if (!/^([a-z]+=value-\d\|\d+\|;)*$/.test(log)) throw new Error("damaged log");
  return log;
}

/** The seed decides whether an interrupted call takes effect, and what a power loss keeps. */
const tellFirst = (store: Store, faults: PlannedFault[]) => findSeed((seed) => tellStore(store, faults, seed), Boolean);

test.each<[string, Save, PlannedFault[], string[]]>([
  ["no sync", unsynced, [atEnd(POWER_LOSS)], ["relied-acknowledged", "sync-none"]],
  [
    "a sync before the write",
    (files, record) => files.open("/log").then((log) => log.sync().then(() => files.append("/log", record))),
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-none"],
  ],
  [
    "a write after the answer",
    async (files, record) => void files.host.clock.sleep(MILLISECOND).then(() => files.append("/log", record)),
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged-unwritten", "sync-none"],
  ],
  [
    "a sync that begins before the write",
    async (files, record) => {
      const synced = (await files.append("/log", record.slice(0, 1))).sync();
      await Promise.all([synced, files.append("/log", record.slice(1))]);
    },
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-early"],
  ],
  [
    "a sync of another range",
    async (files, record) => (await files.append("/log", record)).syncRange(8192, 1),
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-short"],
  ],
  [
    "a repeated sync",
    (files, record) => files.append("/log", record).then((log) => log.sync().catch(() => log.sync())),
    [failedSync("marked-clean"), atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-dropped"],
  ],
  [
    "an ignored failure of a sync",
    ignoresErrors,
    [failedSync("stays-dirty"), atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-failed"],
  ],
  [
    "a new file in an unsynced folder",
    (files, record) => files.appendSynced("/table", record),
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-none"],
  ],
  [
    "a new file of which nothing is synced",
    (files, record) => files.append("/table", record),
    [atEnd(POWER_LOSS)],
    ["relied-acknowledged", "sync-none"],
  ],
  [
    "a rename without a sync",
    compacting(async (files, all) => {
      await files.append("/new", all);
      await files.fs.rename("/new", "/log");
      await files.fs.syncDirectory("/");
    }),
    [atEnd(POWER_LOSS)],
    ["relied-renamed", "sync-none"],
  ],
  [
    "a log that is removed before its table is durable",
    compacting(async (files, all) => {
      await files.append("/table", all);
      await files.fs.unlink("/log").catch(() => {});
      await files.fs.syncDirectory("/");
    }),
    [atEnd(POWER_LOSS)],
    ["relied-gave-up", "sync-none"],
  ],
  [
    "a log that is emptied before its table is written",
    compacting(async (files, all) => {
      await (await files.open("/log", OpenFlag.TRUNCATE)).sync();
      await files.appendSynced("/table", all);
    }),
    [atEnd(POWER_LOSS)],
    ["relied-gave-up-first", "sync-none"],
  ],
  [
    "a rewrite in place",
    inPlace,
    [atCall({ kind: "power-loss" }, "pwrite", "ends")],
    ["relied-rewritten", "sync-under-way"],
  ],
])("an experiment proves %s, also if the values are encoded", async (name, save, faults, said) => {
  expect((await tellFirst({ save }, faults)).said).toEqual([...said, CURED]);
  const encoded = await tellFirst({ save, encodes: true }, faults);
  // Without its bytes, nothing shows that a write after the answer is the first one of the change.
  const expected = name === "a write after the answer" ? ["relied-acknowledged", "sync-none"] : said;
  expect(encoded.said).toEqual([...expected, CURED]);
});

test("the sync with which Faultline makes a first start durable does not count for a later write", async () => {
  const story = await tellFirst({ save: unsynced, firstRecord: "zero=value-0|0|;" }, [atEnd(POWER_LOSS)]);
  expect(story.said).toEqual(["relied-acknowledged", "sync-none", CURED]);
});

test("the story names the file and its write, and no other file that the power loss has harmed", async () => {
  const save: Save = (files, record) => files.append("/harmless", "notes").then(() => files.append("/log", record));
  const story = await tellFirst({ save }, [atEnd(POWER_LOSS)]);
  const write = { kind: "change-written", key: "first", path: "/data/log", start: 0 };
  expect(listFacts(story.story)).toContainEqual(expect.objectContaining(write));
  expect(story.story.why).toMatchObject({ proof: { spared: [{ of: "data", path: "/data/log" }] } });
  expect(story.text).not.toContain("harmless");
  expect(story.experiments).toBe(1);
});

test("the step of a sync that follows a failed one does not call the file durable", async () => {
  const save: Save = (files, record) => files.append("/log", record).then((log) => log.sync().catch(() => log.sync()));
  const { text } = await tellFirst({ save }, [failedSync("marked-clean"), atEnd(POWER_LOSS)]);
  expect(text).toMatch(saying("story-synced-next"));
});

test("the first experiment spares the lost write, and not a folder whose sync had failed before it", async () => {
  const replaceLog = async (files: Files, all: string) => {
    const file = await files.append("/log.new", all);
    await files.fs.rename("/log.new", "/log");
    await files.fs.syncDirectory("/");
    await file.sync();
  };
  const save: Save = (files, record, all) =>
    record === all ? replaceLog(files, all).catch(() => replaceLog(files, all)) : unsynced(files, record, all);
  const ofFolder = duringFirstWrite({ kind: "sync-failure", mode: "marked-clean", perMillion: ALWAYS, times: 1 });
  const story = await tellFirst({ save }, [ofFolder, atEnd(POWER_LOSS)]);
  expect(story.said).toEqual(["relied-acknowledged", "sync-none", CURED]);
  expect(story.experiments).toBe(1);
});

test("a short write of the lost change has only one step", async () => {
  const faults = [duringFirstWrite({ kind: "short-transfer", perMillion: ALWAYS }), atEnd(KILL)];
  const { text } = await tellFirst({ save: correct }, faults);
  expect(String(text).match(new RegExp(saying("event-file-written-short"), "g"))).toHaveLength(1);
  expect(text).not.toMatch(saying("story-change-written"));
});

test("a node that cannot start after a torn write is not told that a sync is missing", async () => {
  const torn = [atCall({ kind: "power-loss" }, "pwrite", "ends")];
  const { said } = await tellFirst({ save: correct, load: loadStrictly }, torn);
  expect(said).toEqual(["torn", "sync-under-way", CURED]);
});

/** The power fails in the first write. The second one follows when its client has given up, and a kill ends the run. */
const TEARS_FIRST_WRITE = [
  { ...atCall({ kind: "power-loss" }, "pwrite", "ends"), at: 0 },
  planned(KILL, { at: 2500, lasts: 10 }),
];

test("a write behind a torn one is put down to the recovery, after a run with other timing", async () => {
  const { said, experiments } = await tellFirst({ save: correct }, TEARS_FIRST_WRITE);
  expect(said).toEqual(["torn", "sync-under-way", "written-behind", CURED]);
  expect(experiments).toBe(2);
});

test("an earlier torn write is no suspect if the node itself removes the change before its next start", async () => {
  const save: Save = async (files, record, all) => {
    await correct(files, record, all);
    await files.open("/log", OpenFlag.TRUNCATE).then((log) => log.sync());
  };
  const { said, experiments } = await tellFirst({ save }, [
    { ...TEARS_FIRST_WRITE[0], fault: POWER_LOSS },
    TEARS_FIRST_WRITE[1],
  ]);
  expect([said, experiments]).toEqual([["given-up"], 0]);
});

test("a node that cannot start without a file that it never synced is told so", async () => {
  const save: Save = (files, record, all) => files.append("/index", "1").then(() => correct(files, record, all));
  const load = async (files: Files): Promise<string> => {
    if ((await files.read("/index")) === "") throw new Error("no index");
    return files.read("/log");
  };
  const synced: Save = (files, ...rest) => save(files, ...rest).then(() => files.fs.syncDirectory("/"));
  const { said } = await tellFirst({ save: synced, load }, [atEnd(POWER_LOSS)]);
  expect(said).toEqual(["relied-not", "sync-none", CURED]);
});

test.each<[string, Store, PlannedFault[], string[]]>([
  ["a value that stays in memory", { save: async () => {} }, [atEnd(KILL)], ["unwritten"]],
  [
    "a write after the answer that is never completed",
    {
      save: async (files, record) =>
        void files.host.clock.sleep(MILLISECOND).then(() => files.append("/log.new", record)),
      load: async () => "",
    },
    [atEnd(KILL)],
    ["written-late"],
  ],
  [
    "an ignored error",
    { save: ignoresErrors },
    [duringFirstWrite({ kind: "disk-full" }), atEnd(KILL)],
    ["error-acknowledged"],
  ],
  [
    "a log that is given up after an error",
    {
      async save(files, record, all) {
        if (record !== all) return;
        await ignoresErrors(files, record, all);
        await files.host.clock.sleep(20 * MILLISECOND);
        await correct(files, record, all);
      },
    },
    [duringFirstWrite({ kind: "disk-full" }), atEnd(KILL)],
    ["unwritten", "error-before"],
  ],
  [
    "a failed read that a start takes for an empty log",
    { save: correct },
    [
      atEnd(KILL),
      {
        ...planned({ kind: "disk-error", code: "EIO", when: "before", perMillion: ALWAYS }, { at: 100, lasts: 50 }),
        on: { role: "node", choice: 0 },
        trigger: { step: { call: "open", edge: "begins", file: "log" }, nth: 1 },
      },
    ],
    ["error-in-start"],
  ],
  [
    "an ignored short write",
    { save: correct },
    [duringFirstWrite({ kind: "short-transfer", perMillion: ALWAYS }), atEnd(KILL)],
    ["short-acknowledged"],
  ],
  ["a kill after a truncation", { save: inPlace }, [atCall(KILL, "open", "ends")], ["emptied"]],
  [
    "a compaction that skips a key",
    {
      save: compacting((files, all) => files.appendSynced("/log", all.slice(all.indexOf("second")), OpenFlag.TRUNCATE)),
    },
    [atEnd(KILL)],
    ["given-up"],
  ],
  [
    "a removed log that a power loss brings back",
    {
      save: compacting((files) => files.fs.unlink("/log")),
      load: async () => "",
    },
    [atEnd(POWER_LOSS)],
    ["given-up"],
  ],
  [
    "a write to a removed file",
    {
      async save(files, record) {
        const log = await files.open("/log");
        await files.fs.unlink("/log");
        await log.write(text(record), 0, record.length, 0);
      },
    },
    [atEnd(KILL)],
    ["nameless"],
  ],
  [
    "a recovery that reads nothing, beside a harmless loss",
    { save: (files, ...rest) => correct(files, ...rest).then(() => files.append("/notes", "1")), load: async () => "" },
    [atEnd(POWER_LOSS)],
    ["overlooked"],
  ],
])("the cause is %s, and no missing sync", async (_, store, faults, said) => {
  const told = await tellFirst(store, faults);
  expect(told.said).toEqual(said);
  expect(told.story).toMatchObject({ explained: true, why: { kind: "damage" } });
});

test("a change that was overwritten before a restart is named, also if only its key can be recognized", async () => {
  const save: Save = (files, record) => files.appendSynced("/log", record.replace(/=.*/, ";"), OpenFlag.TRUNCATE);
  const told = await tellFirst({ save }, [atEnd(KILL)]);
  const why = { how: "given-up", key: "first", act: { how: "truncated", path: "/data/log" } };
  expect(told.story).toMatchObject({ why });
});

test("an experiment in which the read no longer takes place proves nothing", async () => {
  const load = async (files: Files): Promise<string> => {
    if ((await files.read("/log")) !== "") throw new Error("cannot read any record");
    return "";
  };
  expect((await tellFirst({ save: unsynced, load }, [atEnd(POWER_LOSS)])).said).toEqual(["experiment-unclear"]);
});

test("a store that syncs each write and is restored from a snapshot gets no story of a power loss", async () => {
  const told = await tellFirst({ save: correct }, [atEnd({ kind: "restore", age: 85 * MILLISECOND })]);
  const faults = listFacts(told.story).filter((fact) => fact.kind === "fault");
  expect(faults).toMatchObject([{ event: { data: { kind: "disk-restored" } } }]);
  expect(told.said).toEqual([]);
});
