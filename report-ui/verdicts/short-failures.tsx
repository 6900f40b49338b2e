import { useMemo } from "preact/hooks";
import { familyOf } from "../../report/designs/family.ts";
import { isMessageId } from "../../report/messages/english.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { keptCases } from "../../scenarios/kept-cases.ts";
import { keptRun } from "../shell/known-runs.ts";
import { usePage } from "../shell/page.ts";
import { DesignWords } from "../shell/topology-name.tsx";

/** Offers a saved case for each mode that fails in a report. Unlike a seed, it contains little besides the cause. */
export function ShortFailures({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const cases = useMemo(() => {
    const failing = report.entries.filter(({ counts }) => counts.findings.length > 0).map(({ topology }) => topology);
    const all = [...keptCases()];
    return [...new Set(failing)].flatMap((id) => all.filter(([, { plan }]) => plan.topology === id).slice(0, 1));
  }, [report]);
  if (cases.length === 0) return null;
  return (
    <section class="short-failures">
      <h2>{page.say("matrix-short")}</h2>
      <ul>
        {cases.map(([path, kept]) => {
          const title = `story-title-${kept.shows.finding}`;
          return (
            <li key={path} data-design={familyOf(kept.plan.topology)}>
              <button type="button" onClick={() => page.show(keptRun(path, kept, page.build))}>
                <b>
                  <span aria-hidden="true">▶ </span>
                  {page.words({ id: isMessageId(title) ? title : `title-${kept.shows.finding}`, params: {} })}
                </b>
                <DesignWords topology={kept.plan.topology} />
              </button>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
