import fc from "fast-check";
import { expect, test } from "vitest";
import type { HistoryEntry, HistoryValue } from "../../../checkers/history.ts";
import { judge } from "../../../runs/judge/judge.ts";
import { wrongRefusals } from "../../../checkers/workloads/wrong-refusals.ts";
import { raftReadIndex } from "../../../topologies/raft/raft.ts";
import type { Topology } from "../../../topologies/definition/topology.ts";
import { walStreamSemi } from "../../../topologies/wal-stream/wal-stream.ts";
import { recorded } from "../../runs/support/recorded.ts";

type Type = HistoryEntry["type"];

const entry = (process: number, type: Type, f: string, value: HistoryValue, time = 0): HistoryEntry => {
  return { process, type, f, key: "k", value, time, ...(type === "fail" ? { error: "mismatch" } : {}) };
};

const write = (process: number, value: string): HistoryEntry[] => [
  entry(process, "invoke", "write", value),
  entry(process, "ok", "write", value),
];
const refused = [entry(0, "invoke", "cas", ["b", "c"]), entry(0, "fail", "cas", ["b", "c"])];
const found = (history: readonly HistoryEntry[]) =>
  wrongRefusals(recorded(history)).map(({ operations }) => operations);

test("a compare-and-set is refused wrongly if its register held the expected value all the time", () => {
  expect(found([...write(0, "a"), ...write(1, "b"), ...refused])).toEqual([[2, 1]]);
  expect(found([...write(0, "b"), ...write(1, "a"), ...refused])).toEqual([]);
  expect(found(refused)).toEqual([]);
});

test("a change that may have come in between excuses the refusal", () => {
  const [begins, ends] = write(1, "a") as [HistoryEntry, HistoryEntry];
  const [asked, answered] = refused as [HistoryEntry, HistoryEntry];
  expect(found([begins, ...write(2, "b"), ends, ...refused])).toEqual([]);
  expect(found([begins, ...write(2, "b"), { ...ends, type: "info" }, ...refused])).toEqual([]);
  expect(found([...write(2, "b"), asked, begins, answered, ends])).toEqual([]);
  expect(found([...write(2, "b"), ...refused, begins, ends])).toEqual([[1, 0]]);
});

test("a value that was written with another size is another one", () => {
  const operations = recorded([...write(1, "b"), ...refused], ({ f }) => ({ bytes: f === "cas" ? 0 : 20 }));
  expect(wrongRefusals(operations)).toEqual([]);
});

test("a wrong refusal breaks linearizability, except between failovers, where it may belong to any epoch", () => {
  const kinds = (topology: Topology) => {
    const rest = {
      observed: [],
      crashes: [],
      broken: [],
      faultFreeUntil: 0,
      damageFrom: Infinity,
      clientsPaused: false,
    };
    const operations = recorded([...write(1, "b"), ...refused]);
    const ended = { healing: undefined, clientsFinished: true, finished: true, time: 100, limit: 1000 };
    return judge({ topology, excuse: "nothing", operations, ...rest, ...ended }).findings.map(({ kind }) => kind);
  };
  expect(kinds(raftReadIndex)).toEqual(["nonlinearizable"]);
  expect(kinds(walStreamSemi)).toEqual([]);
});

test("no refusal by a correct register is wrong", { tags: ["slow"] }, () => {
  const value = fc.constantFrom("a", "b");
  const operation = fc.oneof(
    value.map((to) => ({ f: "write", input: to, from: undefined, to })),
    fc.tuple(value, value).map(([from, to]) => ({ f: "cas", input: [from, to], from, to })),
  );
  const step = fc.record({ process: fc.nat(2), operation, unanswered: fc.nat(5).map((one) => one === 0) });
  let refusals = 0;
  fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 30 }), (steps) => {
      let held: string | undefined;
      const open = new Map<
        number,
        { readonly begun: HistoryEntry; readonly to: string; readonly from?: string; done?: Type }
      >();
      const history = steps.flatMap(({ process, operation: { f, input, from, to }, unanswered }): HistoryEntry[] => {
        const running = open.get(process);
        if (running === undefined) {
          const begun = entry(process, "invoke", f, input);
          open.set(process, { begun, to, ...(from === undefined ? {} : { from }) });
          return [begun];
        }
        if (running.done === undefined && !unanswered) {
          const fits = running.from === undefined || running.from === held;
          if (fits) held = running.to;
          running.done = fits ? "ok" : "fail";
          return [];
        }
        open.delete(process);
        const type = unanswered ? "info" : (running.done as Type);
        if (type === "fail") refusals++;
        return [entry(process, type, running.begun.f, running.begun.value)];
      });
      expect(found(history)).toEqual([]);
    }),
    { numRuns: 2000 },
  );
  expect(refusals).toBeGreaterThan(500);
});
