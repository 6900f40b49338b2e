/** The page's web worker. It contains the simulator, designs and scenarios, and executes one request at a time. */
import { MessagePortDrain } from "../../host/browser/message-port-drain.ts";
import type { Drain } from "../../host/drain.ts";
import { PreparedDatabases } from "../../runs/load/prepared-database.ts";
import { judgeAttempt } from "../challenges/judge-attempt.ts";
import { judgeSession } from "../playground/judge-session.ts";
import { carryOut, planOf } from "./carry-out.ts";
import { LiveSession } from "./live-session.ts";
import { measureSeed } from "./measure-seed.ts";
import type { RunPhase } from "../../explain/recording/run-outcome.ts";
import { WARM_UP, type FromEngineRoom, type ShrinkProgress, type WorkerRequest } from "./messages.ts";
import { runCell } from "./run-cell.ts";
import { shrinkRun } from "./shrink-run.ts";
import { warmUp } from "./warm-up.ts";

const build = __FAULTLINE_BUILD__.slice(0, 7);
const now = (): number => performance.now();
const databases = new PreparedDatabases();

function answer(message: FromEngineRoom): void {
  globalThis.postMessage(message);
}

async function serve(request: WorkerRequest, drain: Drain, live: LiveSession): Promise<FromEngineRoom> {
  if (request.wanted === "stretch") return { type: "stretch", ...(await live.stretch(request)) };
  if (request.wanted === "ruling") return { type: "ruled", ruling: await judgeAttempt(request, drain) };
  if (request.wanted === "judgement")
    return { type: "done", outcome: await judgeSession(request.session, drain, build) };
  if (request.wanted === "cell") return { type: "counted", entry: await runCell(request, drain) };
  if (request.wanted === "values") {
    const values = await measureSeed(request, { drain, databases }, () => answer({ type: "ran" }));
    return { type: "measured", values };
  }
  if (request.wanted === "shrunk") {
    const onProgress = (progress: ShrinkProgress): void => answer({ type: "smaller", ...progress });
    const plan = await planOf(request.subject, drain);
    return { type: "shrunk", plan: await shrinkRun(plan, { drain, now, onProgress }, request.finding) };
  }
  const onProgress = (events: number, phase: RunPhase): void => answer({ type: "progress", events, phase });
  return { type: "done", outcome: await carryOut(request, { drain, build, now, onProgress }) };
}

/** Answers the requests of the page, for as long as the worker lives. */
export function serveRequests(): void {
  const drain = new MessagePortDrain();
  const live = new LiveSession(drain);
  let warming = Promise.resolve();
  let isAsked = false;

  globalThis.addEventListener("message", ({ data }: MessageEvent<WorkerRequest | typeof WARM_UP>) => {
    if (data === WARM_UP) {
      warming = warmUp(drain, () => isAsked);
      return;
    }
    isAsked = true;
    warming
      .then(() => serve(data, drain, live))
      .then(answer, (error: unknown) =>
        answer({ type: "refused", reason: error instanceof Error ? error.message : String(error) }),
      );
  });
}
