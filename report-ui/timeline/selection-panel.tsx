import { formatMoment } from "../../messages/format.ts";
import { wordFor } from "../../messages/render.ts";
import { withoutAbout } from "../../explain/timeline/message-name.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { causesOf, effectsOf } from "./neighbours.ts";
import { Flag } from "./timeline-model.ts";
import type { RunView } from "./run-view.ts";

/** Shows the selected record with its sentence, fields, causes and effects. */
export function SelectionPanel({ view }: { readonly view: RunView }) {
  const selected = view.selected.value;
  const record = selected === undefined ? undefined : view.records[selected];
  return (
    <aside class="selection" aria-label={view.say("selection-title")}>
      <h2>
        {view.say("selection-title")}
        {record === undefined ? null : (
          <button type="button" class="quiet" aria-label={view.say("selection-clear")} onClick={() => view.clear()}>
            ×
          </button>
        )}
      </h2>
      {record === undefined ? (
        <p class="selection-none">{view.say("selection-none")}</p>
      ) : (
        <Selected view={view} record={record} />
      )}
    </aside>
  );
}

function Selected({ view, record }: { readonly view: RunView; readonly record: TraceRecord }) {
  const flags = view.flags.value;
  let past = 0;
  let future = 0;
  for (const flag of flags) {
    if ((flag & Flag.PAST) !== 0) past++;
    else if ((flag & Flag.FUTURE) !== 0) future++;
  }
  const { index, event, data } = record;
  return (
    <>
      <p class="selection-said">
        <span class="selection-host">{record.host}</span> {view.sentence(record)}
      </p>
      <p class="selection-when selection-time">{formatMoment(record.time)}</p>
      <h3>{view.say("selection-causes")}</h3>
      <Neighbours view={view} records={causesOf(view.records, record, flags)} />
      <h3>{view.say("selection-effects")}</h3>
      <Neighbours view={view} records={effectsOf(view.records, record, flags)} />
      <p class="selection-counts">
        <button type="button" class="quiet past" onClick={() => (view.search.value = "s:past")}>
          {view.say("selection-past", { count: past })}
        </button>
        <button type="button" class="quiet future" onClick={() => (view.search.value = "s:future")}>
          {view.say("selection-future", { count: future })}
        </button>
      </p>
      <details>
        <summary>{view.say("selection-fields")}</summary>
        <p class="selection-when">{view.say("selection-rank", { rank: index, event })}</p>
        <dl class="selection-fields">
          <dt>{view.say("selection-kind")}</dt>
          <dd>{data.kind}</dd>
          {Object.entries(withoutAbout(data)).flatMap(([name, value]) =>
            name === "kind" || value === undefined
              ? []
              : [
                  <dt key={`${name}-name`} title={name}>
                    {wordFor("field", name, view.language.value)}
                  </dt>,
                  <dd key={`${name}-value`}>{String(value)}</dd>,
                ],
          )}
        </dl>
      </details>
    </>
  );
}

function Neighbours({ view, records }: { readonly view: RunView; readonly records: readonly TraceRecord[] }) {
  if (records.length === 0) return <p class="selection-none">{view.say("selection-no-cause")}</p>;
  return (
    <ul class="selection-list">
      {records.map((record) => (
        <li key={record.index}>
          <button type="button" onClick={() => view.select(record.index)}>
            <span class="selection-time">{formatMoment(record.time)}</span>
            <span class="selection-host">{record.host}</span> <span>{view.sentence(record)}</span>
          </button>
        </li>
      ))}
    </ul>
  );
}
