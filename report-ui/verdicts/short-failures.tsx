import { useMemo } from "preact/hooks";
import { colourOf } from "../../topologies/families.ts";
import { titleMessage } from "../../explain/describe-problem.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { keptRun } from "../shell/known-runs.ts";
import { usePage } from "../shell/page.ts";
import { DesignWords } from "../shell/topology-name.tsx";

/**
 * Offers saved cases for the modes that fail in a report, each with a different finding. A case has been shrunk, so it
 * is easier to read than the run of a seed.
 */
export function ShortFailures({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const cases = useMemo(() => {
    const failing = report.entries.filter(({ counts }) => counts.findings.length > 0).map(({ topology }) => topology);
    const all = [...keptCases()];
    const ofModes = [...new Set(failing)].map((id) => all.filter(([, { plan }]) => plan.topology === id));
    const byFinding = new Map<string, (typeof all)[number]>();
    // Handle the modes with the fewest cases first, so that other modes do not take their only findings.
    for (const own of ofModes.sort((one, other) => one.length - other.length)) {
      const fresh = own.find(([, { shows }]) => !byFinding.has(shows.finding));
      if (fresh !== undefined) byFinding.set(fresh[1].shows.finding, fresh);
    }
    return all.filter((each) => byFinding.get(each[1].shows.finding) === each);
  }, [report]);
  if (cases.length === 0) return null;
  return (
    <section class="short-failures">
      <h2>{page.say("matrix-short")}</h2>
      <ul>
        {cases.map(([path, kept]) => {
          return (
            <li key={path} data-colour={colourOf(kept.plan.topology)}>
              <button type="button" onClick={() => page.show(keptRun(path, kept, page.build))}>
                <b>
                  <span aria-hidden="true">▶ </span>
                  {page.words(titleMessage({ ...kept.shows, kind: kept.shows.finding }))}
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
