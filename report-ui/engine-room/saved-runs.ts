import { isOwnDesign } from "../../topologies/definition/family.ts";
import { outcomeAbout, parseSavedRun, type PackedRun } from "../../explain/recording/saved-run.ts";
import { unpackText } from "../shell/embedded.ts";
import { codeOf } from "../shell/plan-address.ts";
import type { Engine } from "./engine.ts";
import type { ToEngineRoom } from "./messages.ts";

/** Returns an engine that shows the runs of users' designs from their recordings, and leaves all others to `engine`. */
export function withSavedRuns(engine: Engine, runs: readonly PackedRun[]): Engine {
  return {
    async run(request, onProgress) {
      const { subject, finding } = request;
      if (!isOwnDesign(("plan" in subject ? subject.plan : subject).topology)) return engine.run(request, onProgress);
      engine.cancel();
      // Two findings of a hunt may have equal plans, and each has the recording with its own story.
      const own = runs.find((run) => "plan" in subject && run.case?.plan === subject.plan);
      const found = own ?? runs.find((run) => isRunOf(run, subject));
      if (found === undefined) return { type: "refused", reason: "" };
      return { type: "done", outcome: outcomeAbout(parseSavedRun(await unpackText(found.packed)), finding) };
    },
    shrink: (request, onProgress) => engine.shrink(request, onProgress),
    warmUp: () => engine.warmUp?.(),
    cancel: () => engine.cancel(),
  };
}

function isRunOf(run: PackedRun, subject: ToEngineRoom["subject"]): boolean {
  if ("plan" in subject) return run.case !== undefined && codeOf(run.case.plan) === codeOf(subject.plan);
  if ("draft" in subject || run.case !== undefined) return false;
  return run.scenario === subject.scenario && run.topology === subject.topology && run.seed === subject.seed;
}
