import { effect } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { isOwnDesign } from "../../topologies/family.ts";
import { AskAnotherRun } from "../shell/ask-another-run.tsx";
import type { MomentCode, RunScreen } from "../../explain/timeline/moment-code.ts";
import { usePage } from "../shell/page.ts";
import { StoryScreen } from "../story/story-screen.tsx";
import { Timeline } from "../timeline/timeline.tsx";
import { NotRecorded } from "./own-design.tsx";
import { RunHead } from "./run-head.tsx";
import { nameOf, type OpenedRun, type RunState } from "./run-session.ts";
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
  useAddressOfMoment(screen);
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
          <Timeline key={state.view} view={state.view} />
        ))
      ) : (
        <RunProgress opened={opened} state={state} />
      )}
    </section>
  );
}

/** The debounce delay for URL updates, in milliseconds. Browsers limit how often a page may change its URL. */
const SETTLE = 200;

/** Keeps the current moment in the address, so that a reload or a bookmark returns to it. */
function useAddressOfMoment(screen: RunScreen): void {
  const page = usePage();
  const { view } = page.run;
  const route = page.route.value;
  useEffect(() => {
    if (view === undefined) return undefined;
    let known = location.hash;
    return effect(() => {
      const address = page.momentAddress(screen);
      const timer = setTimeout(() => {
        // The reader may have followed a link that the browser has not reported yet.
        if (location.hash !== known) return;
        history.replaceState(null, "", address);
        known = location.hash;
      }, SETTLE);
      return () => clearTimeout(timer);
    });
  }, [view, route]);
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
