import { useMemo } from "preact/hooks";
import { isOwnDesign } from "../../report/designs/family.ts";
import { formatTime } from "../../report/format.ts";
import { textOfLine, type Line } from "../../report/twin/describe-acts.ts";
import type { Recording, RunOutcome } from "../../report/recording/run-outcome.ts";
import type { RunSubject } from "../engine-room/messages.ts";
import type { Mark } from "../picture/marks.ts";
import { Picture } from "../picture/picture.tsx";
import type { Playback } from "../picture/playback.ts";
import { Words } from "../picture/words.ts";
import { nameOf, topicOf, type RunSession } from "../run/run-session.ts";
import { DataSentence, stateOfStory } from "../shell/data-words.tsx";
import { usePage } from "../shell/page.ts";
import { SeedLink } from "../shell/seed-link.tsx";
import { marksOf } from "../story/steps.ts";
import { layOut } from "../timeline/layout.ts";
import { Overview } from "../timeline/overview.tsx";
import { Plot } from "../timeline/plot.tsx";
import type { RunView } from "../timeline/run-view.ts";
import type { Side } from "./pairing.ts";

/** From this width of the window on, both pictures have the same height, which fits below their titles on a laptop. */
const SIDE_BY_SIDE = 1024;
const HEIGHT = 490;
/** What the lines of a step take from it. */
const LINES_HEIGHT = 80;

/** Shows one of two runs: its name, which the reader can change, its result, and its picture or its timeline. */
export function PairedRun({
  subject,
  session,
  side,
  playback,
  showsLanes,
  topologies,
  onChange,
}: {
  readonly subject: RunSubject;
  readonly session: RunSession;
  readonly side: Side | undefined;
  readonly playback: Playback | undefined;
  readonly showsLanes: boolean;
  readonly topologies: readonly string[];
  readonly onChange: (topology: string, seed: string) => void;
}) {
  const page = usePage();
  const { topology, seed } = nameOf(subject);
  const state = session.state.value;
  const names = topologies.includes(topology) ? topologies : [topology, ...topologies];
  return (
    <section class="paired timeline" aria-label={`${topology} #${seed}`}>
      <div class="paired-head">
        <label>
          {page.say("playground-topology")}
          <select value={topology} onChange={({ currentTarget }) => onChange(currentTarget.value, String(seed))}>
            {names.map((name) => (
              <option key={name} value={name}>
                {name}
              </option>
            ))}
          </select>
        </label>
        {"plan" in subject ? (
          <p class="paired-plan">{page.say("pair-own-plan", { faults: subject.plan.faults.length })}</p>
        ) : (
          <label>
            {page.say("playground-seed-label")}
            <input
              type="number"
              min={0}
              max={999_999_999_999}
              value={seed}
              onChange={({ currentTarget }) => {
                if (currentTarget.validity.valid && currentTarget.value !== "") onChange(topology, currentTarget.value);
              }}
            />
          </label>
        )}
        {state.is === "done" ? (
          <p>
            <DataSentence data={state.outcome.data} />{" "}
            {"plan" in subject ? (
              <button
                type="button"
                class="link"
                onClick={() => page.show({ subject, finding: topicOf(state.outcome) })}
              >
                {page.say("pair-open")}
              </button>
            ) : (
              <SeedLink of={subject} finding={topicOf(state.outcome)}>
                {page.say("pair-open")}
              </SeedLink>
            )}
          </p>
        ) : state.is === "refused" ? (
          <p class="bad" role="alert">
            {isOwnDesign(topology) ? page.say("own-not-recorded-short") : `${page.say("run-refused")} ${state.reason}`}
          </p>
        ) : (
          <p role="status">
            <progress aria-label={page.say("run-running")} />
          </p>
        )}
      </div>
      {state.is === "done" && state.view !== undefined && showsLanes && <Lanes view={state.view} />}
      {state.is === "done" && side && playback && !showsLanes && (
        <Pictured outcome={state.outcome} side={side} playback={playback} />
      )}
    </section>
  );
}

function Pictured({
  outcome,
  side,
  playback,
}: {
  readonly outcome: RunOutcome;
  readonly side: Side;
  readonly playback: Playback;
}) {
  const page = usePage();
  const { film, moment, operation } = side;
  const { story, records } = outcome.recording as Recording;
  const language = page.language.value;
  const hasArrived = playback.moment.value === moment;
  const step = story?.steps.find(({ wrong }) => wrong);
  const record = records[step?.record ?? -1];
  // Each run may have a finding of its own, elsewhere.
  const isWrong =
    side.step === undefined &&
    step !== undefined &&
    step.record >= (operation?.invoked ?? moment) &&
    step.record <= moment;
  const before = useMemo(() => operation && film.at(operation.invoked), [film, operation]);
  const marks: Mark[] = isWrong && record ? marksOf(step, record, film.at(moment), (id) => page.say(id), before) : [];
  const tone = isWrong ? "wrong" : outcome.data.state === "safe" && operation?.outcome === "ok" ? "good" : "look";
  if (operation !== undefined && operation.host !== step?.hosts[0]) marks.push({ on: { host: operation.host }, tone });
  if (side.step !== undefined)
    marks.push({ on: { host: side.step.host }, tone: side.step.isHarmed ? "wrong" : "look" });
  const said = isWrong
    ? page.words(step.message)
    : operation && page.say("pair-said", { host: operation.host, operation: new Words(language).operation(operation) });
  return (
    <div class="paired-picture" data-state={stateOfStory(story)}>
      {side.step === undefined ? (
        <p class={`paired-said is-${tone}`}>
          <time>{formatTime(records[moment]?.time ?? 0)}</time> {said}
        </p>
      ) : (
        <Conduct step={side.step} />
      )}
      <Picture
        film={film}
        moment={playback.moment}
        topology={outcome.plan.topology}
        language={language}
        height={innerWidth < SIDE_BY_SIDE ? undefined : HEIGHT - (side.step === undefined ? 0 : LINES_HEIGHT)}
        marks={hasArrived ? marks : []}
      />
    </div>
  );
}

/** Lists what a machine does in the step in which the runs differ. */
function Conduct({ step: { host, before, lines, isHarmed } }: { readonly step: NonNullable<Side["step"]> }) {
  const page = usePage();
  const textOf = (line: Line): string =>
    page.say("pair-said", { host: line.host, operation: textOfLine(line, page.language.value) });
  return (
    <ol class={`paired-said paired-lines${isHarmed ? " is-wrong" : ""}`}>
      {before.slice(0, 1).map((line) => (
        <li key="before" class="is-before">
          {textOf(line)}
        </li>
      ))}
      {lines.map((line, place) => (
        <li key={place}>{textOf(line)}</li>
      ))}
      {lines.length === 0 && <li>{page.say("pair-said", { host, operation: page.say("twin-omits") })}</li>}
    </ol>
  );
}

function Lanes({ view }: { readonly view: RunView }) {
  const layout = useMemo(
    () => layOut(view.model.lanes.lanes, (kind) => kind !== "network" && kind !== "lsm", view.model.lags),
    [view],
  );
  return (
    <div class="timeline-main">
      <Overview view={view} />
      <Plot view={view} layout={layout} />
    </div>
  );
}
