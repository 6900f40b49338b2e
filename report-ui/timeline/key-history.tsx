import { useMemo } from "preact/hooks";
import { formatMoment } from "../../report/format.ts";
import { keyHistory } from "../../report/timeline/key-history.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { RunView } from "./run-view.ts";

/** The maximum number of operations to list. */
const MAX_SHOWN = 6;

/** Lists what clients wrote to and read from the key of a violation, up to the answer that fits no order. */
export function KeyHistory({ view, violation }: { readonly view: RunView; readonly violation: TraceRecord }) {
  const operations = useMemo(() => keyHistory(view.records, violation, MAX_SHOWN), [view, violation]);
  if (operations.length < 2) return null;
  const title = view.say("key-history", { key: String(violation.data["key"]) });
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
