import { useEffect } from "preact/hooks";
import { CauseLane } from "../cause/cause-lane.tsx";
import type { RunOutcome } from "../engine-room/messages.ts";
import { Events } from "../events/events.tsx";
import { PlanEditor } from "../plan/plan-editor.tsx";
import { Moment } from "../moment/moment.tsx";
import { AskAnotherRun } from "../shell/ask-another-run.tsx";
import { RUN_SCREENS, type MomentCode, type RunScreen } from "../../report/timeline/moment-code.ts";
import { usePage } from "../shell/page.ts";
import { Timeline } from "../timeline/timeline.tsx";
import type { RunView } from "../timeline/run-view.ts";
import { RunBar } from "./run-bar.tsx";
import { RunProgress } from "./run-progress.tsx";
import { nameOf, type OpenedRun } from "./run-session.ts";
import "./run.css";

const SCREENS: Readonly<
  Record<RunScreen, (props: { readonly view: RunView; readonly outcome: RunOutcome }) => preact.JSX.Element>
> = {
  timeline: ({ view, outcome }) => (
    <Timeline view={view}>
      {(layout) => (
        <>
          <PlanEditor view={view} layout={layout} outcome={outcome} />
          <CauseLane view={view} />
        </>
      )}
    </Timeline>
  ),
  moment: Moment,
  events: Events,
};

/** Shows a run: its name, its result, and one of the screens about it. */
export function RunScreenFrame({
  screen,
  code,
}: {
  readonly screen: RunScreen;
  readonly code: MomentCode | undefined;
}) {
  const page = usePage();
  const { run } = page;
  const opened = run.opened.value;
  const state = run.state.value;
  useEffect(() => {
    document.title = opened === undefined ? "Faultline" : `${titleOf(opened)} · Faultline`;
    return () => void (document.title = "Faultline");
  }, [opened]);
  if (opened === undefined) {
    return (
      <section class="notice">
        <h1>{page.say("run-none-title")}</h1>
        <p>{page.say("run-none-text")}</p>
        <AskAnotherRun />
      </section>
    );
  }
  const Screen = SCREENS[screen];
  return (
    <section class="run">
      <RunBar opened={opened} screen={screen} />
      {code !== undefined && code.build !== page.build && (
        <p class="run-warning" role="note">
          <span aria-hidden="true">△</span> {page.say("run-other-build", { build: code.build, here: page.build })}
        </p>
      )}
      {state.is === "done" ? (
        <>
          <nav class="run-tabs" aria-label={page.say("run-screens")}>
            {RUN_SCREENS.map((each) => (
              <a key={each} href={page.addressOf(each)} aria-current={each === screen ? "page" : undefined}>
                {page.say(`${each}-title`)}
              </a>
            ))}
          </nav>
          {state.view === undefined ? null : <Screen view={state.view} outcome={state.outcome} />}
        </>
      ) : (
        <RunProgress opened={opened} state={state} />
      )}
    </section>
  );
}

function titleOf({ file, subject }: OpenedRun): string {
  const { scenario, topology, seed } = nameOf(subject);
  return file ?? `${scenario} · ${topology} · ${seed}`;
}
