import { expect, test } from "vitest";
import { toldRunOf } from "../../../../explain/story/story-of-run.ts";
import { tellFinding } from "../../../../explain/story/tell.ts";
import type { Host } from "../../../../host/host.ts";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import { say } from "../../../../messages/render.ts";
import { ASSERTION_FILE } from "../../../../programs/program.ts";
import { RunAssertions } from "../../../../programs/server/assertions/run-assertions.ts";
import { identityOf } from "../../../../runs/judge/naming/finding-identity.ts";
import { textOf } from "../../../explain/story/told.ts";
import { runServer } from "../adapter/fake-server.ts";
import { lineOf } from "./records.ts";

const VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";

/** Runs a server that writes a text whenever it is asked to change one of the keys. */
function runWriting(texts: Readonly<Record<string, string>>) {
  return runServer(({ method, key, listener }) => {
    if (method === "PUT") listener.wroteAssertions?.(Buffer.from(texts[key] ?? ""));
    return undefined;
  });
}

test.each(["~trial-0", "c"])("an assertion that breaks at the key %s is told with its place", async (key) => {
  const run = await runWriting({ [key]: lineOf("Always", "a is \u202e{host}", false, { details: { a: 1 } }) });
  const [finding] = run.report.findings;
  const params = { type: "Always", statement: "a is \\u202e{host}", place: "commit (store.go:51)", details: '{"a":1}' };
  expect(run.report.findings).toMatchObject([
    { message: { id: "finding-assertion-broken-details", params: { host: "n0", ...params } } },
  ]);
  const story = await tellFinding(toldRunOf(run, { drain: new NodeDrain() }), finding, undefined, true);
  const text = textOf(story).replaceAll(/[\s│]+/g, " ");
  expect(text).toContain(say("en", "event-assertion-broken-details", params));
  expect(text).toContain("PUT /");
});

test("each assertion is one finding, however often it breaks", async () => {
  const [first, second] = [lineOf("Unreachable", "first", false), lineOf("Unreachable", "second", false)];
  const { report } = await runWriting({ a: first, b: first + second, c: second });
  expect(report.findings.map(identityOf)).toEqual([
    { kind: "assertion-broken", detail: "first" },
    { kind: "assertion-broken", detail: "second" },
  ]);
});

test("a Sometimes that never holds is counted, and fails no run", async () => {
  const { report } = await runWriting({
    a: lineOf("Sometimes", "rare", false) + lineOf("Reachable", "far") + lineOf("Sometimes", "usual", false),
    b: lineOf("Sometimes", "usual", true),
  });
  expect(report.verdict).toBe("holds");
  expect(report.tested.assertions).toMatchObject([
    { id: "far", reached: 0, held: 0 },
    { id: "rare", reached: 1, held: 0 },
    { id: "usual", reached: 1, held: 1 },
  ]);
});

test("a line that is never finished leaves the run undecided", async () => {
  const { report } = await runWriting({ f: lineOf("Always", "m", false).slice(0, 40) });
  expect(report.verdict).toBe("unknown");
  expect(report.undecided).toEqual([{ id: "unknown-assertion-unfinished", params: { host: "n0" } }]);
});

test.each([
  [{}, ASSERTION_FILE],
  [{ [VARIABLE]: "/data/sdk.jsonl" }, ASSERTION_FILE],
  [{ [VARIABLE]: "" }, ""],
])("with the adapter's variables %j, the SDK writes to %j", async (env, expected) => {
  const paths = new Set<string | undefined>();
  await runServer(({ given }) => void paths.add(given.env[VARIABLE]), { env });
  expect([...paths]).toEqual([expected]);
});

test("an assertion that holds only in the old build has not held", () => {
  const assertions = new RunAssertions();
  const host = { name: "n0" } as Host;
  assertions.openStream(host, true)(Buffer.from(lineOf("Sometimes", "kept", true) + lineOf("Reachable", "removed")));
  assertions.openStream(host, false)(Buffer.from(lineOf("Sometimes", "kept", false)));
  expect(assertions.summarize().outcomes).toMatchObject([{ assertion: { id: "kept" }, hasHeld: false }]);
});
