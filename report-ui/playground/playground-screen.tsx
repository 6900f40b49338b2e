import { useComputed } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";
import { SECOND } from "../../host/time.ts";
import { familyOf } from "../../report/designs/family.ts";
import { modeName } from "../../report/designs/names.ts";
import { topologySummary } from "../../report/messages/catalogue.ts";
import { ExerciseNote } from "../lesson/exercise-note.tsx";
import type { Action } from "../picture/layers.tsx";
import { Picture, PictureLegend } from "../picture/picture.tsx";
import { usePage } from "../shell/page.ts";
import { Controls, deedWords, linkDeed, powerDeed } from "./controls.tsx";
import { Journal } from "./journal.tsx";
import { LiveRun } from "./live-run.ts";
import { OtherRuns } from "./other-runs.tsx";
import { sessionOf, settingsOf } from "./session-address.ts";
import { MODES, newSession, topologyOf, type Deed, type Session } from "./session.ts";
import "./playground.css";

const NODE_COUNTS = [2, 3, 4, 5];
/** The height in pixels into which a cluster with more nodes is fitted. */
const LARGE_CLUSTER = 520;
const SPEEDS = [0.25, 1, 4];
/** Milliseconds. A tab in the background gets no frames, and must not skip what it has missed. */
const MAX_FRAME = 100;

/** A running cluster that the reader can use and hurt. */
export function PlaygroundScreen() {
  const page = usePage();
  const { session, invalid } = sessionOf(page.settings);
  const engine = page.helpers[0] ?? page.engine;
  const [{ live, turn }, setRun] = useState(() => ({ live: new LiveRun(engine, session), turn: 0 }));
  const begin = (next: Session): void => {
    live.dispose();
    setRun({ live: new LiveRun(engine, next), turn: turn + 1 });
  };
  const address = addressOf(session);
  useEffect(() => {
    // Another address than the run's own comes from a link, or from going back.
    const isCurrent = page.route.peek().at === "playground" && addressOf(sessionOf(page.settings).session) === address;
    if (isCurrent && address !== addressOf(live.session.peek())) begin(session);
  }, [address]);
  useEffect(() => () => live.dispose(), [live]);
  const choose = (next: Session): void => {
    begin(next);
    page.set(settingsOf(next));
  };
  return (
    <article class="playground">
      <header>
        <h1>{page.say("screen-playground")}</h1>
        <p class="lead">{page.say("playground-lead")}</p>
      </header>
      {page.settings["lesson"] !== undefined && <ExerciseNote name={page.settings["lesson"]} />}
      {invalid !== undefined && (
        <p role="alert" class="refusal">
          {page.say(`playground-invalid-${invalid.name}`, { value: invalid.value.slice(0, 60) })}
        </p>
      )}
      <DesignChoice session={live.session.peek()} choose={choose} />
      <Cluster key={turn} live={live} restart={() => choose(newSession(session.design, session.nodes))} />
      <OtherRuns />
    </article>
  );
}

function addressOf(session: Session): string {
  return JSON.stringify(settingsOf(session));
}

function DesignChoice({
  session: { design, nodes },
  choose,
}: {
  readonly session: Session;
  readonly choose: (session: Session) => void;
}) {
  const page = usePage();
  const family = familyOf(design);
  const modes = [...new Set([...(family === "other" ? [] : MODES[family]), design])];
  const nameOf = (mode: string): string => modeName(mode, page.language.value) ?? mode;
  return (
    <div class="design-choice">
      <div class="design-tabs" role="group" aria-label={page.say("playground-design")}>
        {(Object.keys(MODES) as (keyof typeof MODES)[]).map((each) => (
          <button
            key={each}
            type="button"
            data-design={each}
            aria-pressed={each === family}
            onClick={() => choose(newSession(MODES[each][0], nodes))}
          >
            {page.say(each === "single" ? "playground-single" : `design-name-${each}`)}
          </button>
        ))}
      </div>
      {family !== "single" && (
        <>
          <label>
            {page.say("playground-mode")}
            <select value={design} onChange={({ currentTarget }) => choose(newSession(currentTarget.value, nodes))}>
              {modes.map((mode) => (
                <option key={mode} value={mode}>
                  {nameOf(mode)}
                </option>
              ))}
            </select>
          </label>
          <label>
            {page.say("playground-nodes")}
            <select
              value={nodes}
              onChange={({ currentTarget }) => choose(newSession(design, Number(currentTarget.value)))}
            >
              {[...new Set([...NODE_COUNTS, nodes])].map((count) => (
                <option key={count} value={count}>
                  {count}
                </option>
              ))}
            </select>
          </label>
        </>
      )}
      <p class="hint">{topologySummary(design, topologyOf({ design }).summary, page.language.value)}</p>
    </div>
  );
}

