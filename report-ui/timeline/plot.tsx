import { effect } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import { formatMoment } from "../../messages/format.ts";
import { recordAt } from "./hit.ts";
import { onKey } from "./keys.ts";
import type { LaneBox, Layout } from "./layout.ts";
import { Overlay } from "./overlay.tsx";
import { MAX_ARROWS } from "./paint-arrows.ts";
import { lagUnder } from "./paint-lag.ts";
import { TimelinePainter } from "./paint-timeline.ts";
import { paletteOf } from "./palette.ts";
import { followPointers } from "./pointers.ts";
import type { RunView } from "./run-view.ts";
import { onThemeChange } from "./theme-change.ts";
import { useSize } from "../shell/use-size.ts";
import { ticksOf } from "./ticks.ts";
import { toPixel, type View } from "./view.ts";

/** The record or the lag under the pointer. */
interface Hover {
  readonly rank: number | undefined;
  readonly lag: ReturnType<typeof lagUnder>;
  readonly x: number;
  readonly y: number;
}

/** The maximum number of device pixels per CSS pixel. More would slow down each frame without a visible difference. */
const MAX_DENSITY = 2;

/** The axis and the lanes with their marks, messages and selection. */
export function Plot({ view, layout }: { readonly view: RunView; readonly layout: Layout }) {
  const surface = useRef<HTMLDivElement>(null);
  const canvas = useRef<HTMLCanvasElement>(null);
  const width = useSize(surface, "clientWidth");
  const [dense, setDense] = useState(false);
  const [hover, setHover] = useState<Hover | undefined>(undefined);
  const seen = (): View => ({ scale: view.scale.peek(), range: view.range.peek(), width });

  useEffect(() => {
    const target = canvas.current;
    const context = target?.getContext("2d", { alpha: false });
    if (target === null || context === null || context === undefined || width === 0) return undefined;
    const zoom = target.getBoundingClientRect().width / width;
    const density = Math.min(devicePixelRatio * Math.max(1, zoom), MAX_DENSITY);
    target.width = Math.round(width * density);
    target.height = Math.round(layout.height * density);
    let painter: TimelinePainter;
    let frame = 0;
    const paint = (): void => {
      frame = 0;
      const focused = view.selected.peek() !== undefined || view.found.peek() !== undefined;
      const messages = !view.hidden.peek().has("messages");
      setDense(!painter.paint(layout, seen(), density, focused, messages));
    };
    const ask = (): void => {
      if (frame === 0) frame = requestAnimationFrame(paint);
    };
    // A painter caches labels and colours, so another language or theme needs a new one.
    const replacePainter = (): void => {
      painter = new TimelinePainter(context, view.model, paletteOf(target), view.language.value);
      ask();
    };
    const stops = [
      effect(() => {
        view.model.applyFlags(view.flags.value);
        ask();
      }),
      effect(() => {
        void view.range.value;
        void view.scale.value;
        void view.hidden.value;
        ask();
      }),
      effect(replacePainter),
      onThemeChange(replacePainter),
    ];
    return () => {
      cancelAnimationFrame(frame);
      for (const stop of stops) stop();
    };
  }, [view, layout, width]);

  useEffect(() => {
    const target = surface.current;
    if (target === null || width === 0) return undefined;
    const hit = (x: number, y: number): number | undefined =>
      recordAt(view.model, layout, seen(), x, y, !view.hidden.peek().has("messages"));
    return followPointers(target, view, {
      width,
      hover: (x, y) => {
        if (x === undefined || y === undefined) {
          setHover(undefined);
          return;
        }
        const rank = hit(x, y);
        const lag = rank === undefined ? lagUnder(view.model, layout, seen(), x, y) : undefined;
        setHover(rank === undefined && lag === undefined ? undefined : { rank, lag, x, y });
      },
      choose: (x, y) => {
        const rank = hit(x, y);
        if (rank === undefined) view.clear();
        else view.pick(rank);
      },
    });
  }, [view, layout, width]);

  const selected = view.selected.value;
  const chosen = selected === undefined ? undefined : view.records[selected];
  return (
    <div class="plot">
      <Gutter view={view} layout={layout} />
      <div class="plot-column">
        <Axis view={view} width={width} />
        <div
          ref={surface}
          class="plot-surface"
          tabIndex={0}
          role="application"
          aria-label={view.say("timeline-describe")}
          onKeyDown={(event) => onKey(event, view)}
        >
          <canvas ref={canvas} class="plot-canvas" style={{ height: `${layout.height}px` }} />
          <Overlay view={view} layout={layout} width={width} />
          {hover === undefined ? null : <Tip view={view} hover={hover} width={width} />}
        </div>
        {view.latest.value !== undefined && (
          <p class="plot-caption">
            <span class="plot-tip-time">{formatMoment(view.latest.value.time)}</span> <b>{view.latest.value.host}</b>{" "}
            {view.sentence(view.latest.value)}
          </p>
        )}
        <p class="plot-note">
          {dense
            ? view.say("timeline-dense", { count: MAX_ARROWS })
            : view.say(matchMedia("(pointer: coarse)").matches ? "timeline-hint-touch" : "timeline-hint")}
        </p>
      </div>
      <p class="hidden-text" aria-live="polite">
        {chosen === undefined
          ? ""
          : view.say("timeline-event-at", {
              host: chosen.host,
              time: formatMoment(chosen.time),
              said: view.sentence(chosen),
            })}
      </p>
    </div>
  );
}

