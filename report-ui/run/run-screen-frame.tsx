import { useEffect } from "preact/hooks";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { AskAnotherRun } from "../shell/ask-another-run.tsx";
import type { MomentCode, RunScreen } from "../../explain/timeline/moment-code.ts";
import { usePage } from "../shell/page.ts";
import { StoryScreen } from "../story/story-screen.tsx";
import { Timeline } from "../timeline/timeline.tsx";
import { NotRecorded } from "./own-design.tsx";
import { RunHead } from "./run-head.tsx";
import { nameOf, type OpenedRun, type RunState } from "./run-session.ts";
import { useAddress } from "./use-address.ts";
import "./run.css";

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
  useAddress(() => run.view && page.momentAddress(screen), [run.view, page.route.value]);
  if (opened === undefined) {
    return (
      <section class="notice">
        <h1>{page.say("run-none-title")}</h1>
        <p>{page.say("run-none-text")}</p>
        <AskAnotherRun />
      </section>
    );
  }
  return (
    <section class="run">
      <RunHead opened={opened} screen={screen} />
      {code !== undefined && code.build !== page.build && (
        <p class="run-warning" role="note">
          <span aria-hidden="true">△</span> {page.say("run-other-build", { build: code.build, here: page.build })}
        </p>
      )}
      {state.is === "done" ? (
        state.view &&
        (screen === "story" ? (
          <StoryScreen key={state.view} view={state.view} outcome={state.outcome} />
        ) : (
          <Timeline key={state.view} run={state.view} storyAddress={page.addressOf("story")} />
        ))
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

/** Shows the progress of a run or the reason why it failed, with a button to cancel or repeat it. */
export function RunProgress({ opened, state }: { readonly opened: OpenedRun; readonly state: RunState }) {
  const page = usePage();
  const { run } = page;
  switch (state.is) {
    case "running":
      return (
        <div class="run-progress">
          <progress aria-label={page.say("run-running")} />
          <p role="status">
            {state.phase === "judging"
              ? page.say("run-judging", { events: state.events })
              : page.say("run-events", { events: state.events })}
          </p>
          <button type="button" onClick={() => run.cancel()}>
            {page.say("run-cancel")}
          </button>
        </div>
      );
    case "cancelled":
    case "refused":
      if (isOwnDesign(nameOf(opened.subject).topology)) return <NotRecorded opened={opened} />;
      return (
        <div class="run-progress" role="alert">
          <p class={state.is === "refused" ? "bad" : ""}>
            {page.say(state.is === "refused" ? "run-refused" : "run-cancelled")}
            {state.is === "refused" && <span class="refusal-detail mono">{state.reason}</span>}
          </p>
          <button type="button" onClick={() => void run.open(opened)}>
            {page.say("run-again")}
          </button>
        </div>
      );
    default:
      return null;
  }
}
