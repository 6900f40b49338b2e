import { useEffect, useMemo, useState } from "preact/hooks";
import { counted, titleOfFinding } from "../../explain/describe-problem.ts";
import { decisiveStep } from "../../explain/story/story.ts";
import { overviewOf, type ShownRun } from "../../report/hunt/shown-run.ts";
import { severityOfStory } from "../../report/severity.ts";
import type { HuntFinding } from "../../report/hunt/hunt-schema.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { replayLine } from "../run/replay-line.ts";
import { RunProgress } from "../run/run-screen-frame.tsx";
import type { OpenedRun } from "../run/run-session.ts";
import { usePage, type Page } from "../shell/page.ts";
import { formatRoute } from "../shell/route.ts";
import { Transactions } from "../story/transactions.tsx";
import { Command } from "../verdicts/result-parts.tsx";
import { OperationsPlot } from "./operations-plot.tsx";
import { ServerLog } from "./server-log.tsx";
import { StorySteps } from "./story-steps.tsx";

interface Props {
  readonly design: string;
  readonly run: ShownRun | undefined;
  /** The run of the search that it is, or from which it was shrunk. */
  readonly origin: Pick<HuntFinding, "scenario" | "seed">;
  /** Missing for the example of a hunt without findings. */
  readonly finding?: HuntFinding;
}

/** Shows one run of a hunt: its plot or its lanes, its story or its log, and the command that replays it. */
// oxlint-disable-next-line complexity
export function RunPanel({ design, run, origin: { scenario, seed }, finding }: Props) {
  const page = usePage();
  const language = page.language.value;
  const [pointedStep, setPointedStep] = useState<number>();
  const opened = useMemo(() => run && findOpenable(page, run, finding), [run]);
  const { overview, story } = useContents(run, opened);
  const file = finding?.case ?? undefined;
  // The run of a finding has been shrunk, so its seed would replay another run.
  const subject = finding && run ? { plan: run.plan } : { scenario, topology: design, seed };
  const hasLog = overview !== undefined && overview.log.length > 0;
  const showsLog = hasLog && page.settings["view"] === "log";
  const facts = overview && [
    counted("node", overview.size.nodes, language),
    counted("operation", overview.size.operations, language),
    counted("fault", overview.faults.length, language),
  ];
  return (
    <section class="hunt-run" data-severity={severityOfStory(story)}>
      <header>
        <h2>
          {finding
            ? titleOfFinding({ ...finding, claim: undefined }, language)
            : page.say("hunt-page-example", { scenario, seed })}
        </h2>
        <p class="hint">{facts?.join(" · ")}</p>
        <nav aria-label={page.say("run-screens")}>
          {opened && <RunLinks opened={opened} />}
          {hasLog && (
            <button type="button" class="link" onClick={() => page.set({ view: showsLog ? undefined : "log" })}>
              {page.say(showsLog ? "hunt-page-hide-log" : "hunt-page-log")}
            </button>
          )}
        </nav>
      </header>
      {story?.interleaving?.isDecisive === true && <Transactions story={story} interleaving={story.interleaving} />}
      {overview && !overview.lanes && (
        <OperationsPlot overview={overview} steps={story?.steps ?? []} pointedStep={pointedStep} />
      )}
      {!overview && opened && <RunProgress opened={opened} state={page.run.state.value} />}
      {showsLog && <ServerLog overview={overview} moment={decisiveStep(story)?.time ?? 0} />}
      {story && <StorySteps story={story} overview={overview} onPoint={setPointedStep} />}
      {story?.interleaving?.isDecisive === false && <Transactions story={story} interleaving={story.interleaving} />}
      {!story && finding?.message && <p>{page.words(finding.message)}</p>}
      <Command line={replayLine({ subject, file }, page)} />
      {finding?.case === null && <p class="warn">{page.say("hunt-page-unsaved")}</p>}
      {!opened && <p class="hint">{page.say(overview ? "hunt-page-no-timeline" : "results-no-picture")}</p>}
    </section>
  );
}

type OpenedPlan = OpenedRun & { readonly subject: Pick<ShownRun, "plan"> };

/** Returns undefined if the page can neither repeat the run, nor has its recording. */
function findOpenable(page: Page, { plan }: ShownRun, finding: HuntFinding | undefined): OpenedPlan | undefined {
  const file = finding?.case ?? undefined;
  const saved = page.savedRuns.find((run) => run.seed === plan.seed && run.case?.file === file)?.case;
  if (saved === undefined && isOwnDesign(plan.topology)) return undefined;
  return { subject: { plan: saved?.plan ?? plan }, file, finding: finding?.kind };
}

/** Returns what the hunt has prepared of a run. Only if that lacks the plot is the run opened, which takes time. */
function useContents(run: ShownRun | undefined, opened: OpenedRun | undefined): Pick<ShownRun, "overview" | "story"> {
  const session = usePage().run;
  useEffect(() => {
    if (opened !== undefined && run?.overview === undefined) void session.open(opened);
  }, [opened]);
  const state = session.state.value;
  const outcome = state.is === "done" && session.opened.value === opened ? state.outcome : undefined;
  const overview = useMemo(() => run?.overview ?? (outcome && overviewOf(outcome)), [run, outcome]);
  const story = run?.story ?? outcome?.recording?.story;
  // The story of a run that kept its promises would distract from the totals, so only the animation tells it.
  return { overview, story: story?.finding === undefined ? undefined : story };
}

/** A click also opens the run, because an address cannot hold a very long plan. */
function RunLinks({ opened }: { readonly opened: OpenedPlan }) {
  const page = usePage();
  const { subject, file, finding } = opened;
  const open = (): void => {
    if (!page.run.isOpen(opened)) void page.run.open(opened);
  };
  return (["timeline", "story"] as const).map((screen) => (
    <a
      key={screen}
      href={formatRoute({ at: "open-run", screen, run: { plan: subject.plan, file, finding } })}
      onClick={open}
    >
      {page.say(screen === "story" ? "hunt-page-animation" : "timeline-title")}
    </a>
  ));
}
