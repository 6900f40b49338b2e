import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { legendOf } from "../../explain/story/words/legend.ts";
import { render } from "../../messages/render.ts";
import type { RunView } from "../run/run-view.ts";
import { Inspector } from "./inspector/inspector.tsx";
import { Overview } from "./overview.tsx";
import { RowList } from "./rows/row-list.tsx";
import { TimelineView } from "./timeline-view.ts";
import { Toolbar } from "./toolbar.tsx";
import "./timeline.css";

/** The events of a run as a sequence diagram, with an overview and an inspector of the selected event. */
export function Timeline({ run, storyAddress }: { readonly run: RunView; readonly storyAddress?: string }) {
  const view = useMemo(() => new TimelineView(run), [run]);
  const panes = useRef<HTMLDivElement>(null);
  // The panes fill the rest of the window, however many lines the title and the warnings above them take.
  useLayoutEffect(() => {
    const measure = (): void => {
      const top = (panes.current?.getBoundingClientRect().top ?? 0) + scrollY;
      panes.current?.style.setProperty("--top", `${Math.round(top)}px`);
    };
    measure();
    addEventListener("resize", measure);
    return () => removeEventListener("resize", measure);
  }, [view.language, run.choice.value.period]);
  if (run.records.length === 0) return <p class="faint">{view.say("timeline-nothing")}</p>;
  return (
    <section class="timeline" aria-label={view.say("timeline-title")}>
      <div class="timeline-top">
        <Toolbar view={view} />
        <Overview view={view} />
      </div>
      <div ref={panes} class="timeline-panes">
        <div class="timeline-sequence">
          <RowList view={view} storyAddress={storyAddress} />
          {view.sequence.value.level === "story" && <MoreHint view={view} />}
          <Footer view={view} />
        </div>
        <Inspector view={view} storyAddress={storyAddress} />
      </div>
    </section>
  );
}

/** Says that the first view has few of the run's events, and how to see the others. */
function MoreHint({ view }: { readonly view: TimelineView }) {
  return (
    <p class="timeline-more">
      {view.say("timeline-first-view", { total: view.run.records.length })}{" "}
      <button type="button" class="timeline-link" onClick={() => view.setLevel("related")}>
        {view.say("timeline-show-related")}
      </button>
    </p>
  );
}

function Footer({ view }: { readonly view: TimelineView }) {
  const { story } = view.run.source;
  const names = story && legendOf(story);
  return (
    <div class="timeline-foot">
      <p>{names && render(names, view.language)}</p>
      {view.isUnfolded && (
        <button type="button" class="timeline-link" onClick={() => view.fold()}>
          {view.say("timeline-fold")}
        </button>
      )}
      <span class="timeline-keys" title={view.say("timeline-describe")}>
        <kbd>↑ ↓</kbd> {view.say("timeline-key-step")}
        <kbd>←</kbd> {view.say("timeline-key-cause")}
        <kbd>→</kbd> {view.say("timeline-key-effect")}
      </span>
    </div>
  );
}
