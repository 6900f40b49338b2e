import { decisiveStep } from "../../explain/story/story.ts";
import type { TimelineView } from "./timeline-view.ts";

/** Handles a key press in the list of events. @param pageRows the number of rows in view */
export function onKey(event: KeyboardEvent, view: TimelineView, pageRows: number): void {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  const { model, run } = view;
  const active = view.activeRow.value;
  const row = view.sequence.value.rows[active];
  const selected = run.cursor.value;
  const actions: Readonly<Record<string, () => void>> = {
    ArrowUp: () => view.goToRow(active - 1),
    ArrowDown: () => view.goToRow(active + 1),
    PageUp: () => view.goToRow(active - pageRows),
    PageDown: () => view.goToRow(active + pageRows),
    Home: () => view.goToRow(0),
    End: () => view.goToRow(Infinity),
    ArrowLeft: () => view.select(model.causesOf(selected)[0]),
    ArrowRight: () => view.select(model.effectsOf(selected)[0]),
    Enter: () => row && view.activate(row),
    n: () => view.goToMatch(1),
    N: () => view.goToMatch(-1),
    v: () => view.select(decisiveStep(run.source.story)?.record ?? run.source.failure),
  };
  const action = actions[event.key];
  if (action === undefined) return;
  event.preventDefault();
  action();
}
