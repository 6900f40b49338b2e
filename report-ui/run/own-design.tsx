import { Fragment } from "preact";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { replayLine } from "./replay-line.ts";
import { nameOf, type OpenedRun } from "./run-session.ts";

/** Says what the page cannot do with a recorded run, and where that can be done. */
export function RecordedNote({ opened }: { readonly opened: OpenedRun }) {
  const page = usePage();
  return (
    <p class="hint run-recorded" role="note">
      {page.say("own-recorded")} <code>{replayLine(opened, page)}</code>
    </p>
  );
}

/** Replaces a run of a user's design that the page has no recording of, and leads to those that it has. */
export function NotRecorded({ opened }: { readonly opened: OpenedRun }) {
  const page = usePage();
  const { topology } = nameOf(opened.subject);
  const others = page.savedRuns.filter((run) => run.topology === topology);
  return (
    <div class="run-progress run-not-recorded" role="alert">
      <p>
        {page.say("own-not-recorded")} <code>{replayLine(opened, page)}</code>
      </p>
      {others.length > 0 && (
        <p>
          {page.say("own-other-runs")}{" "}
          {others.map((run, place) => (
            <Fragment key={place}>
              {place > 0 && page.say("list-comma")}
              {run.case === undefined ? (
                <SeedLink of={run}>{`${run.scenario} #${run.seed}`}</SeedLink>
              ) : (
                <a href={planAddress(run.case.plan, run.case.file)}>{run.case.file ?? run.scenario}</a>
              )}
            </Fragment>
          ))}
        </p>
      )}
    </div>
  );
}
