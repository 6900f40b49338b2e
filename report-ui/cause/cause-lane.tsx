import { useMemo, useRef } from "preact/hooks";
import { causalPast } from "../../report/timeline/causality.ts";
import { describeCause } from "../../report/describe-cause.ts";
import { formatMoment } from "../../report/format.ts";
import { shareOf, spanOf, type Cause } from "../../runs/cause.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { RunOutcome } from "../../report/recording/run-outcome.ts";
import { usePage } from "../shell/page.ts";
import { useSize } from "../shell/use-size.ts";
import type { RunView } from "../timeline/run-view.ts";
import { toPixel } from "../timeline/view.ts";
import { CauseSearch } from "./cause-search.ts";
import "./cause.css";

const HEIGHT = 46;
/** The space above 100 % and below 0 %, for the dots. */
const PADDING = 5;
/** The space to show before and after the searched part, as a share of its length. */
const MARGIN = 0.05;
/** The maximum number of events to list. */
const MAX_EVENTS = 4;

/** A button that searches for the moment that decided the failure of a run, and shows the part that it searches. */
export function CauseButton({ view, outcome }: { readonly view: RunView; readonly outcome: RunOutcome }) {
  const page = usePage();
  const { cause } = page.run;
  const story = outcome.recording?.story;
  const broken = outcome.findings.find(({ kind }) => kind === story?.finding);
  if (broken === undefined || outcome.verdict !== "violated") return null;
  const begin = (): void => {
    const search = new CauseSearch(page.helpers, broken);
    cause.value = search;
    location.hash = page.addressOf("timeline");
    const span = spanOf(outcome, view.source.violation?.time);
    const margin = (span.to - span.from) * MARGIN;
    const range = { from: span.from - margin, to: span.to + margin };
    view.setRange(view.model.scales.convert(range, "time", view.scale.peek()));
    void search.run(outcome.shownBy ?? outcome.plan, span);
  };
  return (
    <button
      type="button"
      title={page.say("cause-find-hint")}
      disabled={cause.value !== undefined && cause.value.state.value !== "stopped"}
      onClick={begin}
    >
      {page.say("cause-find")}
    </button>
  );
}

/** Shows above the lanes how likely the failure was from each moment on, once the reader has asked for it. */
export function CauseLane({ view }: { readonly view: RunView }) {
  const search = usePage().run.cause.value;
  return search === undefined ? null : <Curve view={view} search={search} />;
}

function Curve({ view, search }: { readonly view: RunView; readonly search: CauseSearch }) {
  const page = usePage();
  const track = useRef<HTMLDivElement>(null);
  const width = useSize(track, "clientWidth");
  const seen = { scale: view.scale.value, range: view.range.value, width };
  const xOf = (time: number): number =>
    toPixel(seen, view.model.scales.convert({ from: time, to: time }, "time", seen.scale).from);
  const found = search.found.value;
  const points = (found?.curve ?? search.tried.value).map((moment) => ({
    moment,
    x: xOf(moment.at),
    y: PADDING + (1 - shareOf(moment)) * (HEIGHT - 2 * PADDING),
  }));
  const line = points.map(({ x, y }) => `${x} ${y}`).join("L");
  const [first, last] = [points[0]?.x ?? 0, points.at(-1)?.x ?? 0];
  const turn = found?.turn?.map(({ at }) => xOf(at));
  return (
    <div class={found === undefined ? "cause rough" : "cause"}>
      <div class="cause-row">
        <div class="cause-name">
          {page.say("cause-lane")}
          <span aria-hidden="true">100 %</span>
          <span aria-hidden="true">0 %</span>
        </div>
        <div class="cause-track" ref={track}>
          <svg width={width} height={HEIGHT} role="img" aria-label={page.say("cause-lane")}>
            {turn !== undefined && (
              <rect
                class="cause-turn"
                x={(turn[0] ?? 0) - 1}
                width={Math.max(2, (turn[1] ?? 0) - (turn[0] ?? 0) + 2)}
                height={HEIGHT}
              />
            )}
            {points.length > 0 && (
              <>
                <path class="cause-area" d={`M${first} ${HEIGHT - PADDING}L${line}L${last} ${HEIGHT - PADDING}z`} />
                <path class="cause-line" d={`M${line}`} />
              </>
            )}
            {points.map(({ moment: { at, failed, futures }, x, y }) => (
              <circle key={at} class="cause-point" cx={x} cy={y} r={2.5}>
                <title>{page.say("cause-point", { at: formatMoment(at), failed, futures })}</title>
              </circle>
            ))}
          </svg>
        </div>
      </div>
      <div class="cause-said">
        {found === undefined && <Progress search={search} />}
        <div aria-live="polite">{found !== undefined && <Found view={view} found={found} />}</div>
      </div>
    </div>
  );
}

function Progress({ search }: { readonly search: CauseSearch }) {
  const page = usePage();
  return (
    <p>
      {page.say("cause-tried", { count: search.tried.value.reduce((sum, { futures }) => sum + futures, 0) })}{" "}
      {search.state.value === "running" && (
        <button type="button" onClick={() => search.stop()}>
          {page.say("cause-stop")}
        </button>
      )}
    </p>
  );
}

function Found({ view, found }: { readonly view: RunView; readonly found: Cause }) {
  const page = usePage();
  const events = useMemo(() => decidingEvents(view, found), [view, found]);
  return (
    <>
      <p>{page.words(describeCause(found))}</p>
      {events.length > 0 && (
        <>
          <p class="faint">{page.say("cause-between")}</p>
          <ol>
            {events.map((event) => (
              <li key={event.index}>
                <button type="button" class="chip" onClick={() => view.focus(event.index)}>
                  <span class="chip-time">{formatMoment(event.time)}</span> <b>{event.host}</b> {view.sentence(event)}
                </button>
              </li>
            ))}
          </ol>
        </>
      )}
    </>
  );
}

/**
 * Returns the events in the failure's causal past between the last moment from which it was avoidable and the first one from
 * which it was not. If the trace has none there, returns the last ones before.
 */
function decidingEvents({ records, source }: RunView, { turn }: Cause): readonly TraceRecord[] {
  const { violation, causes } = source;
  if (violation === undefined || turn === undefined) return [];
  const past = causalPast(causes, violation.event);
  const [before, after] = turn;
  const led = records.filter(
    ({ event, time, data }) =>
      past[event] === 1 && time <= after.at && data.kind !== "message-sent" && data.kind !== "message-delivered",
  );
  const between = led.filter(({ time }) => time >= before.at);
  return (between.length > 0 ? between : led).slice(-MAX_EVENTS);
}
