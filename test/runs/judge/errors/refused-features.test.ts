import { expect, test } from "vitest";
import { notesOf } from "../../../../explain/story/words/notes.ts";
import { storyOfRun } from "../../../../explain/story/story-of-run.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import type { Evidence } from "../../../../runs/judge/evidence.ts";
import { findingAt } from "../../../../runs/judge/findings.ts";
import { excuseRefusals } from "../../../../runs/judge/errors/refused-features.ts";
import { runServer, type Handler } from "../../../programs/server/adapter/fake-server.ts";

/** A store that asks for a feature when it writes one key, and takes no more changes from another key on. */
function turnReadOnly(askingKey: string, stoppingKey: string): Handler {
  let isReadOnly = false;
  return ({ method, key, listener }) => {
    if (method === "PUT" && key === askingKey) listener.refused?.("io_uring");
    isReadOnly ||= key === stoppingKey;
    return isReadOnly && method !== "GET" ? "500 read-only" : undefined;
  };
}

test.each(["a", "c"])(
  "a store that turns read-only at a refusal in its write of %s is not blamed",
  { tags: ["slow"] },
  async (key) => {
    const { report } = await runServer(turnReadOnly(key, key));
    expect(report).toMatchObject({ verdict: "unknown", findings: [] });
    expect(report.undecided[0]).toEqual({ id: "unknown-refused-feature", params: { host: "n0", feature: "io_uring" } });
  },
);

test("a store that has served since a refusal is blamed when it stops later", { tags: ["slow"] }, async () => {
  const { report } = await runServer(turnReadOnly("a", "e"));
  expect(report.findings.map(({ kind }) => kind)).toContain("no-recovery");
});

test("a harmless probe leaves a correct store safe", async () => {
  const { report } = await runServer(({ listener }) => void listener.refused?.("IPv6"));
  expect(report.verdict).toBe("holds");
});

test("a planted loss is still found after a harmless probe, and only its whole story names the probe", async () => {
  const run = await runServer(({ method, key, listener }) => {
    listener.refused?.("IPv6");
    return method === "PUT" && key === "c" ? "201 " : undefined;
  });
  expect(run.report.verdict).toBe("violated");
  const story = await storyOfRun(run, run.report.findings[0], { drain: new NodeDrain(), searchEvents: 0 });
  const note = { id: "story-note-refused", params: { features: "IPv6" } };
  expect(story && notesOf(story)).toContainEqual(note);
  expect(story && notesOf(story, true)).not.toContainEqual(note);
});

test("a first start that fails names what was refused", { tags: ["slow"] }, async () => {
  const { refusal } = await runServer(({ listener }) => {
    listener.refused?.("io_uring");
    return "500 ";
  });
  expect(refusal).toContain("it had asked for io_uring");
});

test.each([
  { what: "excuses its crash, but no loss", starts: [3], kinds: ["lost-write"] },
  { what: "excuses nothing if the first start had it too", starts: [1, 3], kinds: ["node-crashed", "lost-write"] },
  { what: "excuses no later process", starts: [2], kinds: ["node-crashed", "lost-write"] },
])("a refusal in a restart $what", ({ starts, kinds }) => {
  const data = { kind: "feature-refused", feature: "IPv6", isServing: false };
  const observed = [
    ...[10, 20, 30].map((time) => ({ host: "n0", time, data: { kind: "host-started" } })),
    ...starts.map((incarnation) => ({ host: "n0", time: 10 * incarnation + 1, incarnation, data })),
  ];
  const found = [findingAt("node-crashed", "n0", 35, {}), findingAt("lost-write", "n0", 36, {})];
  const { findings } = excuseRefusals(found, { observed, operations: [] } as unknown as Evidence);
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
});
