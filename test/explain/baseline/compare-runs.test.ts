import { expect, test } from "vitest";
import type { TraceEvent } from "../../../host/trace.ts";
import type { FieldChange } from "../../../explain/facts/field-history.ts";
import { actsOf, type Act } from "../../../explain/baseline/acts.ts";
import { align } from "../../../explain/baseline/align.ts";
import { compareRuns } from "../../../explain/baseline/compare-runs.ts";
import { contrastAt } from "../../../explain/baseline/contrast.ts";
import { textOfLine, type Line } from "../../../explain/baseline/describe-acts.ts";
import { compareResults } from "../../../explain/baseline/same-operation.ts";
import { say } from "../../../messages/render.ts";

/** One kernel event, which the one before it has scheduled. */
type Step = readonly [time: number, host: string, ...events: TraceEvent[]];

const WORLD = /^(message-|file-|host-|connection-|decided)/;

function run(steps: readonly Step[], changes: readonly FieldChange[] = []): Act[] {
  const records = steps
    .flatMap(([time, host, ...events], at) =>
      events.map((data) => ({ time, host, event: at + 1, incarnation: WORLD.test(data.kind) ? 0 : 1, data })),
    )
    .map((record, index) => ({ ...record, index }));
  return actsOf(records, changes, (event) => event - 1);
}

const message = (edge: string, name: string, from: string, to: string, number: number): TraceEvent => ({
  kind: `message-${edge}`,
  name,
  from,
  to,
  number,
  packet: "data",
  bytes: 60,
});
const asked = message("delivered", "write k", "client", "a", 1);
const answered = message("sent", "done", "a", "client", 2);
const heard = message("delivered", "done", "a", "client", 2);
const synced = { kind: "file-synced", path: "/log", size: 9 };
const careful = run([
  [10, "a", asked],
  [20, "a", synced, { kind: "noted", why: "all is well" }],
  [20, "a", answered],
  [30, "client", heard],
]);
const atClient = { time: 100, hosts: ["client"] };
const texts = (lines: readonly Line[] = []): string[] => lines.map((line) => textOfLine(line, "en"));
const RECEIVES_WRITE = say("en", "trace-message-delivered", {
  message: "message-name",
  name: "write k",
  from: "client",
});
const SENDS_DONE = say("en", "trace-message-sent", { message: "message-name", name: "done", to: "client" });

test("a node that answers without a sync is shown beside the baseline that syncs first", () => {
  const hasty = run([
    [10, "a", asked],
    [11, "a", answered],
    [21, "client", heard],
  ]);
  const { first } = compareRuns(hasty, careful, atClient);
  expect(first).toMatchObject({ host: "a", basis: "same-run", isInPast: true });
  expect(texts(first?.before)).toEqual([RECEIVES_WRITE]);
  expect(texts(first?.sides[0].lines)).toEqual([SENDS_DONE]);
  expect(texts(first?.sides[1].lines)[0]).toContain("log");
});

test("other times, a new event, a new field and another wording are no difference", () => {
  const edited = run([
    [10, "a", asked, { kind: "began" }],
    [25, "a", synced, { kind: "noted", why: "fine", attempt: 1 }],
    [25, "a", answered],
    [35, "client", heard],
  ]);
  const { first, parting, unshared } = compareRuns(edited, careful, atClient);
  expect(first).toBeUndefined();
  expect(parting?.sides.map(({ time }) => time)).toEqual([25, 20]);
  expect(unshared).toMatchObject({ side: 0, time: 10 });
});

test("a difference from which no message leads to the violation is passed over, and named as where the runs part", () => {
  const twin: Step[] = [
    [10, "a", asked],
    [20, "a", synced],
    [20, "a", answered],
    [30, "client", heard],
  ];
  const own = run([[5, "b", synced], twin[0] as Step, [11, "a", answered], [21, "client", heard]]);
  const { first, parting } = compareRuns(own, run(twin), atClient);
  expect(first).toMatchObject({ host: "a", basis: "same-node", isEarliest: false, isInPast: true });
  expect(parting?.host).toBe("b");
});

test("a difference at start-up gives way to one that leads to a step of the story", () => {
  const started = { kind: "host-started" };
  const request: Step[] = [
    [9, "client", { kind: "client-invoked" }],
    [10, "a", asked],
  ];
  const own = run([
    [1, "a", started],
    [2, "a", { kind: "file-created", path: "/pid" }],
    ...request,
    [11, "a", answered],
    [21, "client", heard],
  ]);
  const twin = run([[1, "a", started], ...request, [20, "a", synced], [20, "a", answered], [30, "client", heard]]);
  const { first, parting } = compareRuns(own, twin, { ...atClient, steps: [own.at(-1).record] });
  expect(texts(first?.sides[0].lines)).toEqual([SENDS_DONE]);
  expect(parting?.sides[0].time).toBe(2);
  expect(compareRuns(own, twin, atClient).first?.sides[0].time).toBe(2);
});

