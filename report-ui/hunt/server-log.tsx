import { messageOf } from "../../explain/wording/record-message.ts";
import { formatMoment } from "../../messages/format.ts";
import type { RunOverview } from "../../report/hunt/shown-run.ts";
import { isEvent } from "../../runs/events.ts";
import { usePage } from "../shell/page.ts";

/** Shows what the nodes printed, between their starts and ends. */
export function ServerLog({ overview: { log, omittedLines } }: { readonly overview: RunOverview }) {
  const page = usePage();
  return (
    <>
      <ol class="hunt-log" tabIndex={0} aria-label={page.say("hunt-page-log")}>
        {log.map(({ index, time, host, data }) => (
          <li key={index}>
            <time>{formatMoment(time)}</time>
            <b>{host}</b>
            {isEvent(data, "program-logged") ? (
              <samp data-level={data.level}>{data.line}</samp>
            ) : (
              <i>{page.words(messageOf(data))}</i>
            )}
          </li>
        ))}
      </ol>
      {omittedLines > 0 && <p class="hint">{page.say("hunt-page-log-omitted", { count: omittedLines })}</p>}
    </>
  );
}
