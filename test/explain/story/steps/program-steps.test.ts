import { expect, test } from "vitest";
import { OpenFlag } from "../../../../host/file-system.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { ProgramLog } from "../../../../programs/server/program-log.ts";
import { eventAt } from "../../../../explain/story/clues.ts";
import type { ToldRun } from "../../../../explain/story/told-run.ts";
import { render, say } from "../../../../messages/render.ts";
import { pattern, saying } from "../../../support/saying.ts";
import { traceOf } from "../../support/trace-of.ts";
import { toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import { completeTopology, type Design } from "../../../../topologies/definition/design.ts";
import { CLIENT_PORT } from "../../../../topologies/serving/protocol.ts";
import { findSeed } from "../../../support/find-seed.ts";
import { planOf, textOf, traceRun } from "../told.ts";
import { word } from "../../../../explain/story/words/word.ts";
import { decisiveStep, type Story } from "../../../../explain/story/story.ts";

const steps = [
  { wait: 0, operation: { op: "write", key: "k", value: "v", bytes: 8 } },
  { wait: 500_000_000, operation: { op: "read", key: "k" } },
];
const powerLoss = { at: 100_000_000, lasts: 1000, on: { role: "primary", choice: 0 }, fault: { kind: "power-loss" } };

/** Tells a write, a power loss and a read as if the design were a compiled program, so that no compiler is needed. */
async function tellStory(serve: Design["serve"], kind: string, event: string): Promise<Story> {
  const design = completeTopology({ operations: ["read", "write"], serve });
  const work = { topology: design.id, clients: [{ name: "c", workload: "register", steps }], faults: [powerLoss] };
  const run = await findSeed(
    (seed) => traceRun({ ...planOf("register", "raft:read-index", seed), ...work }, kind, design),
    ({ hasTopic, events }) => hasTopic && events(event).length > 0,
  );
  const compiled = { ...toldRunOf(run, { drain: new NodeDrain() }), isCompiled: true, mountPoint: "/data" };
  return tellFinding(compiled, run.finding, undefined, true);
}

const tell = (...all: Parameters<typeof tellStory>): Promise<string> => tellStory(...all).then(textOf);

/** Returns the lines of a program's log that a story quotes. */
function listLogged(story: string): string[] {
  return [...story.matchAll(new RegExp(saying("event-program-logged", { line: /(.*)/ }), "g"))].map(([, line]) => line);
}

test(
  "a panic is told by its first line and the log before it, as harmless text and without the stack",
  { tags: ["slow"] },
  async () => {
    const serve: Design["serve"] = (host) => {
      if (host.incarnation === 1) return () => Promise.resolve({ ok: true });
      const log = new ProgramLog(host);
      for (const line of ["opening \u202e{host}", "Sent {}", "panic: no log", "goroutine 1"]) log.add(line);
      throw new Error(log.reportEnd({ status: 2 }));
    };
    const story = await tell(serve, "node-crashed", "program-ended");
    expect(story).toContain(say("en", "event-program-logged", { line: String.raw`opening \u202e{host}` }));
    expect(story).toMatch(saying("event-program-panicked", { panic: "panic: no log" }));
    expect(story).not.toMatch(pattern`goroutine|Sent|${saying("story-why-threw")}|${saying("story-why-threw-at")}`);
  },
);

test("of a long log, a story quotes only the warnings that a healthy start lacks, each once", async () => {
  const serve: Design["serve"] = (host) => {
    const log = new ProgramLog(host);
    if (host.incarnation > 1) for (const at of [7, 9]) log.add(`2026/01/02 03:04:05 [WARN] dropped record ${at}`);
    for (const line of [`W | start ${host.incarnation} without TLS`, "[INFO] listening", "[INFO] ready"]) log.add(line);
    return () => Promise.resolve({ ok: true });
  };
  const story = await tell(serve, "nonlinearizable", "program-logged");
  expect(listLogged(story)).toEqual(["[WARN] dropped record 9"]);
});

test("a failed start is told by its first fatal line, and not by a later error", async () => {
  const survived = new Set<string>();
  const serve: Design["serve"] = async (host) => {
    const log = new ProgramLog(host, survived);
    log.add("FATAL: failed to load a plugin");
    if (host.incarnation === 1) {
      log.noteReady();
      return () => Promise.resolve({ ok: true });
    }
    for (const line of ["Can't handle format 12", "F> no data", "err 0x4 4", "error: unexpected EOF"]) log.add(line);
    await host.clock.sleep(1000);
    throw new Error(log.reportEnd({ status: 1 }));
  };
  const story = await tell(serve, "node-crashed", "program-ended");
  expect(listLogged(story)).toEqual(["Can't handle format 12"]);
  expect(story).toMatch(saying("story-after-fatal-line", { line: "F> no data" }));
});

test.each(["panic: no log", "FATAL: no log"])("the step that every shortened story keeps quotes “%s”", async (line) => {
  const serve: Design["serve"] = (host) => {
    if (host.incarnation === 1) return () => Promise.resolve({ ok: true });
    const log = new ProgramLog(host);
    for (const each of ["opening", line, "shutting down"]) log.add(each);
    throw new Error(log.reportEnd({ status: 2 }));
  };
  const story = await tellStory(serve, "node-crashed", "program-ended");
  expect(render(word(decisiveStep(story).fact), "en")).toContain(line);
  expect(story).toMatchObject({ explained: true, why: { data: { kind: "program-ended" } } });
});

test("a program that ends on a file which its previous process has left behind is told so", async () => {
  const serve: Design["serve"] = async (host) => {
    const fs = host.fs("local");
    try {
      const file = await fs.open("/lock", OpenFlag.READ_WRITE | OpenFlag.CREATE | OpenFlag.EXCLUSIVE);
      await file.write(new Uint8Array(1), 0, 1, 0);
      await file.sync();
    } catch {
      throw new Error(new ProgramLog(host).reportEnd({ status: 1 }));
    }
    await fs.syncDirectory("/");
    return () => Promise.resolve({ ok: true });
  };
  const { why } = await tellStory(serve, "node-crashed", "program-ended");
  expect(why).toMatchObject({ kind: "ended-after-call", path: "/data/lock", code: "EEXIST", left: "created" });
});

test("a failed call is not the cause of an end whose fatal line has another reason", async () => {
  const serve: Design["serve"] = async (host) => {
    if (host.incarnation === 1) return () => Promise.resolve({ ok: true });
    const log = new ProgramLog(host);
    await host
      .fs("local")
      .open("/", OpenFlag.READ_WRITE)
      .catch(() => undefined);
    for (const line of ["for key in data.items():", "RuntimeError: dictionary changed size"]) log.add(line);
    throw new Error(log.reportEnd({ status: 1 }));
  };
  const { why } = await tellStory(serve, "node-crashed", "program-ended");
  expect(why).toMatchObject({ kind: "event", data: { kind: "program-ended" } });
});

test("a line from long before a silent exit is not given as its cause", async () => {
  const serve: Design["serve"] = async (host) => {
    if (host.incarnation === 1) return () => Promise.resolve({ ok: true });
    const log = new ProgramLog(host);
    log.add("welcome");
    await host.clock.sleep(1_000_000);
    throw new Error(log.reportEnd({ status: 1 }));
  };
  const story = await tell(serve, "node-crashed", "program-ended");
  expect(listLogged(story).filter((line) => line === "welcome")).toHaveLength(1);
});

test("after a redirect, a story names the node that answered, and quotes its log", async () => {
  const serve: Design["serve"] = (host) => {
    new ProgramLog(host).add(`this is ${host.name}`);
    const node = host.name === "node-1" ? "node-2" : "node-1";
    return async () => {
      (await host.net.connect({ host: node, port: CLIENT_PORT })).close();
      for (const [callId, client] of ["c", "verifier"].entries()) {
        host.recorder?.trace({ kind: "answer-relayed", node, callId });
        host.recorder?.trace({ kind: "adapter-returned", client, callId, exchange: "GET /k → 404", returned: "" });
      }
      return { ok: true };
    };
  };
  const story = await tell(serve, "nonlinearizable", "answer-relayed");
  const read = saying("event-client-found", { op: "read", key: "k", value: "nothing", node: /(\S+)/ });
  const [, answering, asked] = pattern`${read} ${saying("answer-reply-relayed", { asked: /(\S+)/ })}`.exec(story);
  expect(answering).not.toBe(asked);
  expect(listLogged(story)).toEqual([`this is ${answering}`]);
  expect(story).toMatch(saying("story-seen-stale", { host: String(answering), key: "k", shown: "nothing" }));
});

test("a power loss of several nodes is told as that of each", () => {
  const [record] = traceOf([["a", "host-lost-power", {}]]) as unknown as ToldRun["trace"]["records"];
  expect(word(eventAt(record)).params).toMatchObject({ host: "a", event: "event-host-lost-power" });
  expect(word(eventAt(record, ["a", "b"])).params).toMatchObject({ host: "a, b", event: "event-hosts-lost-power" });
});
