import { expect, test } from "vitest";
import type { Story } from "../../../explain/story/story.ts";
import { say } from "../../../messages/render.ts";
import { ScriptedRun, sentencesOf } from "./scripted-run.ts";

const REQUEST = { kind: "server-asked", request: "PUT /check", text: "PUT /check" };

test("the adapter check has rows only if nothing follows it, or if they are asked for", () => {
  const script = new ScriptedRun();
  script.trace("a", { kind: "program-logged", line: "listening" });
  script.trace("a", REQUEST);
  const start = [
    `a ${say("en", "event-program-logged", { line: "listening" })}`,
    `a ${say("en", "event-server-asked", { text: "PUT /check" })}`,
  ];
  expect(sentencesOf(script.finish(), { level: "distinct" })).toEqual(start);
  const first = script.trace("c", { kind: "client-invoked", op: "read", key: "k" });
  const run = script.finish();
  expect(sentencesOf(run, { level: "distinct", scope: () => true })).toEqual([
    start[0],
    say("en", "row-client-invoked-read-bare", { rowHost: "row-host", host: "c", key: "k" }),
  ]);
  expect(sentencesOf(run, { level: "distinct", scope: ({ index }) => index < first })).toEqual(start);
  expect(sentencesOf(run, { level: "all" })).toContain(start[1]);
});

test("a server's data is quoted with its real names", () => {
  const script = new ScriptedRun();
  script.trace("a", REQUEST);
  const sent = script.send("a", "b", "Copy", { body: { key: "f9" } });
  const story = { steps: [], keys: [], names: [{ of: "key", real: "f9", plain: "x" }] } as unknown as Story;
  expect(script.finish({ story }).describe(sent, "en").content).toBe("{key:f9}");
});
