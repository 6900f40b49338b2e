import { useMemo } from "preact/hooks";
import type { LaneKind } from "../../explain/timeline/lanes.ts";
import { Legend } from "./legend.tsx";
import { Overview } from "./overview.tsx";
import { Plot } from "./plot.tsx";
import type { RunView } from "./run-view.ts";
import { SelectionPanel } from "./selection-panel.tsx";
import { Toolbar } from "./toolbar.tsx";
import { ViolationNote } from "./violation-note.tsx";
import { layOut } from "./layout.ts";
import "./timeline.css";

/**
 * The timeline of a run: an overview, lanes with marks, messages between them, and details of the selection.
 *
 * @param titled whether to name the finding, because no headline does
 */
export function Timeline({ view, titled = false }: { readonly view: RunView; readonly titled?: boolean }) {
  const { hidden } = view;
  const shown = hidden.value;
  const folded = view.folded.value;
  const layout = useMemo(() => {
    const { lanes, lags } = view.model;
    const shows = (kind: LaneKind): boolean => kind === "node" || kind === "disk" || !shown.has(kind);
    return layOut(lanes.lanes, shows, lags, folded);
  }, [view, shown, folded]);
  if (view.records.length === 0) return <p class="run-empty">{view.say("timeline-nothing")}</p>;
  return (
    <section class="timeline" aria-label={view.say("timeline-title")}>
      <ViolationNote view={view} titled={titled} />
      <Toolbar view={view} />
      <div class="run-body">
        <div class="timeline-main">
          <Overview view={view} />
          <Plot view={view} layout={layout} />
          <Legend view={view} />
        </div>
        <SelectionPanel view={view} />
      </div>
    </section>
  );
}
