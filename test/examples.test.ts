// @module-tag slow
import { expect, test } from "vitest";
import { kafka } from "../examples/kafka/kafka.ts";
import quorum, { quorumStore } from "../examples/quorum/quorum.ts";
import { slateDb } from "../examples/slatedb/slatedb.ts";
import { assertHolds } from "../library/test/index.ts";
import { render } from "../messages/render.ts";
import { Film } from "../explain/picture/film.ts";
import type { Story } from "../explain/story/story.ts";
import { ownTopologies } from "../scenarios/definition/own-topologies.ts";
import failover from "../cli/project/templates/designs/failover.ts";
import raft from "../cli/project/templates/designs/raft.ts";
import { completeTopology, type Design } from "../topologies/definition/design.ts";
import { liesOfStory } from "./report-ui/story/story-lies.ts";
import { outcomeOf, recorded } from "./explain/support/recorded.ts";
import { word } from "../explain/story/words/word.ts";

const [SEEDS, SLOW] = [10, { tags: ["slow"] }];

/** Records the first seed in which a design loses a write, or has another kind of finding. */
async function findLoss(scenario: string, id: string, design: Design, sought = "lost-write") {
  ownTopologies.add(id, completeTopology({ ...design, id }));
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { findings, healedAt } = await outcomeOf(scenario, id, seed, "verdict");
    if (!findings.some(({ kind }) => kind === sought)) continue;
    const run = await recorded(scenario, id, seed);
    expect([...liesOfStory(run, run.story as Story, healedAt)]).toEqual([]);
    const told = run.story?.steps.flatMap((step) => [step, ...(step.causes ?? [])]);
    return { run, steps: told?.map(({ fact }) => render(word(fact))).join("\n") };
  }
  throw new Error(`${scenario} finds no ${sought} of ${id}`);
}

test("a Kafka follower truncates a write and takes over, in the story and in the picture", SLOW, async () => {
  const { run, steps } = await findLoss("hazard-crash", "./kafka.ts", kafka("high-watermark"));
  expect(steps).toMatch(/(node-\d): decides truncate: to-high-watermark.*\1 truncates.*\1 takes over as .*, without/s);
  expect(run.story?.cause?.kind).toBe("led-after-loss");
  const takeover = run.story?.steps.find(({ fact }) => fact.kind === "took-over" && fact.lacks);
  const [[successor], { key, value }] = [takeover.hosts, run.story.copies];
  const cutRecord = run.story?.copies?.changes.find(({ host, lostBy }) => host === successor && lostBy)?.record;
  const film = new Film(run, { keys: [String(key)] });
  const entryAt = (record: number) => {
    const node = film.at(record).nodes.find(({ host }) => host === successor);
    return node?.stores[0]?.log?.find(({ pairs }) => pairs[0]?.value === value)?.state;
  };
  expect([film.index.startOfStep(Number(cutRecord)) - 1, takeover.record].map(entryAt)).toEqual(["durable", "lost"]);
});

test("a stalled SlateDB writer takes the place of a fence that the collector has deleted", SLOW, async () => {
  const { steps } = await findLoss("hazard-partition", "./slatedb.ts", slateDb("collected"));
  expect(steps).toMatch(/stores (wal\/\d+) = fence .*deletes \1 .*stores \1 = \S+ for (node-\d).*✔ by \2/s);
});

test.for([
  ["wall-clock", { usesWallClock: true }],
  ["no-write-back", { writesBack: false }],
] as const)("the story of the flaw %s names the replicas of a quorum, and no primary", SLOW, async ([name, flaw]) => {
  const { run, steps } = await findLoss("hot-key", `./${name}.ts`, quorumStore(flaw), "nonlinearizable");
  const messages = run.story.steps.flatMap(({ causes = [] }) => causes.map(({ fact }) => fact));
  const replies = messages.filter(({ content }) => content.data.aboutType === "Fetch" && content.carries.length > 0);
  expect(new Set(replies.map(({ from }) => from)).size).toBeGreaterThan(1);
  expect(steps).not.toMatch(/\bprimary/);
});

test.for([
  ["the store with quorums", quorum],
  ["Kafka with leader epochs", kafka("leader-epoch")],
  ["SlateDB with kept fences", slateDb("kept")],
  ["the template with a failover", failover],
  ["the template of Raft", raft],
] as const)("%s keeps its promises", SLOW, async ([, design]) => {
  for (const scenario of ["hazard-crash", "hazard-partition"])
    await expect(assertHolds(scenario, { design, seeds: SEEDS })).resolves.toBeUndefined();
});
