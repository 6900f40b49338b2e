import type { ReadonlySignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { checkedMessage } from "../../messages/english.ts";
import type { Language } from "../../messages/render.ts";
import { causalGraph } from "../../explain/timeline/causality.ts";
import { AS_TRACED } from "../../explain/timeline/record-message.ts";
import type { ProgramTrace } from "../../explain/timeline/program-trace.ts";
import { RunView } from "../timeline/run-view.ts";
import { Timeline } from "../timeline/timeline.tsx";
import "./run.css";

/** The whole page for a run of a user's own programs: its timeline. */
export function RecordedRunScreen({
  run,
  language,
}: {
  readonly run: ProgramTrace;
  readonly language: ReadonlySignal<Language>;
}) {
  const view = useMemo(() => viewOf(run, language), [run, language]);
  return (
    <main id="main" class="recorded-run">
      <h1>{view.say("recorded-run-title", { seed: String(run.seed) })}</h1>
      <Timeline view={view} titled />
    </main>
  );
}

function viewOf({ records, machines, causes, failure }: ProgramTrace, language: ReadonlySignal<Language>): RunView {
  const violation = records[failure?.record ?? -1];
  const story = failure && {
    title: checkedMessage("recorded-run-failed"),
    message: { id: AS_TRACED, params: { text: failure.text } },
    record: violation,
    context: records.filter(({ data, index }) => data.kind === "fault-began" && index < failure.record),
  };
  const summary = { outage: undefined, oldest: undefined };
  const graph = causalGraph(causes.length, (event) => causes[event] ?? []);
  const view = new RunView({ records, machines, causes: graph, violation, states: [], story, summary }, language);
  // Programs have no LSM tree.
  view.toggle("lsm");
  // Space events evenly. Programs wait for seconds and then exchange messages within a millisecond, which a time scale
  // would draw as one line.
  view.setScale("rank");
  return view;
}