function Tip({ view, hover, width }: { readonly view: RunView; readonly hover: Hover; readonly width: number }) {
  const record = view.records[hover.rank ?? -1];
  const side = hover.x > width / 2 ? { right: `${width - hover.x + 12}px` } : { left: `${hover.x + 12}px` };
  return (
    <div class="plot-tip" aria-hidden="true" style={{ top: `${hover.y + 12}px`, ...side }}>
      {record !== undefined && (
        <>
          <span class="plot-tip-time">{formatMoment(record.time)}</span> <b>{record.host}</b> {view.sentence(record)}
        </>
      )}
      {hover.lag !== undefined && (
        <>
          <b>{hover.lag.host}</b> {view.say("lag-behind", { time: hover.lag.time })}
        </>
      )}
    </div>
  );
}

/** The maximum width of a label and the width of a character, in CSS pixels. */
const LABEL = 110;
const LETTER = 6.4;

/** The axis above the lanes, with round times or ranks. */
function Axis({ view, width }: { readonly view: RunView; readonly width: number }) {
  const scale = view.scale.value;
  const range = view.range.value;
  const ticks = width === 0 ? [] : ticksOf(range, scale, Math.max(2, Math.round(width / LABEL)));
  let free = -Infinity;
  return (
    <svg class="plot-axis" width={width} height={22} aria-hidden="true">
      {ticks.map(({ place, label }, at) => {
        const x = Math.round(toPixel({ scale, range, width }, place)) + 0.5;
        const room = label.length * LETTER;
        // Shift labels at the edges inwards, and drop those that would overlap the previous one.
        const start = Math.min(Math.max(0, x - room / 2), width - room);
        const fits = start > free;
        if (fits) free = start + room + LETTER;
        return (
          <g key={at}>
            <line x1={x} x2={x} y1={17} y2={22} />
            {fits ? (
              <text x={start + room / 2} y={12} text-anchor="middle">
                {label}
              </text>
            ) : null}
          </g>
        );
      })}
    </svg>
  );
}

/** The names of the lanes, to the left of them. */
function Gutter({ view, layout }: { readonly view: RunView; readonly layout: Layout }) {
  return (
    <div class="gutter" style={{ height: `${layout.height}px` }}>
      {layout.boxes.map((box) => (
        <div
          key={box.index}
          class={`gutter-lane gutter-${box.lane.kind}`}
          style={{ top: `${box.y}px`, height: `${box.height}px` }}
          title={nameOf(view, box)}
        >
          {box.tree === undefined ? (
            nameOf(view, box)
          ) : (
            <button
              type="button"
              aria-expanded={box.tree === "open"}
              aria-label={view.say("lane-tree", { host: box.lane.host })}
              onClick={() => view.fold(box.lane.host)}
            >
              <span aria-hidden="true">{box.tree === "open" ? "▾" : "▸"}</span> {box.lane.host}
            </button>
          )}
        </div>
      ))}
    </div>
  );
}

function nameOf(view: RunView, { lane: { kind, host } }: LaneBox): string {
  return kind === "faults" || kind === "network" || kind === "lsm" ? view.say(`lane-${kind}`) : host;
}
