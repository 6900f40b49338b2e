import { describe, expect, test } from "vitest";
import { NodeDrain } from "../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../host/time.ts";
import { legendOf } from "../../../explain/story/words/legend.ts";
import { notesOf } from "../../../explain/story/words/notes.ts";
import { word } from "../../../explain/story/words/word.ts";
import { render, say } from "../../../messages/render.ts";
import { SampleRecorder } from "../../../explain/facts/sample-recorder.ts";
import { StoryFilm } from "../../../explain/picture/story-film.ts";
import { focusOf } from "../../../explain/picture/story-focus.ts";
import type { Story } from "../../../explain/story/story.ts";
import { tellFinding } from "../../../explain/story/tell.ts";
import { storyOfRun, toldRunOf } from "../../../explain/story/story-of-run.ts";
import type { FaultReport } from "../../../runs/faults/fault-report.ts";
import type { PlannedFault } from "../../../runs/faults/fault.ts";
import type { Plan } from "../../../runs/plans/plan.ts";
import { runPlanOn } from "../../../runs/run.ts";
import { topologyNamed } from "../../../scenarios/catalogue.ts";
import { completeTopology } from "../../../topologies/definition/design.ts";
import { openDatabase, OperationExecutor, serveClients } from "../../../topologies/index.ts";
import { pattern, saying } from "../../support/saying.ts";
import { firstRun, firstTold, plainPlansOf, textOf, told } from "./told.ts";

/** node-1 keeps a log, and deletes its last entry at a restart. A node that has restarted takes itself for the primary. */
const topology = completeTopology({
  id: "truncating",
  operations: ["read", "write", "delete"],
  promises: [{ property: "linearizable", of: "primary" }],
  place: () => ({ nodes: ["node-1", "node-2"].map((name) => ({ name, mounts: ["local"] })) }),
  route: ({ op, key }) => (op === "read" && key === "elsewhere" ? "node-2" : "node-1"),
  startNode(host, config) {
    let ready = false;
    const role = host.name === "node-1" || host.incarnation > 1 ? "primary" : "replica";
    return {
      inspect: () => ({ ready, role: ready ? role : "none", fields: {} }),
      async run() {
        const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
        const executor = new OperationExecutor(host, database, "/db");
        let last = host.incarnation > 1 ? 1 : 0;
        if (last > 0) await executor.execute({ op: "delete", key: "log/2" });
        ready = true;
        await serveClients(host, async (operation) => {
          if (operation.op !== "read") last++;
          const reply = await executor.execute({ ...operation, key: `log/${last}` });
          if (operation.op === "write") host.trace({ kind: "appended", key: operation.key, index: last });
          return { ...reply, position: null };
        });
      },
    };
  },
});

const kill = (choice: number, at: number): PlannedFault => ({
  at: at * MILLISECOND,
  lasts: 50 * MILLISECOND,
  duringWrite: false,
  on: { role: "node", choice },
  fault: { kind: "kill" },
});

/** Writes a key twice, and has it read after both nodes have restarted. The reader has the name of a value. */
async function storyOf(key: string, searchEvents?: number, secondOp = "write") {
  const write = (value: string, op = "write") => ({ wait: 0, operation: { op, key, value, bytes: 16 } });
  const read = { wait: 900 * MILLISECOND, operation: { op: "read", key } };
  const drawn = plainPlansOf("register", "single")(1);
  const clients = [
    { ...drawn.clients[0], name: "writer", steps: [write("writer-1"), write("writer-2", secondOp)] },
    { ...drawn.clients[0], name: "writer-1", steps: [read] },
  ];
  const faults = [kill(0, 300), kill(1, 500)];
  const plan = { ...drawn, topology: topology.id, healing: undefined, clients, faults } as Plan;
  const { report, trace } = await told(plan, undefined, topology);
  const runner = { drain: new NodeDrain(), searchEvents };
  const story = await storyOfRun({ topology, plan, report, trace }, report.findings[0], runner);
  const steps = story.steps.map(({ fact }) => render(word(fact, story)));
  return { plan, story, steps, notes: notesOf(story).map((note) => render(note)) };
}

const FOLLOWED = say("en", "story-note-followed", { missed: "story-assignment", key: "x", value: "2" });
const CUT = saying("trace-message-dropped", { cause: "rule" });