function Cluster({ live, restart }: { readonly live: LiveRun; readonly restart: () => void }) {
  const page = usePage();
  useEffect(() => {
    const still = matchMedia("(prefers-reduced-motion: reduce)");
    let before = performance.now();
    let frame = requestAnimationFrame(function next(now) {
      frame = requestAnimationFrame(next);
      live.advance(Math.min(MAX_FRAME, Math.max(0, now - before)), still.matches);
      before = now;
    });
    let written = addressOf(live.session.peek());
    const unsubscribe = live.session.subscribe((session) => {
      if (addressOf(session) === written || page.route.peek().at !== "playground") return;
      written = addressOf(session);
      page.set(settingsOf(session));
    });
    return () => {
      cancelAnimationFrame(frame);
      unsubscribe();
    };
  }, [live]);
  return (
    <div class="live" data-design={familyOf(live.session.peek().design)}>
      <div class="live-stage" aria-busy={live.isBehind.value}>
        <Transport live={live} restart={restart} />
        <Stage live={live} />
      </div>
      <Controls live={live} />
      <Journal live={live} />
    </div>
  );
}

function Stage({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const [take, problem, language] = [live.take.value, live.problem.value, page.language.value];
  const actions = useMemo(() => {
    const actionOf = <Subject extends string[]>(deedOf: (...subject: Subject) => Deed): Action<Subject> => ({
      label: (...subject) => deedWords(deedOf(...subject), page),
      act: (...subject) => live.act(deedOf(...subject)),
    });
    const onNode = actionOf((host: string) => powerDeed(live, host));
    return {
      onNode,
      onDisk: onNode,
      onLink: actionOf((host: string, other: string) => linkDeed(live, host, other)),
    };
    // Each act changes what a click does, and so its label.
  }, [live, language, live.session.value.acts, live.done.value]);
  const failure = problem ?? take?.outcome.failure;
  return (
    <>
      {failure !== undefined && (
        <p role="alert" class="refusal">
          {page.say("playground-failed", { reason: failure })}
        </p>
      )}
      {take === undefined ? (
        problem === undefined && <p class="live-starting faint">{page.say("playground-starting")}</p>
      ) : (
        <>
          <Picture
            film={take.film}
            moment={live.moment}
            topology={take.session.design}
            language={language}
            zoom={take.film.nodes.length === 1 ? take.film.nodes[0] : undefined}
            height={take.film.nodes.length > Math.max(...NODE_COUNTS) ? LARGE_CLUSTER : undefined}
            {...actions}
          />
          <PictureLegend topology={take.session.design} language={language} />
        </>
      )}
    </>
  );
}

function Transport({ live, restart }: { readonly live: LiveRun; readonly restart: () => void }) {
  const page = usePage();
  const clock = useComputed(() => live.clockAt(live.now.value));
  const playing = live.playing.value;
  return (
    <div class="live-transport">
      <button type="button" class="live-pause" onClick={() => (live.playing.value = !playing)}>
        <span aria-hidden="true">{playing ? "❚❚" : "▶"}</span>{" "}
        {page.say(playing ? "playground-pause" : "playground-play")}
      </button>
      <button type="button" onClick={() => live.step()}>
        {page.say("playground-step")}
      </button>
      <button type="button" onClick={() => live.goTo(live.now.peek() + SECOND)}>
        {page.say("playground-skip")}
      </button>
      <select
        aria-label={page.say("playground-speed")}
        value={live.speed.value}
        onChange={({ currentTarget }) => (live.speed.value = Number(currentTarget.value))}
      >
        {SPEEDS.map((speed) => (
          <option key={speed} value={speed}>
            {speed} ×
          </option>
        ))}
      </select>
      <span class="live-clock figures" role="timer" aria-label={page.say("playground-clock")}>
        {clock}
      </span>
      <span class="warn" role="status">
        {live.isOver.value && page.say("playground-over")}
      </span>
      <button type="button" class="quiet" onClick={restart}>
        {page.say("playground-restart")}
      </button>
    </div>
  );
}
