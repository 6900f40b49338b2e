import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { formatMoment } from "../../messages/format.ts";
import { render } from "../../messages/render.ts";
import { keyHistory } from "../../explain/timeline/key-history.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { RunView } from "./run-view.ts";

/** A longer list of events would push the timeline off the screen. */
const MAX_EVENTS = 10;
const LATEST_EVENTS = 6;

/**
 * Summarises what the run shows, with a button that goes there.
 *
 * @param titled whether to include the finding's title
 */
export function ViolationNote({ view, titled }: { readonly view: RunView; readonly titled: boolean }) {
  const { story } = view.source;
  if (story === undefined) return null;
  const { title, severity, message, record, context } = story;
  const language = view.language.value;
  return (
    <div class={title === undefined ? "violation harmless" : "violation"} data-severity={severity} role="note">
      <p class="violation-sentence">
        {titled && title !== undefined && <strong>{render(title, language)}</strong>}
        {render(message, language)}
      </p>
      {record === undefined ? null : (
        <button type="button" onClick={() => view.focus(record.index)}>
          {view.say("timeline-to-violation", { time: record.time })}
        </button>
      )}
      <details>
        <summary>{view.say("timeline-explained")}</summary>
        <div class="violation-body">
          {/* A read that failed returned no value, so there is nothing to compare. */}
          {record === undefined || title === undefined || isEvent(record.data, "get-failed") ? null : (
            <KeyHistory view={view} violation={record} />
          )}
          {context.length === 0 ? null : <Mentioned view={view} records={context} />}
        </div>
      </details>
    </div>
  );
}

/** Lists the events of an explanation. Of a long list, it shows the latest ones until the reader asks for all. */
function Mentioned({ view, records }: { readonly view: RunView; readonly records: readonly TraceRecord[] }) {
  const unfolded = useSignal(false);
  const earlier = records.length > MAX_EVENTS ? records.length - LATEST_EVENTS : 0;
  return (
    <ol class="violation-context" aria-label={view.say("timeline-explained")}>
      {earlier === 0 ? null : (
        <li>
          <button
            type="button"
            class="chip"
            aria-expanded={unfolded.value}
            onClick={() => (unfolded.value = !unfolded.value)}
          >
            <span aria-hidden="true">{unfolded.value ? "▾" : "▸"}</span>{" "}
            {view.say("timeline-earlier", { count: earlier })}
          </button>
        </li>
      )}
      {records.slice(unfolded.value ? 0 : earlier).map((other) => (
        <li key={other.index}>
          <button type="button" class="chip" onClick={() => view.select(other.index)}>
            <span class="chip-time">{formatMoment(other.time)}</span> <b>{other.host}</b> {view.sentence(other)}
          </button>
        </li>
      ))}
    </ol>
  );
}

/** The maximum number of operations to list. */
const MAX_SHOWN = 6;

/** Lists what clients wrote to and read from the key of a violation, up to the violating answer. */
function KeyHistory({ view, violation }: { readonly view: RunView; readonly violation: TraceRecord }) {
  const operations = useMemo(() => keyHistory(view.records, violation, MAX_SHOWN), [view, violation]);
  if (operations.length < 2) return null;
  const title = view.say("key-history", { key: String(eventField(violation.data, "key")) });
  return (
    <div class="key-history">
      <p>{title}</p>
      <ol aria-label={title}>
        {operations.map(({ called, ended }, place) => {
          const last = place === operations.length - 1;
          return (
            <li key={ended.index} class={last ? "wrong" : ""}>
              <button type="button" class="chip" onClick={() => view.select(ended.index)}>
                <span class="chip-time">
                  {formatMoment(called.time)} – {formatMoment(ended.time)}
                </span>{" "}
                <b>{ended.host}</b> {view.sentence(ended)} {last && <span aria-hidden="true">✘</span>}
              </button>
            </li>
          );
        })}
      </ol>
    </div>
  );
}
