import { expect, test } from "vitest";
import { SECOND } from "../../../host/time.ts";
import { Film } from "../../../explain/picture/film.ts";
import { momentAtTime } from "../../../explain/facts/history.ts";
import { readRaftChecks } from "../../../explain/picture/raft-checks.ts";
import { carryOut } from "../../../report-ui/engine-room/carry-out.ts";
import { parseLessons } from "../../../report-ui/lesson/lesson.ts";
import { sessionOf } from "../../../report-ui/playground/session-address.ts";
import { planOfSession, USER } from "../../../report-ui/playground/session-plan.ts";
import { readLessons } from "../../../tooling/build-page.js";
import { around } from "./node-engine.ts";

const lessons = parseLessons(readLessons());

/** Does a lesson's exercise in the playground, an act every three seconds. Returns the reader's answers and the last picture. */
async function exercise(name: string, acts: string) {
  const { design = "", nodes = 3, requests = "" } = lessons.find(({ id }) => id === name)?.exercise ?? {};
  const did = acts.split(" ").map((act, place) => `${(place + 1) * 3 * SECOND}.${act}`);
  const { session, invalid } = sessionOf({ design, requests, nodes: String(nodes), did: did.join("_") });
  const { recording, faultsFrom } = await carryOut(
    { subject: { plan: planOfSession(session) }, wanted: "recording" },
    around,
  );
  if (invalid !== undefined || recording === undefined) throw new Error(`the playground refuses ${acts}`);
  const answers = recording.records
    .filter(({ host, data }) => host === USER && ["client-answered", "client-refused"].includes(data.kind))
    .slice(0, acts.match(/write|read|pay/g)?.length);
  // One second after the last act, the closing reads of the session have not begun.
  const end = momentAtTime(faultsFrom + (did.length * 3 + 1) * SECOND, recording.records);
  return {
    scene: new Film(recording, { keys: ["x", "z", "paid"] }).at(end),
    requests: readRaftChecks(recording).requestsAt(end),
    fenced: readRaftChecks(recording).fencedAt(end),
    answers: answers.map(({ data }) => (data.kind === "client-answered" ? data["value"] : "none")),
    store: new Film(recording, { keys: ["x"] }).at(answers.at(-1)?.index ?? 0).nodes[0]?.stores[0],
  };
}

test("a value that is written until a table appears is in both, and memory answers", async () => {
  const { answers, store } = await exercise("lsm-tree", `${"write.x ".repeat(6)}read.x`);
  expect([answers.at(-1), store?.memory[0]?.value]).toEqual(["6", "6"]);
  expect(store?.tables.map(({ values }) => values[0]?.outdated)).toEqual([true]);
});

test("three restarts, each after a write, end in a compaction and keep the value", { tags: ["slow"] }, async () => {
  const { answers, store } = await exercise("compaction-crash", `${"write.x off.primary on.primary ".repeat(3)}read.x`);
  expect(answers.at(-1)).toBe("3");
  expect(store?.tables.filter(({ state }) => state === "live").map(({ level }) => level)).toEqual([1]);
});

test("five Raft nodes can spare two", { tags: ["slow"] }, async () => {
  const acts = "off.node-1 write.x off.node-2 write.x off.node-3 write.x on.node-3 write.x";
  expect((await exercise("election", acts)).answers).toEqual(["1", "2", "none", "4"]);
});

test("a suspended leader that wakes is refused for its term, and steps down", { tags: ["slow"] }, async () => {
  const leaderAfter = async (acts: string) =>
    (await exercise("lease", acts)).scene.nodes.find(({ role, power }) => role === "leader" && power === "on")?.host;
  const old = await leaderAfter("write.x");
  const elected = await leaderAfter(`write.x suspend.${old} write.x`);
  const { fenced, scene } = await exercise("lease", `write.x suspend.${old} cut.${old}.${elected} wake.${old}`);
  expect(fenced).toMatchObject([{ kind: "heartbeat", from: old, term: 1, receiverTerm: 2 }]);
  expect(scene.nodes.filter(({ role }) => role === "leader").map(({ host }) => host)).toEqual([elected]);
  expect(scene.nodes.map(({ stores }) => stores[0].term)).toEqual([2, 2, 2]);
});

test("a retry with the same ID is skipped, and one with a new ID counts again", { tags: ["slow"] }, async () => {
  const { answers, requests, scene } = await exercise(
    "retry",
    "pay.paid pay-lose-first.paid pay-lose-all.paid pay-again.paid",
  );
  expect(answers).toEqual(["1", "1", "none", "1"]);
  expect(requests.map(({ isRepeated }) => isRepeated)).toEqual([false, false, true, false, false]);
  expect(requests[2].id).toBe(requests[1].id);
  expect(scene.nodes[0].stores[0].memory).toMatchObject([{ key: "paid", value: "4" }]);
});

test("two machines take the majority from the shard of z, but not from that of x", { tags: ["slow"] }, async () => {
  const { scene } = await exercise("why-shard", "write.x write.z");
  const holdersOf = (key: string) =>
    scene.nodes
      .filter(({ stores }) => stores.some(({ memory }) => memory.some((pair) => pair.key === key)))
      .map(({ host }) => host);
  const onlyZ = holdersOf("z").filter((host) => !holdersOf("x").includes(host));
  const both = holdersOf("z").filter((host) => holdersOf("x").includes(host));
  expect([scene.ranges.length, onlyZ.length, both.length]).toEqual([3, 1, 2]);
  for (const host of both) {
    const { answers } = await exercise("why-shard", `write.x write.z off.${onlyZ[0]} off.${host} write.z write.x`);
    expect(answers, host).toEqual(["1", "2", "none", "4"]);
  }
});
