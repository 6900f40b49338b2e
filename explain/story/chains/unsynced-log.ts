/** Finds log entries that a node of a simulated design appended without an fsync, and that a power loss then removed. */
import { is, type StoryRecord } from "../../facts/events.ts";
import { clueAt, Weight, type Clue } from "../clues.ts";
import type { FactOf } from "../fact.ts";
import type { Injected } from "../reruns/needed-faults.ts";
import type { ToldRun } from "../told-run.ts";

/** @param needed the faults that a finding needs. The log may be opened again only after that finding */
export function findCutLog(
  run: ToldRun,
  needed: readonly Injected[],
): { readonly fact: FactOf<"log-cut">; readonly clues: readonly Clue[] } | undefined {
  for (const { planned, injection } of needed.toSorted((a, b) => b.injection.from - a.injection.from)) {
    for (const host of planned.fault.kind === "power-loss" ? injection.hosts : []) {
      const own = run.trace.records.filter((record) => record.host === host);
      const before = own.findLast(
        (record) => record.time <= injection.from && is(record, "log-appended", "log-shortened", "log-opened"),
      );
      const after = own.find((record) => record.time > injection.from && is(record, "log-opened"));
      if (before === undefined || after === undefined || !hasOneLog(own)) continue;
      if (!is(before, "log-appended") || !is(after, "log-opened") || before.data.sync) continue;
      const [had, kept] = [before.data.first + before.data.entries - 1, (after.data.after ?? 0) + after.data.entries];
      if (kept >= had) continue;
      const fact = { kind: "log-cut", host, had, kept, evidence: [before.index, after.index] } as const;
      return { fact, clues: clueAt(after, Weight.ESSENTIAL) };
    }
  }
  return undefined;
}

/** The events of several logs cannot be told apart. */
function hasOneLog(records: readonly StoryRecord[]): boolean {
  const starts = records.filter((each) => is(each, "host-started", "log-opened"));
  return !starts.some((each, place) => is(each, "log-opened") && starts[place - 1]?.data.kind === "log-opened");
}
