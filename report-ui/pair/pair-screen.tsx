import { useEffect, useMemo } from "preact/hooks";
import { firstDifference, type Difference } from "../../report/timeline/first-difference.ts";
import { traceOfAnswer, traceOfCall } from "../../runs/judge/operation-trace.ts";
import type { RecordedOperation } from "../../runs/operation-log.ts";
import { topologies } from "../../scenarios/catalogue.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { formatMoment } from "../../report/format.ts";
import { MomentCodeError } from "../../report/timeline/moment-code.ts";
import { unpackPlan } from "../../report/plan-code.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import { RunSession } from "../run/run-session.ts";
import { usePage, type Page } from "../shell/page.ts";
import type { SeedOf } from "../shell/seed-link.tsx";
import type { RunView } from "../timeline/run-view.ts";
import { PairedRun } from "./paired-run.tsx";
import "./pair.css";

/** Runs two seeds and shows them one above the other, at the first moment at which clients saw a difference. */
export function PairScreen() {
  const page = usePage();
  const { settings } = page;
  const { scenario = "", left = "", right = "", seed = "1", other = seed } = settings;
  const asked = JSON.stringify(settings);
  const subjects = useMemo(
    () => [
      subjectOf({ scenario, topology: left, seed: Number(seed) }, settings["left-plan"]),
      subjectOf({ scenario, topology: right, seed: Number(other) }, settings["right-plan"]),
    ],
    [asked],
  );
  const sessions = useMemo(() => subjects.map(() => new RunSession(page.engine, page.language)), [page]);
  useEffect(() => {
    let wanted = true;
    void runAll(page, sessions, subjects, () => wanted);
    // The next run on the engine cancels this one.
    return () => void (wanted = false);
  }, [asked]);
  useEffect(
    () => () => {
      for (const session of sessions) session.dispose();
    },
    [sessions],
  );
  const [one, two] = sessions.map(({ state: { value } }) => (value.is === "done" ? value : undefined));
  const difference = useMemo(
    () => firstDifference(one?.outcome.recording?.operations ?? [], two?.outcome.recording?.operations ?? []),
    [one, two],
  );
  const ready = one?.view !== undefined && two?.view !== undefined;
  useEffect(() => {
    if (!ready || difference === undefined) return;
    focus(one.view, difference.one);
    focus(two.view, difference.other);
  }, [one, two]);
  return (
    <article class="pair">
      <h1>{page.say("pair-title")}</h1>
      {ready && <FirstDifference difference={difference} views={[one.view, two.view]} />}
      {sessions.map((session, place) => (
        <PairedRun
          key={place}
          subject={subjects[place] as RunSubject}
          session={session}
          onChange={(topology, seed) =>
            page.set(place === 0 ? { left: topology, seed, other } : { right: topology, other: seed })
          }
          topologies={[...topologies.keys()]}
        />
      ))}
    </article>
  );
}

/** Returns a seed's run, or that of a plan of its own. A code that cannot be read counts as none. */
function subjectOf(seed: SeedOf, code: string | undefined): RunSubject {
  try {
    return code === undefined ? seed : { plan: { ...unpackPlan(code), topology: seed.topology } };
  } catch (error) {
    if (error instanceof MomentCodeError) return seed;
    throw error;
  }
}

/** Executes the runs one after another, because there is a single engine. */
async function runAll(
  page: Page,
  sessions: readonly RunSession[],
  subjects: readonly RunSubject[],
  wanted: () => boolean,
): Promise<void> {
  for (const [place, session] of sessions.entries()) {
    const subject = subjects[place];
    if (subject === undefined || !wanted()) return;
    const opened = page.runOf(subject);
    if (!session.isOpen(opened) || session.state.peek().is !== "done") await session.open(opened);
    // Another part of the page has taken the engine.
    if (session.state.peek().is === "cancelled") return;
  }
}

function focus(view: RunView, operation: RecordedOperation | undefined): void {
  const record = operation === undefined ? undefined : recordOf(view, operation);
  if (record !== undefined) view.focus(record.index);
}

function recordOf({ records }: RunView, operation: RecordedOperation): TraceRecord | undefined {
  return traceOfAnswer(operation, records) ?? traceOfCall(operation, records);
}

function FirstDifference({
  difference,
  views,
}: {
  readonly difference: Difference | undefined;
  readonly views: readonly [RunView, RunView];
}) {
  const page = usePage();
  if (difference === undefined) return <p class="pair-same">{page.say("pair-same")}</p>;
  const lines = [difference.one, difference.other].map((operation, place) => {
    const view = views[place as 0 | 1];
    const record = operation === undefined ? undefined : recordOf(view, operation);
    if (record === undefined) return page.say("pair-never");
    return `${formatMoment(record.time)} ${record.host} ${view.sentence(record)}`;
  });
  return (
    <dl class="pair-difference" aria-live="polite">
      <dt>{page.say("pair-difference")}</dt>
      {lines.map((line, place) => (
        <dd key={place}>{line}</dd>
      ))}
    </dl>
  );
}