test("a state that differs is named with both values, and is not linked to an earlier violation", () => {
  const voting = (after: string): Act[] =>
    run([[10, "a", asked]], [{ event: 1, time: 10, host: "a", path: "fields.vote", before: "node-1", after }]);
  const { first, after } = compareRuns(voting("node-2"), voting("node-3"), { time: 5, hosts: ["a"] });
  expect(first?.sides.map(({ lines }) => texts(lines))).toEqual([
    ["state: vote node-1 → node-2"],
    ["state: vote node-1 → node-3"],
  ]);
  expect([first?.isInPast, after]).toEqual([false, []]);
});

test("a decision is shown with its reasons, unless the baseline's build never records one of its kind", () => {
  const deciding = (...events: TraceEvent[]): Act[] => run([[10, "a", asked, ...events]]);
  const vote = (outcome: string, term: number): TraceEvent => ({ kind: "decided", decision: "poll", outcome, term });
  const own = deciding(vote("refused", 1), vote("granted", 2));
  const { first } = compareRuns(own, deciding(vote("refused", 1), vote("refused", 2)), atClient);
  expect(first?.sides.map(({ lines }) => texts(lines).join())).toEqual([
    expect.stringMatching(/granted.*term=2/),
    expect.stringMatching(/refused.*term=2/),
  ]);
  expect(compareRuns(own, deciding({ ...vote("kept", 1), decision: "table" }), atClient).first).toBeUndefined();
});

const reset = { kind: "connection-reset", local: "a:1", peer: "b:2" };
const told = message("sent", "bye", "a", "b", 3);

test("what the baseline meets only at another time does not stand under both runs", () => {
  const crashing = run([
    [10, "a", asked],
    [11, "a", reset, told, { kind: "host-crashed", task: "serve", error: "TypeError" }],
  ]);
  const twin = run([
    [10, "a", asked],
    [12, "a", synced],
    [90, "a", reset, told],
  ]);
  const { first } = compareRuns(crashing, twin, { time: 11, hosts: ["a"] });
  expect(texts(first?.before)).toEqual([RECEIVES_WRITE]);
  expect(first?.sides.map(({ after }) => after?.time)).toEqual([11, undefined]);
  expect(texts(first?.sides[0].lines).join()).toContain("TypeError");
});

test("what both runs do after a like event does not stand under one of them", () => {
  const early: Step[] = [
    [5, "a", reset, told],
    [6, "b", synced],
  ];
  const own = run([...early, [50, "a", reset, told, answered], [60, "a", asked, answered]]);
  const twin = run([
    [40, "a", reset, told],
    [60, "a", asked, answered],
  ]);
  const runs = align(own, twin);
  const at = own.findIndex(({ time, data }) => time === 50 && data["name"] === "done");
  const { sides } = contrastAt(runs, { side: 0, at }, false);
  expect(sides.map(({ lines }) => texts(lines))).toEqual([[SENDS_DONE], []]);
});

test("another duration before the violation is preferred to another step after it", () => {
  const leasing = (leftNs: number, ...later: TraceEvent[]): Act[] =>
    run([
      [10, "a", asked, { kind: "leased", leftNs }],
      [200, "a", asked, ...later],
    ]);
  const { first, parting } = compareRuns(leasing(3e9), leasing(2e9, answered), { time: 100, hosts: ["a"] });
  expect(first).toMatchObject({ basis: "same-run", isInPast: true, sides: [{ time: 10 }, { time: 10 }] });
  expect(parting).toBeUndefined();
});

test("a run does not differ from itself", () => {
  expect(compareRuns(careful, careful, atClient)).toEqual({ after: [] });
});

test("a clock in a node's state is found by its declaration or its values, and not by the form of its name", () => {
  const counts = (path: string, before: number, after: number): boolean | undefined => {
    const acts = run([], [{ event: 1, time: 10, host: "a", path, before, after }]);
    return align(acts, acts)[0].counts[0];
  };
  expect(counts("groups.2.core.peers.b.heardAt", 3, 4)).toBe(false);
  expect(counts("fields.lastHeartbeat", 50_000_000, 100_000_000)).toBe(false);
  expect(counts("fields.truncatedAt", 3, 4)).toBe(true);
});

test("the operation that fails in the baseline is found in the other run by its client and its turn, at any time", () => {
  const read = (time: number, process: number, value: string): Step[] => [
    [time, "clients", { kind: "client-invoked", process, op: "read", key: "k" }],
    [time + 5, "clients", { kind: "client-answered", process, op: "read", key: "k", value, node: "a" }],
  ];
  const twin = run([...read(10, 0, "first"), ...read(20, 1, "other"), ...read(30, 0, "stale")]);
  const earlier = [...read(10, 1, "other"), ...read(30, 0, "first")];
  const failing = { process: 0, invoked: 30 };
  expect(compareResults(run([...earlier, ...read(50, 0, "current")]), twin, failing)).toMatchObject({
    own: { message: { params: { value: "current" } } },
    twin: { message: { params: { value: "stale" } } },
  });
  expect(compareResults(run(earlier), twin, failing)).toMatchObject({ own: undefined, twin: { time: 35 } });
});
