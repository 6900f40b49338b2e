import { expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { notesOf } from "../../../../explain/story/words/notes.ts";
import { storyOfRun, toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tryExt4 } from "../../../../explain/story/reruns/try-remedy.ts";
import { drawPlan } from "../../../../runs/plans/draw-plan.ts";
import { parsePlan } from "../../../../runs/plans/plan-schema.ts";
import { completeScenario } from "../../../../scenarios/definition/complete-scenario.ts";
import { completeTopology } from "../../../../topologies/definition/design.ts";
import { readText, text, writeFile } from "../../../sim/fs/support/world.ts";
import { clientDoing, planOf, write } from "../../../runs/support/scripted.ts";
import { planned } from "../../../runs/support/faulty-cluster.ts";
import { findSeed } from "../../../support/find-seed.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { told } from "../told.ts";
import type { Ext4Rerun, Story } from "../../../../explain/story/story.ts";

type FileSystem = "posix" | "ext4";

/** A node writes a file and syncs only one half of it. After a power loss, it cannot start without that file. */
function runOf(seed: number, synced: "data" | "name", ofDesign?: FileSystem, ofPlan?: FileSystem) {
  const design = completeTopology({
    operations: ["read", "write", "delete"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
    ...(ofDesign && { fileSystem: ofDesign }),
    async serve(host) {
      const fs = host.fs("local");
      if (host.incarnation === 1) await writeFile(fs, "/id", text("one"), synced === "data");
      if (synced === "name") await fs.syncDirectory("/");
      if ((await readText(fs, "/id")) !== "one") throw new Error("damaged");
      return () => Promise.resolve({ ok: true });
    },
  });
  const steps = [{ wait: 100 * MILLISECOND, operation: { op: "read", key: "k" } }];
  const plan = () => ({
    disks: { fileSystem: ofPlan },
    clients: [{ name: "reader", workload: "register", steps }],
    faults: [
      { at: 0, lasts: MILLISECOND, duringWrite: false, on: { role: "node", choice: 0 }, fault: { kind: "power-loss" } },
    ],
  });
  return told(parsePlan(drawPlan(completeScenario({ name: "outage", plan }), design.id, seed)), "node-crashed", design);
}

async function firstCrash(synced: "data" | "name") {
  const run = await findSeed(
    (seed) => runOf(seed, synced),
    ({ hasTopic }) => hasTopic,
  );
  const story = await storyOfRun(run, run.finding, { drain: new NodeDrain() });
  return { ...run, story, notes: notesOf(story).map(({ id }) => id) };
}

test("a story names the synced file that lost its name, and says that this needs the strict POSIX disk", async () => {
  const run = await firstCrash("data");
  expect(run.text).toMatch(pattern`node-1: ${saying("event-disk-lost-name", { path: "/id", size: 3 })}`);
  expect(run.story.ext4).toEqual({ runs: 8, recurs: false, posixOnlyLoss: true });
  expect(run.notes).toEqual(["story-note-posix-only"]);
});

test("a story says that unsynced bytes are lost on ext4 too", async () => {
  const run = await firstCrash("name");
  expect(run.text).toMatch(pattern`node-1: ${saying("event-disk-left-changed", { path: "/id", changed: 3, size: 3 })}`);
  expect(run.notes).toEqual(["story-note-ext4-too"]);
});

test("a design or a plan can choose ext4, and the plan overrides the design", { tags: ["slow"] }, async () => {
  const { seed } = (await firstCrash("data")).plan;
  expect((await runOf(seed, "data", "ext4")).report.findings).toEqual([]);
  expect((await runOf(seed, "data", undefined, "ext4")).report.findings).toEqual([]);
  expect((await runOf(seed, "data", "ext4", "posix")).finding.kind).toBe("node-crashed");
});

/** A node replaces a durable file by a rename, and syncs no directory. It cannot start with the older file. */
function runWithRename(seed: number) {
  const design = completeTopology({
    operations: ["read", "write"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
    async serve(host) {
      const fs = host.fs("local");
      if (host.incarnation === 1) {
        await writeFile(fs, "/id", text("old"), true);
        await fs.syncDirectory("/");
        await writeFile(fs, "/id.tmp", text("newer"), true);
        await fs.rename("/id.tmp", "/id");
      }
      if ((await readText(fs, "/id")) !== "newer") throw new Error("outdated");
      return () => Promise.resolve({ ok: true });
    },
  });
  const faults = [planned({ kind: "power-loss", keepsNothing: true }, { at: 100, lasts: 10 })];
  const healing = { after: 300 * MILLISECOND, notBefore: 300 * MILLISECOND, core: 0 };
  const clients = [clientDoing("client", [write("key", "value")])];
  return told(planOf(clients, { topology: "./design.mjs", seed, faults, healing }), "node-crashed", design);
}

test("a file whose name belongs to an older file again is not called gone, and needs no strict disk", async () => {
  const run = await runWithRename(1);
  expect(run.text).toMatch(saying("event-disk-lost-to-older", { path: "/id" }));
  const story = await storyOfRun(run, run.finding, { drain: new NodeDrain() });
  expect(story.ext4.posixOnlyLoss).toBe(false);
});

test("a crash at another place on ext4 is another finding, as it is for a hunt", async () => {
  const run = await firstCrash("name");
  const crashIn = (name: string) => ({ ...run.finding, frames: [`${name} (server.js:7)`] });
  const tryWithCrashIn = (name: string) => {
    const runChanged = async () => ({ ...run.report, findings: [crashIn(name)] });
    const toldRun = { ...toldRunOf(run, { drain: new NodeDrain() }), runChanged };
    return tryExt4(toldRun, run.plan, run.story, crashIn("readId"));
  };
  expect(await tryWithCrashIn("readId")).toMatchObject({ recurs: true });
  expect(await tryWithCrashIn("readIndex")).toMatchObject({ recurs: false, failsOtherwise: true });
});

test("runs on ext4 without the finding do not clear a design, and another finding there counts", () => {
  const rerun = { runs: 1, recurs: false, posixOnlyLoss: false };
  const describeExt4 = (ext4: Ext4Rerun) => notesOf({ steps: [], ext4 } as unknown as Story).at(-1);
  expect(describeExt4(rerun)).toMatchObject({
    id: "story-note-posix-open",
    params: { tried: "story-note-ext4-tried" },
  });
  expect(describeExt4({ ...rerun, failsOtherwise: true }).id).toBe("story-note-ext4-otherwise");
});

/** A node acknowledges a write whatever its disk has answered. */
function runWithIgnoredFault(fault: Parameters<typeof planned>[0], kind: string) {
  const design = completeTopology({
    operations: ["read", "write"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
    async serve(host) {
      const fs = host.fs("local");
      return async (operation) => {
        const path = `/${"key" in operation ? operation.key : ""}`;
        if (operation.op !== "write") return { ok: true, value: await readText(fs, path).catch(() => null) };
        await writeFile(fs, path, text(operation.value), true).catch(() => {});
        return { ok: true };
      };
    },
  });
  const faults = [planned(fault, { at: 0, lasts: 200 })];
  const healing = { after: 300 * MILLISECOND, notBefore: 300 * MILLISECOND, core: 0 };
  const client = clientDoing("client-1", [write("key", "value")]);
  const plan = planOf([client], { topology: "./design.mjs", faults, healing, unbounded: true });
  return told(plan, kind, design);
}

test("a story names the call and the file that a disk's fault has hit", async () => {
  const fault = { kind: "disk-error", code: "EIO", when: "before", perMillion: 1_000_000 };
  const run = await runWithIgnoredFault(fault, "lost-write");
  const injected = saying("event-open-failed", { path: "key", code: "EIO" });
  expect(run.text).toMatch(pattern`${saying("event-fault-began", { fault: "disk-error" })}.*\n.*${injected}`);
});

test("a story with a short transfer says how many bytes the call has moved", async () => {
  const run = await runWithIgnoredFault({ kind: "short-transfer", perMillion: 1_000_000 }, "foreign-value");
  const injected = saying("event-file-written-short", { path: "key", bytes: /[1-7]/, asked: 8 });
  expect(run.text).toMatch(pattern`${saying("event-disk-fault-began", { fault: "short-transfer" })}.*\n.*${injected}`);
});
