import { useLayoutEffect, useRef } from "preact/hooks";
import { messageOf } from "../../explain/wording/record-message.ts";
import { formatMoment } from "../../messages/format.ts";
import type { RunOverview } from "../../report/hunt/shown-run.ts";
import { isEvent } from "../../runs/events.ts";
import { usePage } from "../shell/page.ts";

interface Props {
  readonly overview: RunOverview;
  /** The log opens at the lines that lead to this time. */
  readonly moment: number;
}

/** Shows what the nodes printed, between their starts and ends. */
export function ServerLog({ overview: { log, omittedLines }, moment }: Props) {
  const page = usePage();
  const list = useRef<HTMLOListElement>(null);
  useLayoutEffect(() => {
    const line = list.current?.children[log.findLastIndex(({ time }) => time <= moment)];
    if (list.current !== null && line instanceof HTMLElement)
      list.current.scrollTop = line.offsetTop + 2 * line.offsetHeight - list.current.clientHeight;
  }, []);
  return (
    <>
      <ol ref={list} class="hunt-log" tabIndex={0} aria-label={page.say("hunt-page-log")}>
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
