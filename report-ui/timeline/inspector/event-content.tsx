import { useMemo } from "preact/hooks";
import { ContentIndex } from "../../../explain/contents/content-index.ts";
import type { ContentValue } from "../../../explain/contents/contents.ts";
import { withoutAbout } from "../../../explain/timeline/message-name.ts";
import { printable } from "../../../messages/printable.ts";
import type { TraceRecord } from "../../../sim/trace.ts";
import { useCopy } from "../../shell/copy-button.tsx";
import type { TimelineView } from "../timeline-view.ts";
import { contentLines } from "./content-lines.ts";

/** Shows what an event said or stored, the user's calls that led to it, and the fields of its trace record. */
export function EventContent({ view, record }: { readonly view: TimelineView; readonly record: number }) {
  const { records, contents } = view.run.source;
  const index = useMemo(() => new ContentIndex(records, contents), [records]);
  const message = view.model.messageAt(record);
  const { body, gaps = [], calledAt = [], answers } = index.of(message?.sent ?? record) ?? index.of(record) ?? {};
  const traced = Object.entries(withoutAbout((records[record] as TraceRecord).data));
  const fields = Object.fromEntries(traced.filter(([, value]) => value !== undefined)) as ContentValue;
  const shown = body === undefined ? fields : body;
  const { outcome, copy } = useCopy(() => JSON.stringify(shown, undefined, 2));
  return (
    <>
      {view.describe(record).notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
      {calledAt.length > 0 && (
        <p class="inspector-place">
          {view.say("inspector-called-at")}{" "}
          <code>{calledAt.map(({ file, line }) => `${printable(file)}:${line}`).join(" ← ")}</code>
        </p>
      )}
      {gaps.map((gap) => (
        <p key={gap} class="warn">
          △ {view.say(`inspector-gap-${gap}`)}
        </p>
      ))}
      {message !== undefined && body === undefined && gaps.length === 0 && (
        <p class="faint">{view.say("inspector-no-content")}</p>
      )}
      <ContentTable value={shown} />
      {body !== undefined && (
        <details>
          <summary>{view.say("inspector-record")}</summary>
          <ContentTable value={fields} />
        </details>
      )}
      <p class="inspector-actions">
        {answers !== undefined && (
          <button type="button" class="timeline-link" onClick={() => view.select(answers)}>
            {view.say("inspector-to-request")}
          </button>
        )}
        <button type="button" class="timeline-link" aria-live="polite" onClick={copy}>
          {view.say(outcome === undefined ? "inspector-copy" : `copy-${outcome}`)}
        </button>
      </p>
    </>
  );
}

function ContentTable({ value }: { readonly value: ContentValue }) {
  return (
    <dl class="inspector-content">
      {contentLines(value).map(({ name, depth, text }, place) => (
        <div key={place}>
          <dt style={{ paddingLeft: `${depth * 2}ch` }}>{name}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}
