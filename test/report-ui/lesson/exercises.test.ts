import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { Film } from "../../../explain/picture/film.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { parseLessons } from "../../../report-ui/lesson/lesson.ts";
import { sessionOf } from "../../../report-ui/playground/session-address.ts";
import { planOfSession, USER } from "../../../report-ui/playground/session-plan.ts";
import { readLessons } from "../../../tooling/build-page.js";
import { around } from "./node-engine.ts";

const lessons = parseLessons(readLessons());

/** Does a lesson's exercise in the playground, an act every three seconds. Returns the reader's answers and the last picture. */
async function exercise(name: string, acts: string, otherDesign?: string) {
  const { design = "", nodes = 3 } = lessons.find(({ id }) => id === name)?.exercise ?? {};
  const did = acts.split(" ").map((act, place) => `${(place + 1) * 3 * SECOND}.${act}`);
  const { session, invalid } = sessionOf({ design: otherDesign ?? design, nodes: String(nodes), did: did.join("_") });
  const { recording } = await carryOut({ subject: { plan: planOfSession(session) }, wanted: "recording" }, around);
  if (invalid !== undefined || recording === undefined) throw new Error(`the playground refuses ${acts}`);
  const answers = recording.records
    .filter(({ host, data }) => host === USER && ["client-answered", "client-refused"].includes(data.kind))
    .slice(0, acts.match(/write|read/g)?.length);
  return {
    answers: answers.map(({ data }) => (data.kind === "client-answered" ? data["value"] : "none")),
    leader: recording.records.findLast(({ data }) => data.kind === "became-leader")?.host,
    copies: recording.records.filter(({ data }) => data.kind === "key-stored" && data["key"] === "x").length,
    store: new Film(recording, { keys: ["x"] }).at(answers.at(-1)?.index ?? 0).nodes[0]?.stores[0],
  };
}

test("a value that is written until a table appears is in both, and memory answers", async () => {
  const { answers, store } = await exercise("lsm-tree", `${"write.x ".repeat(6)}read.x`);
  expect([answers.at(-1), store?.memory[0]?.value]).toEqual(["6", "6"]);
  expect(store?.tables.map(({ values }) => values[0]?.outdated)).toEqual([true]);
});

test("three restarts, each after a write, end in a compaction and keep the value", async () => {
  const { answers, store } = await exercise("compaction-crash", `${"write.x off.primary on.primary ".repeat(3)}read.x`);
  expect(answers.at(-1)).toBe("3");
  expect(store?.tables.filter(({ state }) => state === "live").map(({ level }) => level)).toEqual([1]);
});

test("five Raft nodes can spare two", { tags: ["slow"] }, async () => {
  const acts = "off.node-1 write.x off.node-2 write.x off.node-3 write.x on.node-3 write.x";
  expect((await exercise("election", acts)).answers).toEqual(["1", "2", "none", "4"]);
});

test("a leader that is cut off answers no read once its lease is over", { tags: ["slow"] }, async () => {
  const { leader } = await exercise("lease", "write.x");
  expect((await exercise("lease", `write.x isolate.${leader} read.x.${leader}`)).answers).toEqual(["1", "none"]);
});

test("a write that has given up still happens", { tags: ["slow"] }, async () => {
  expect((await exercise("retry", "isolate.node-1 write.x rejoin.node-1 read.x")).answers).toEqual(["none", "1"]);
});

test("three of five machines store a key with shards, and all five with Raft", { tags: ["slow"] }, async () => {
  expect((await exercise("why-shard", "write.x")).copies).toBe(3);
  expect((await exercise("why-shard", "write.x", "raft:read-index")).copies).toBe(5);
});
