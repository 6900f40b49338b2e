import { isOwnDesign } from "../../report/designs/family.ts";
import { usePage } from "../shell/page.ts";
import { NotRecorded } from "./own-design.tsx";
import { nameOf, type OpenedRun, type RunState } from "./run-session.ts";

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
