import { useMemo } from "preact/hooks";
import { filterResults, listResults, RESULT_FILTERS, type EntryResult } from "../../report/entry-result.ts";
import type { SuiteReport } from "../../report/suite-report.ts";
import { Fold } from "../shell/fold.tsx";
import { isAboutRuns } from "../shell/header.tsx";
import { usePage } from "../shell/page.ts";
import { ReportVerdict, SuiteProblems } from "./report-verdict.tsx";
import { ResultRow } from "./result-row.tsx";
import { runOfResult } from "./result-story.tsx";
import { ScenarioList } from "./scenario-list.tsx";
import { ShortFailures } from "./short-failures.tsx";
import "./verdicts.css";

/** Shows the verdict of a report, and then its entries: the failed ones first, and the passed ones folded away. */
export function VerdictsScreen({ report }: { readonly report: SuiteReport }) {
  const page = usePage();
  const { show, text = "", entry: chosen } = page.settings;
  const filter = RESULT_FILTERS.find((each) => each === show) ?? "all";
  const all = useMemo(() => listResults(report), [report]);
  const found = filterResults(all, filter, text);
  const failed = found.filter(({ agreement }) => agreement === "missed");
  // The page executes one run at a time, so one entry is open. A run that could not be judged may never end, so only a
  // failure with a finding opens by itself.
  const open =
    chosen === undefined
      ? failed.find((result) => result.finding !== undefined && runOfResult(page, result) !== undefined)
      : all.find(({ entry }) => entry === report.entries[Number(chosen)]);
  const list = (results: readonly EntryResult[]) => (
    <ul class="results">
      {results.map((result) => {
        const place = String(report.entries.indexOf(result.entry));
        const toggle = (): void => page.set({ entry: result === open ? "none" : place });
        return <ResultRow key={place} report={report} result={result} isOpen={result === open} onToggle={toggle} />;
      })}
    </ul>
  );
  const showsAll = filter !== "all" || text !== "" || !isAboutRuns(report);
  return (
    <article class="verdicts">
      <ReportVerdict report={report} results={all} />
      {!isAboutRuns(report) && failed.length === 0 && <ShortFailures report={report} />}
      <div class="results-tools">
        <fieldset class="choice">
          <legend class="hidden-text">{page.say("matrix-show")}</legend>
          {RESULT_FILTERS.map((each) => (
            <label key={each} class={filter === each ? "chosen" : ""}>
              <input
                type="radio"
                name="results-filter"
                checked={filter === each}
                onChange={() => page.set({ show: each === "all" ? undefined : each })}
              />
              {page.say(`matrix-filter-${each}`)} {filterResults(all, each, text).length}
            </label>
          ))}
        </fieldset>
        <input
          type="search"
          aria-label={page.say("matrix-search")}
          placeholder={page.say("matrix-search")}
          value={text}
          onInput={({ currentTarget: { value } }) => page.set({ text: value === "" ? undefined : value })}
        />
      </div>
      <SuiteProblems report={report} />
      {found.length === 0 && <p class="faint">{page.say("matrix-nothing")}</p>}
      {failed.length > 0 && list(failed)}
      {(["undecided", "met"] as const).map((agreement) => {
        const results = found.filter((result) => result.agreement === agreement);
        const isWanted = showsAll || agreement === report.verdict || results.some((result) => result === open);
        const title = page.say(`results-group-${agreement}`, { count: results.length });
        return results.length === 0 ? null : (
          <Fold key={agreement} name={agreement} title={title} opensFor={isWanted ? filter + text : undefined}>
            {() => list(results)}
          </Fold>
        );
      })}
      {(text !== "" || !isAboutRuns(report)) && <ScenarioList text={text} />}
    </article>
  );
}
