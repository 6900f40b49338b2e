import { render } from "preact";
import { checkedMessage } from "../messages/english.ts";
import { render as renderMessage } from "../messages/render.ts";
import type { PackedRun } from "../explain/recording/saved-run.ts";
import type { ShownRun } from "../report/hunt/shown-run.ts";
import { readSuiteReport, ReportFormatError } from "../report/suite-report.ts";
import type { ProgramTrace } from "../explain/timeline/program-trace.ts";
import { parsePlan, PlanShapeError } from "../runs/plans/plan-schema.ts";
import { EngineRoom } from "./engine-room/engine-room.ts";
import { RecordedRunScreen } from "./run/recorded-run-screen.tsx";
import { App } from "./shell/app.tsx";
import { EmbeddedDataError, embeddedText } from "./shell/embedded.ts";
import { isAboutRuns } from "./shell/header.tsx";
import { Page } from "./shell/page.ts";
import { loadPreferences, type Preferences } from "./shell/preferences.ts";

const build = __FAULTLINE_BUILD__.slice(0, 7);

/** Starts the worker, which runs the same script as the page; see program.ts. */
async function startWorker(): Promise<Worker> {
  const program = await embeddedText("program");
  if (program === undefined) throw new EmbeddedDataError("this page has no engine room");
  const url = URL.createObjectURL(new Blob([program], { type: "text/javascript" }));
  const worker = new Worker(url);
  URL.revokeObjectURL(url);
  return worker;
}

/** Returns undefined if the page does not contain this part. */
async function readJson<T>(name: Parameters<typeof embeddedText>[0]): Promise<T | undefined> {
  const text = await embeddedText(name);
  return text === undefined ? undefined : (JSON.parse(text) as T);
}

async function show(preferences: Preferences): Promise<void> {
  // A page that `simulate` of "faultline/node" has written contains a recorded run instead of a report.
  const run = await readJson<ProgramTrace>("recorded-run");
  if (run !== undefined) {
    const { language } = preferences;
    render(<RecordedRunScreen run={run} language={language} />, document.getElementById("page") as HTMLElement);
    return;
  }
  const stored = await readJson("report");
  const report = stored === undefined ? undefined : readSuiteReport(stored);
  const plans = (await readJson<unknown[]>("plans"))?.map(parsePlan) ?? [];
  const savedRuns = (await readJson<PackedRun[]>("saved-runs")) ?? [];
  const shownRuns = (await readJson<ShownRun[]>("shown-runs")) ?? [];
  if (isAboutRuns(report) && location.hash === "") location.replace("#verdicts");
  const page = new Page({
    preferences,
    makeEngine: () => new EngineRoom(startWorker),
    report,
    plans,
    savedRuns,
    shownRuns,
    build,
  });
  render(<App page={page} />, document.getElementById("page") as HTMLElement);
  // The first screen leads to runs. Their worker starts after it has been painted, while the reader looks at it.
  if (page.route.value.at === "comparison") requestAnimationFrame(() => setTimeout(() => page.engine.warmUp?.()));
}

/** Draws the page, or says why its report cannot be read. */
export function showPage(): void {
  const preferences = loadPreferences(document.documentElement);
  show(preferences).catch((error: unknown) => {
    const known = [EmbeddedDataError, ReportFormatError, PlanShapeError, SyntaxError];
    if (!(error instanceof Error) || !known.some((kind) => error instanceof kind)) throw error;
    const language = preferences.language.value;
    const reason = error instanceof ReportFormatError ? renderMessage(error.said, language) : error.message;
    const text = document.createElement("p");
    text.textContent = renderMessage(checkedMessage("no-report-readable", { reason }), language);
    document.getElementById("page")?.replaceChildren(text);
  });
}
