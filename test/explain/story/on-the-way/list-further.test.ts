// @module-tag slow
import { expect, test } from "vitest";
import { notesOf } from "../../../../explain/story/words/notes.ts";
import type { Story } from "../../../../explain/story/story.ts";
import { OpenFlag } from "../../../../host/file-system.ts";
import { MILLISECOND } from "../../../../host/time.ts";
import { languages } from "../../../../messages/render.ts";
import type { ClientPlan, Plan } from "../../../../runs/plans/plan.ts";
import { printStory } from "../../../../terminal/print-story.ts";
import { textTerminal } from "../../../../terminal/terminal.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import { clientDoing, planOf, write } from "../../../runs/support/scripted.ts";
import { planned } from "../../../runs/support/faulty-cluster.ts";
import { saying } from "../../../support/saying.ts";
import { listFacts, told } from "../told.ts";

/** Tells the story of a node that acknowledges each write after `store`, and forgets it. */
function tellForgetful(clients: ClientPlan[], faults: Plan["faults"] = [], store?: Design["serve"]) {
  const design = completeTopology({
    operations: ["read", "write"],
    place: () => ({ nodes: [{ name: "node-1", mounts: ["local"] }] }),
    async serve(host, config) {
      const handle = await store?.(host, config);
      return async (operation, ...rest) => {
        if (operation.op === "write") await handle?.(operation, ...rest);
        return { ok: true, value: null };
      };
    },
  });
  const healing = { after: 300 * MILLISECOND, notBefore: 300 * MILLISECOND, core: 0 };
  return told(planOf(clients, { topology: "./design.mjs", faults, healing, unbounded: true }), "lost-writes", design);
}

const writes = (count: number, key: string) => Array.from({ length: count }, (_, at) => write(key, `${key}-${at}`));

function listWritten(story: Story): unknown[] {
  const events = listFacts(story).flatMap((fact) => (fact.kind === "event" ? fact.data : []));
  return events.filter(({ kind, op }) => kind === "client-answered" && op === "write").map(({ value }) => value);
}

test("the story of a short run has every write of its key, and the terminal counts those that do not fit", async () => {
  const { story } = await tellForgetful([clientDoing("client", writes(38, "key"), { wait: MILLISECOND })]);
  expect(listWritten(story)).toEqual(Array.from({ length: 38 }, (_, at) => `key-${at}`));
  for (const language of languages) {
    const out = textTerminal(language);
    printStory(out, story, { maxLines: 30 });
    expect(out.text.split("\n").length - 1).toBeLessThanOrEqual(30);
    const count = story.steps.length - out.text.match(/^ +\d+ +[−0]/gm).length;
    if (language === "en") expect(out.text).toMatch(saying("story-note-omitted-steps", { count }));
  }
});

test("the story of a long run has the latest writes of its key, and counts the others", async () => {
  const { story } = await tellForgetful([clientDoing("client", writes(60, "key"), { wait: MILLISECOND })]);
  const written = listWritten(story);
  expect(written).toContain("key-59");
  expect(written.length).toBeLessThan(10);
  expect(notesOf(story)).toContainEqual({ id: "story-note-unlisted", params: { count: 60 - written.length } });
});

test("a full disk shows as half a record, the error, and the record that is written behind the half", async () => {
  const store: Design["serve"] = async (host) => {
    const log = await host.fs("local").open("/log", OpenFlag.READ_WRITE | OpenFlag.CREATE | OpenFlag.APPEND);
    const record = new Uint8Array(3000);
    return async () => {
      try {
        for (let done = 0; done < record.length;) done += await log.write(record, done, record.length - done, 0);
      } catch {
        // The design goes on as if nothing had been written.
      }
      return { ok: true };
    };
  };
  const faults = [planned({ kind: "disk-full" }, { at: 15, lasts: 30 })];
  const { story, trace } = await tellForgetful([clientDoing("client", writes(6, "key"))], faults, store);
  const events = story.steps.map(({ record }) => trace.records[record].data);
  expect(events.filter(({ path }) => path === "/log")).toMatchObject([
    { kind: "file-written", position: 3000, bytes: 1096, asked: 3000 },
    { kind: "pwrite-failed", code: "ENOSPC" },
    { kind: "file-written", position: 4096 },
  ]);
});

test("a probe for a file is no failed call, but a rename of a missing file is", async () => {
  const store: Design["serve"] = (host) => async () => {
    await host
      .fs("local")
      .stat("/absent")
      .catch(() => {});
    await host
      .fs("local")
      .rename("/absent", "/log")
      .catch(() => {});
    return { ok: true };
  };
  const { story, trace } = await tellForgetful([clientDoing("client", writes(1, "key"))], [], store);
  const kinds = story.steps.map(({ record }) => trace.records[record].data.kind);
  expect(kinds.filter((kind) => kind.endsWith("-failed"))).toEqual(["rename-failed"]);
});

test.each([
  { reaction: "removes", failures: [] },
  { reaction: "leaves", failures: ["open-failed"] },
])("a file that is in the way is told as $failures if the node $reaction it", async ({ reaction, failures }) => {
  const store: Design["serve"] = (host) => async () => {
    const fs = host.fs("local");
    const create = () => fs.open("/new", OpenFlag.READ_WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE);
    await create().catch(() => {});
    await create().catch(() => (reaction === "removes" ? fs.unlink("/new") : undefined));
    return { ok: true };
  };
  const { story, trace } = await tellForgetful([clientDoing("client", writes(1, "key"))], [], store);
  const kinds = story.steps.map(({ record }) => trace.records[record].data.kind);
  expect(kinds.filter((kind) => kind.endsWith("-failed"))).toEqual(failures);
});

test.each([
  { wait: 11, overlaps: 1 },
  { wait: 50, overlaps: 0 },
])("a write that begins after $wait ms has $overlaps marks of an overlap", async ({ wait, overlaps }) => {
  const store: Design["serve"] = (host) => () => host.clock.sleep(5 * MILLISECOND).then(() => ({ ok: true }));
  const clients = [
    clientDoing("first", [write("key", "one")]),
    clientDoing("second", [write("key", "two")], { wait: wait * MILLISECOND }),
  ];
  const { story } = await tellForgetful(clients, [], store);
  expect(listFacts(story).filter(({ kind }) => kind === "overlaps")).toHaveLength(overlaps);
});

test("a process that ends by itself after a disk's error has a step, although no fault has ended it", async () => {
  const store: Design["serve"] = async (host) => {
    const log = await host.fs("local").open("/log", OpenFlag.READ_WRITE | OpenFlag.CREATE);
    return async () => {
      await log.write(new Uint8Array(1), 0, 1, 0);
      await log.sync();
      return { ok: true };
    };
  };
  const fault = { kind: "disk-error", code: "EIO", when: "before", perMillion: 1_000_000 };
  const faults = [planned(fault, { at: 15, lasts: 10 })];
  const { story, trace } = await tellForgetful([clientDoing("client", writes(2, "key"))], faults, store);
  expect(story.steps.map(({ record }) => trace.records[record].data.kind)).toContain("host-crashed");
});
