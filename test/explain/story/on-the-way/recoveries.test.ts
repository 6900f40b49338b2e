// @module-tag slow
import { expect, test } from "vitest";
import type { Story } from "../../../../explain/story/story.ts";
import { designOf, storeSource } from "../../../programs/node/hosted/support.ts";
import { ask, faultOn, tell } from "../replication/servers.ts";
import { listFacts } from "../told.ts";

const WRITE = { op: "write", key: "k", value: "v1", bytes: 12 } as const;
const KILL = faultOn(["n0"], 50, 10, { kind: "kill" });

/** Tells how a store loses a write after a kill, if it keeps its log in a folder and does `recover` at a restart. */
function tellRecovery(recover: string): Promise<Story> {
  const start = `if (fs.existsSync("/data/stream")) { ${recover} } fs.mkdirSync("/data/stream/a/b", { recursive: true });`;
  const source = storeSource().replace(
    'const log = fs.openSync("/data/log"',
    `${start} const log = fs.openSync("/data/stream/a/b/log"`,
  );
  return tell(designOf(source), [ask(20, "n0", WRITE), ask(200, "n0", { op: "read", key: "k" })], [KILL]);
}

const listEvents = (story: Story) => listFacts(story).flatMap((fact) => (fact.kind === "event" ? fact.data : []));

test("a folder that a recovery removes is one step, with its line of the log and without the calls that probe it", async () => {
  // Go's os.RemoveAll tries to remove each folder before it looks into it.
  const story = await tellRecovery(`
    console.log("deleting the stream");
    (function remove(path) {
      try { return fs.rmdirSync(path); } catch (error) { if (error.code === "ENOTDIR") return fs.unlinkSync(path); }
      for (const name of fs.readdirSync(path)) remove(path + "/" + name);
      fs.rmdirSync(path);
    })("/data/stream");`);
  const removed = listFacts(story).filter((fact) => fact.kind === "folder-removed");
  expect(removed.map(({ path }) => path)).toEqual(["/data/stream"]);
  expect(listEvents(story).map(({ line }) => line)).toContain("deleting the stream");
  expect(listEvents(story).map(({ code }) => code)).not.toContain("ENOTEMPTY");
});

test("a file that a sentence calls by its new name has the step of its rename", async () => {
  const story = await tellRecovery(`fs.renameSync("/data/stream/a/b/log", "/data/stream/a/b/log.repair");`);
  expect(story.why).toMatchObject({ kind: "damage", path: "/data/stream/a/b/log.repair" });
  expect(listEvents(story).map(({ kind }) => kind)).toContain("file-renamed");
});

test("a folder that is renamed before its removal is still the one that had the change", async () => {
  const story = await tellRecovery(`
    fs.renameSync("/data/stream", "/data/.stream");
    fs.rmSync("/data/.stream", { recursive: true });`);
  const removed = listFacts(story).filter((fact) => fact.kind === "folder-removed");
  expect(removed.map(({ path }) => path)).toEqual(["/data/.stream"]);
});