describe("the story of a user's design", () => {
  test("has the fault that matters and the place of the lost value, in plain names", async () => {
    const { story, steps, notes } = await storyOf("k00");
    expect(steps).toMatchInlineSnapshot(`
      [
        "Alice: write x = 1 ✔ by node-1",
        "node-1 has x = 2 in its database as log/2, synced",
        "Alice: write x = 2 ✔ by node-1",
        "node-1: killed (down for 50 ms)",
        "node-1 removes its copy",
        "Bob: read x → 1 from node-1",
      ]
    `);
    expect(notes).toEqual([FOLLOWED]);
    expect(render(legendOf(story))).toMatchInlineSnapshot(
      `"In the run, Alice is “writer”, Bob is “writer-1”, x is “k00”, 1 is “writer-1”, 2 is “writer-2”."`,
    );
    expect(render(word(story.steps.at(-1).fact))).toMatchInlineSnapshot(`"writer-1: read k00 → writer-1 from node-1"`);
  });

  test(
    "is drawn with the write in its place in the log, and with no key that a node never stores",
    { tags: ["slow"] },
    async () => {
      const { plan, story } = await storyOf("k00");
      const machines = { nodes: ["node-1", "node-2"], disks: [], clients: plan.clients.map(({ name }) => name) };
      const trace = new SampleRecorder(machines.nodes);
      await runPlanOn(topology, plan, {
        drain: new NodeDrain(),
        trace,
        onStep: (inspect, now, _, event) => trace.sample(inspect, now, event),
      });
      const run = {
        records: trace.records,
        stateSamples: trace.stateSamples,
        machines,
        states: [],
        hasUnrelatedLogs: true,
      };
      const { nodes } = new StoryFilm(run, focusOf(run, story)).at(story.steps[2].record);
      expect(nodes.map(({ copies }) => copies)).toMatchObject([[{ pair: { key: "log/2", value: "writer-2" } }], []]);
    },
  );

  test(
    "follows a deletion, which has no value, to the store before its acknowledgement",
    { tags: ["slow"] },
    async () => {
      const { steps } = await storyOf("k00", undefined, "delete");
      expect(steps.slice(1, 3)).toMatchInlineSnapshot(`
      [
        "node-1: deletes log/2",
        "Alice: delete x ✔ by node-1",
      ]
    `);
    },
  );

  test("says that it needs no fault if the same read fails without any", async () => {
    const { steps, notes } = await storyOf("elsewhere");
    expect(notes).toContain(say("en", "story-note-needless-faults"));
    expect(steps.join()).not.toContain(say("en", "event-host-killed"));
  });

  test("keeps the faults that it had no events left to try, and says so", async () => {
    const { story, notes } = await storyOf("k00", 1);
    expect(story.faults).toEqual({ needed: 2, shown: 2, complete: false, alikeWithout: false });
    expect(notes).toEqual([FOLLOWED, say("en", "story-note-untried")]);
  });
});

test("the leader of the group that stores a lease is not said to have taken over", { tags: ["slow"] }, async () => {
  const { story, trace } = await firstTold(plainPlansOf("hard-failover", "wal-stream:semi:supervised"), {
    kind: null,
    where: ({ events }) => events("became-leader").length > 1,
  });
  const elected = trace.records.filter(({ data }) => data.kind === "became-leader");
  expect(story.steps.filter(({ record }) => elected.includes(trace.records[record]))).toEqual([]);
});

test("a message that a partition has cut off is a step only after that partition", { tags: ["slow"] }, async () => {
  const design = topologyNamed("wal-stream:semi:as-written");
  const plans = plainPlansOf("primary-partition", design.id);
  const { plan, report, trace, story, text } = await firstTold(plans, { kind: "lost-write" });
  expect(text).toMatch(saying("story-message-unknown", { event: CUT }));
  const kindsIn = ({ steps }: Story) => steps.map(({ record }) => trace.records[record].data.kind);
  expect(kindsIn(story).join()).toMatch(/fault-began.*message-dropped/);
  const run = toldRunOf({ topology: design, plan, report, trace }, { drain: new NodeDrain() });
  const finding = report.findings.find(({ kind }) => kind === "lost-write");
  const faultFree = await tellFinding({ ...run, recursWith: () => Promise.resolve("same") }, finding, undefined, true);
  expect(kindsIn(faultFree)).not.toContain("message-dropped");
});

test("a client's lost message is not shown beside a partition that cuts only servers", { tags: ["slow"] }, async () => {
  const run = await firstRun(plainPlansOf("primary-partition", "shared-disk:as-written"), { kind: "offline" });
  const tellWith = async (needed: string) => {
    const isNeeded = ({ planned: { fault } }: FaultReport) => fault.kind === "partition" && fault.shape === needed;
    const recursWith = (kept: FaultReport[]) => Promise.resolve(kept.some(isNeeded) ? "same" : "no");
    const searched = { ...toldRunOf(run, { drain: new NodeDrain() }), recursWith };
    return textOf(await tellFinding(searched, run.finding, undefined, false));
  };
  expect(await tellWith("isolate")).toMatch(pattern`${saying("word-isolate")}[^]*${CUT}`);
  const text = await tellWith("from-nodes");
  expect(text).toMatch(saying("word-from-nodes"));
  expect(text).not.toMatch(saying("word-rule"));
});

test(
  "the loss of the only disk is named as the cause, even if its files have an unknown format",
  { tags: ["slow"] },
  async () => {
    const run = await firstRun(plainPlansOf("primary-disk-lost", "single"), { kind: "lost-writes" });
    const compiled = { ...toldRunOf(run, { drain: new NodeDrain(), searchEvents: 0 }), isCompiled: true };
    const text = textOf(await tellFinding(compiled, run.finding, run.report.data.harms[0], false));
    expect(text).toMatch(saying("story-why-only-disk"));
  },
);
