import { useEffect, useMemo } from "preact/hooks";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import type { EntryResult } from "../../report/entry-result.ts";
import { keptCases } from "../../scenarios/suites/kept-cases.ts";
import { RunWarnings } from "../run/run-bar.tsx";
import { RunProgress } from "../run/run-screen-frame.tsx";
import type { OpenedRun } from "../run/run-session.ts";
import { DataSentence } from "../shell/data-words.tsx";
import { keptRun } from "../shell/known-runs.ts";
import { usePage, type Page } from "../shell/page.ts";
import { StoryScreen } from "../story/story-screen.tsx";

/** Makes the run of an entry the page's open run, and shows its story inside the list of entries. */
export function ResultStory({ result }: { readonly result: EntryResult }) {
  const page = usePage();
  const opened = useMemo(() => runOfResult(page, result), [result]);
  useEffect(() => {
    if (opened !== undefined) void page.run.open(opened);
  }, [opened]);
  if (opened === undefined) return <p class="hint">{page.say("results-no-picture")}</p>;
  if (page.run.opened.value !== opened) return null;
  const state = page.run.state.value;
  if (state.is !== "done") return <RunProgress opened={opened} state={state} />;
  const { outcome, view } = state;
  return (
    <>
      <p class="links">
        <DataSentence data={outcome.data} />
        <a class="result-open" href={page.addressOf("story")}>
          {page.say("results-open")}
        </a>
        <a href={page.addressOf("timeline")}>{page.say("timeline-title")}</a>
      </p>
      {result.entry.case === null && "plan" in opened.subject && (
        <p class="hint">{page.say("results-shrunk", { seed: result.seed })}</p>
      )}
      <RunWarnings opened={opened} outcome={outcome} />
      {view && <StoryScreen key={view} view={view} outcome={outcome} isEmbedded />}
    </>
  );
}

/** Returns the run that shows a result, or undefined if the page lacks its case or its recording. */
export function runOfResult(page: Page, { entry, seed, finding }: EntryResult): OpenedRun | undefined {
  const { scenario, topology, case: file } = entry;
  const recorded = page.savedRuns.filter((run) => run.topology === topology && (run.case?.file ?? null) === file);
  if (file === null) {
    const small = recorded.find((run) => run.isShrunk && run.scenario === scenario && run.seed === seed)?.case;
    if (small !== undefined) return { subject: { plan: small.plan }, finding };
    const isRecorded = recorded.some((run) => run.scenario === scenario && run.seed === seed);
    return isRecorded || !isOwnDesign(topology) ? { ...page.runOf({ scenario, topology, seed }), finding } : undefined;
  }
  const plan = recorded[0]?.case?.plan;
  if (plan !== undefined) return { file, subject: { plan }, finding };
  const kept = keptCases().get(file);
  return kept && { ...keptRun(file, kept, page.build), finding };
}
