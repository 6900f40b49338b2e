import { expect } from "vitest";
import type { Sentences } from "../slide-facts.ts";

const FIRST = "L0 a=1 b=1 c=1";
const SECOND = "L0 a=2 d=1 e=1";
const MERGED = "L1 a=2 b=1 c=1 d=1 e=1";
const TABLE = "{table.path}";

export const STORAGE: Readonly<Record<string, Sentences>> = {
  "lsm-tree": {
    data: "safe",
    steps: {
      "first: a write is in the log and in memory": (slide) => {
        expect(slide.log()).toEqual("c=1");
        expect(slide.memory()).toEqual("c=1");
      },
      "sorted: the log keeps the order of arrival": (slide) => {
        expect(slide.log()).toEqual("c=1 a=1 b=1");
        expect(slide.memory()).toEqual("a=1 b=1 c=1");
      },
      "flushing: full memory is frozen and written out": (slide) => {
        expect(slide.store("primary").frozen.length).toEqual(3);
        expect(slide.memory()).toEqual("");
        expect(slide.tables("writing").length).toEqual(1);
      },
      "table: the table replaces the log": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST]);
        expect(slide.log()).toEqual("e=1");
      },
      "twice: a key has two versions": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST]);
        expect(slide.log()).toEqual("e=1 a=2");
        expect(slide.memory()).toEqual("a=2 e=1");
      },
      "newest: memory answers without a table": (slide) => {
        expect(slide.client("alice")).toEqual("read a=2 ok");
        expect(slide.events("table-opened")).toEqual([]);
      },
      "older: an older key needs the table": (slide) => {
        expect(slide.client("alice")).toEqual("read b=1 ok");
        expect(slide.events("table-opened").length).toEqual(1);
      },
      "merging: two tables are being merged": (slide) => {
        expect(slide.tables("merging")).toEqual([FIRST, SECOND]);
        expect(slide.tables("writing")).toEqual(["L1"]);
      },
      "done: only the newest versions remain": (slide) => {
        expect(slide.tables("live")).toEqual([MERGED]);
        expect(slide.tables("deleted").length).toEqual(2);
      },
    },
  },
  "write-path": {
    data: "safe",
    steps: {
      "cached: the write is not on disk yet": (slide) => {
        expect(slide.cell("primary", "x=1")?.state).toEqual("unsynced");
        expect(slide.client("alice")).toEqual("write x=1 waiting");
      },
      "answered: most of the wait was for the disk": (slide) => {
        const arrived = slide.events("message-delivered", "primary").at(-1)?.time ?? NaN;
        const forTheDisk =
          (slide.stop("synced").time - arrived) / (slide.stop("answered").time - slide.stop("asked").time);
        expect(slide.cell("primary", "x=1")?.state).toEqual("durable");
        expect(slide.client("alice")).toEqual("write x=1 ok");
        expect(forTheDisk).toBeGreaterThan(0.5);
      },
      "second: the next write is only cached": (slide) => {
        expect(slide.cell("primary", "y=2")?.state).toEqual("unsynced");
        expect(slide.client("alice")).toEqual("write y=2 waiting");
      },
      "dark: only the synced write survives": (slide) => {
        expect(slide.roles).toEqual(["off"]);
        expect(slide.memory()).toEqual("");
        expect(slide.log()).toEqual("x=1");
      },
      "kept: the confirmed write is read back": (slide) => {
        expect(slide.tables("live")).toEqual(["L0 x=1"]);
        expect(slide.client("bob")).toEqual("read x=1 ok");
      },
      "missing: the unconfirmed write is gone": (slide) => {
        expect(slide.client("alice")).toEqual("write y=2 unknown");
        expect(slide.client("bob")).toEqual("read y ok");
      },
    },
  },
  "compaction-crash": {
    data: "safe",
    steps: {
      "due: two tables overlap": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST, SECOND]);
        expect(slide.log()).toEqual("f=1");
        expect(slide.memory()).toEqual("f=1");
      },
      "writing: the merged table is being written": (slide) => {
        expect(slide.tables("merging")).toEqual([FIRST, SECOND]);
        expect(slide.tables("writing")).toEqual(["L1"]);
      },
      "dark: the new table was never synced": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST, SECOND]);
        expect(slide.tables("unfinished").length).toEqual(1);
        expect(slide.log()).toEqual("f=1");
        expect(
          slide.events("file-synced").filter(({ data }) => data["path"] === slide.named("{writing.path}")),
        ).toEqual([]);
      },
      "opened: recovery drops the unfinished table": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST, SECOND, "L0 f=1"]);
        expect(slide.tables("unfinished")).toEqual([]);
      },
      "rewriting: the merge begins again in another file": (slide) => {
        expect(slide.tables("merging")).toEqual([FIRST, SECOND]);
        expect(slide.tables("live")).toEqual(["L1 f=1"]);
        expect(slide.named("{rewriting.path}")).not.toBe(slide.named("{writing.path}"));
      },
      "again: the merged table replaces the old ones": (slide) => {
        expect(slide.tables("obsolete").length).toEqual(2);
        expect(slide.tables("live")).toEqual([MERGED, "L1 f=1"]);
      },
      "read: nothing is lost": (slide) => {
        expect(slide.tables("deleted").length).toEqual(2);
        expect(slide.tables("live")).toEqual([MERGED, "L1 f=1"]);
        expect(slide.client("bob")).toEqual("read a=2 ok");
      },
    },
  },
  "vanishing-table": {
    data: "broken",
    steps: {
      "flushed: only the primary knows the table": (slide) => {
        expect(slide.tables("live")).toEqual([FIRST]);
        expect(slide.tables("live", "replica-1")).toEqual([]);
        expect(slide.memory("replica-1")).toEqual("");
      },
      "listed: the replica lists the table without opening it": (slide) => {
        expect(slide.file(TABLE)?.holders).toEqual(["primary", "replica-1"]);
        expect(slide.events("table-opened", "replica-1")).toEqual([]);
      },
      "merged: the replica misses the merge": (slide) => {
        expect(slide.tables("merging")).toEqual([FIRST, SECOND]);
        expect(slide.tables("live", "replica-1")).toEqual([FIRST]);
      },
      "deleted: the file is gone, and nobody told the replica": (slide) => {
        expect(slide.file(TABLE)?.state).toEqual("gone");
        expect(slide.file(TABLE)?.holders).toEqual(["replica-1"]);
        expect(slide.events("table-opened", "replica-1")).toEqual([]);
        expect(slide.events("message-delivered", "replica-1").filter(({ data }) => data["from"] === "primary")).toEqual(
          [],
        );
      },
      "failed: the read misses its table": (slide) => {
        expect(slide.client("reader")).toEqual("read b failed");
        expect(slide.named("{failed.code}")).toEqual("table-missing");
        expect(slide.tables("live")).toEqual([MERGED]);
      },
      "1.read: the primary keeps the table for the replica": (slide) => {
        expect(slide.events("message-delivered", "primary").some(({ data }) => data["from"] === "replica-1")).toEqual(
          true,
        );
        expect(slide.client("reader")).toEqual("read b=1 ok");
        expect(slide.tables("obsolete")).toEqual([FIRST]);
        expect(slide.file("/db/{kept.file}")?.holders).toEqual(["replica-1"]);
      },
    },
  },
  "shared-disk": {
    data: "allowed",
    steps: {
      "first: both nodes use the same file": (slide) => {
        expect(slide.value("primary", "x")).toEqual("old");
        expect(slide.value("replica-1", "x")).toEqual("old");
        expect(slide.file("/db/{opened.file}")?.holders).toEqual(["primary", "replica-1"]);
      },
      "written: the new value is in the log and in memory": (slide) => {
        expect(slide.log()).toEqual("c=1 x=new");
        expect(slide.memory()).toEqual("c=1 x=new");
        expect(slide.client("writer")).toEqual("write x=new ok");
      },
      "outdated: the replica returns the old value": (slide) => {
        expect(slide.memory("replica-1")).toEqual("");
        expect(slide.memory()).toEqual("c=1 x=new");
        expect(slide.client("reader")).toEqual("read x=old ok");
      },
      "1.read: the replica has the new value in memory": (slide) => {
        expect(slide.memory("replica-1")).toEqual("c=1 x=new");
        expect(slide.client("reader")).toEqual("read x=new ok");
        expect(slide.scene.disks.length).toEqual(1);
      },
    },
  },
};
