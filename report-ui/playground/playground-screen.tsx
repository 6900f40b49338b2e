import { useSignal, type Signal } from "@preact/signals";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { SECOND } from "../../host/time.ts";
import { ownDesignsOf } from "../../topologies/definition/family.ts";
import { familyOf, colourOf } from "../../topologies/families.ts";
import { modeName, designName } from "../../messages/design-names.ts";
import type { Language } from "../../messages/render.ts";
import type { MessageScene } from "../../explain/picture/scene.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { fileReplay } from "../../explain/replay-command.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import { Challenges } from "../challenges/challenges.tsx";
import { ExerciseNote } from "../lesson/exercise-note.tsx";
import { Picture } from "../picture/picture.tsx";
import { Words } from "../picture/words.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { download } from "../shell/download.ts";
import { usePage, type Page } from "../shell/page.ts";
import { Choice, LinkChoice, Machines, pictureActions, Requests, Traffic } from "./controls.tsx";
import { Journal, LastResult } from "./journal.tsx";
import { planToJudge } from "./judge-session.ts";
import { LiveRun } from "./live-run.ts";
import { OtherRuns } from "./other-runs.tsx";
import { PaymentButtons, PaymentCount } from "./payments.tsx";
import { toJson } from "./saved-file.ts";
import { addressSettingsOf, sessionOf } from "./session-address.ts";
import { USER } from "./session-plan.ts";
import { isBusy, KEYS, MODES, newSession, offersPayments, serversOf, type Session } from "./session.ts";
import { clockAt, Transport } from "./transport.tsx";
import { Verdict } from "./verdict.tsx";
import "./playground.css";

const NODE_COUNTS = [2, 3, 4, 5];
/** The height in pixels into which a cluster with more nodes is fitted. */
const LARGE_CLUSTER = 520;
const FILE = "playground.json";
/**
 * The max milliseconds that one frame advances playback. A background tab gets no frames, and would otherwise jump
 * ahead when it is shown again.
 */
const MAX_FRAME = 100;

/** A running cluster to which the user can send requests, and into which the user can inject faults. */
export function PlaygroundScreen() {
  const page = usePage();
  const { session, invalid } = sessionOf(page.settings);
  const engine = page.live;
  const [{ live, turn }, setRun] = useState(() => ({ live: new LiveRun(engine, session), turn: 0 }));
  const begin = (next: Session): void => {
    live.dispose();
    setRun({ live: new LiveRun(engine, next), turn: turn + 1 });
  };
  const address = addressOf(session);
  useEffect(() => {
    // If the URL differs from the running session, the user has followed a link or pressed Back, so start the URL's
    // session.
    const isCurrent = page.route.peek().at === "playground" && addressOf(sessionOf(page.settings).session) === address;
    if (isCurrent && address !== addressOf(live.session.peek())) begin(session);
  }, [address]);
  useEffect(() => () => live.dispose(), [live]);
  // Memoized because each action changes the URL, which would otherwise re-render the long lists of this form.
  const otherRuns = useMemo(() => <OtherRuns />, []);
  const own = ownDesignsOf(page.report);
  const choose = (design: string, nodes: number, requests: string | undefined = session.requests): void => {
    const next = newSession(design, nodes, requests);
    begin(next);
    page.set(addressSettingsOf(next));
  };
  return (
    <article class="playground">
      <header>
        <h1>{page.say("screen-playground")}</h1>
        <p class="lead">{page.say("playground-lead")}</p>
        {own.length > 0 && (
          <p class="hint" role="note">
            {page.say("own-no-playground", { designs: own.join(page.say("list-comma")) })}
          </p>
        )}
      </header>
      {page.settings["lesson"] !== undefined && <ExerciseNote name={page.settings["lesson"]} />}
      {invalid !== undefined && (
        <p role="alert" class="refusal">
          {page.say(`playground-invalid-${invalid.name}`, { value: invalid.value.slice(0, 60) })}
        </p>
      )}
      <Challenges live={live} />
      <DesignChoice session={live.session.peek()} choose={choose} />
      <Cluster key={turn} live={live} restart={() => choose(session.design, session.nodes)} />
      {otherRuns}
    </article>
  );
}

function addressOf(session: Session): string {
  return JSON.stringify(addressSettingsOf(session));
}

function DesignChoice(props: {
  readonly session: Session;
  readonly choose: (design: string, nodes: number, requests?: string) => void;
}) {
  const { session, choose } = props;
  const { design, nodes } = session;
  const page = usePage();
  const family = familyOf(design);
  const modes = [...new Set([...(MODES[family] ?? []), design])];
  const counts = [...new Set([...NODE_COUNTS, nodes])];
  const sizes = new Set(counts.map((count) => serversOf({ design, nodes: count }).nodes.length));
  const nameOf = (mode: string): string => modeName(mode, page.language.value) ?? mode;
  return (
    <div class="design-choice">
      <div class="design-tabs" role="group" aria-label={page.say("playground-design")}>
        {Object.entries(MODES).map(([each, [first = design]]) => (
          <button
            key={each}
            type="button"
            data-colour={colourOf(first)}
            aria-pressed={each === family}
            onClick={() => choose(first, nodes)}
          >
            {each === "single" ? page.say("playground-single") : designName(first, page.language.value)}
          </button>
        ))}
      </div>
      {modes.length > 1 && (
        <label>
          {page.say("playground-mode")}
          <Choice
            chosen={{ value: design }}
            options={modes}
            nameOf={nameOf}
            choose={(mode) => choose(mode, nodes)}
          />{" "}
        </label>
      )}
      {sizes.size > 1 && (
        <label>
          {page.say("playground-nodes")}
          <Choice chosen={{ value: nodes }} options={counts} choose={(count) => choose(design, count)} />{" "}
        </label>
      )}
      {offersPayments(design) && page.settings["challenge"] === undefined && (
        <label>
          {page.say("playground-request-kind")}
          <Choice
            chosen={{ value: session.requests ?? "keys" }}
            options={["keys", "payments"] as const}
            nameOf={(kind) => page.say(`playground-requests-${kind}`)}
            choose={(kind) => choose(design, nodes, kind)}
          />
        </label>
      )}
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
    const unsubscribe = live.acts.subscribe(() => {
      const session = live.session.peek();
      if (addressOf(session) === written || page.route.peek().at !== "playground") return;
      written = addressOf(session);
      page.set(addressSettingsOf(session));
    });
    return () => {
      cancelAnimationFrame(frame);
      unsubscribe();
    };
  }, [live]);
  const isPaying = live.session.peek().requests === "payments";
  const judged = useOutcome(live);
  const chosen = useSignal<string>(KEYS[0]);
  const opened = useSignal<MessageScene | undefined>(undefined);
  useEffect(() => live.now.subscribe(() => (opened.value = undefined)), [live]);
  return (
    <div class="live" data-colour={colourOf(live.session.peek().design)}>
      <div class="live-stage" aria-busy={live.isBehind}>
        <div class="live-bar">
          {isPaying ? <PaymentButtons live={live} /> : <Requests live={live} chosen={chosen} />}
          {opened.value ? <MessageDetails live={live} message={opened.value} /> : <LastResult live={live} />}
        </div>
        <Transport live={live} />
        <Stage live={live} opened={opened} />
        <Note live={live} />
      </div>
      <div class="live-side">
        <Machines live={live} chosen={chosen} />
        {isPaying ? <PaymentCount live={live} /> : <CurrentVerdict live={live} judged={judged} />}
        <Journal live={live} restart={restart} />
        <details class="live-more">
          <summary>{page.say("playground-more")}</summary>
          {!isPaying && <Traffic live={live} />}
          <LinkChoice live={live} />
          <Share live={live} judged={judged} />
        </details>
      </div>
    </div>
  );
}

function Note({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const rerun = live.rerun.value;
  if (rerun !== undefined)
    return (
      <label class="live-rerun">
        {page.say("playground-rerun", { end: clockAt(rerun.end, page) })}
        <progress value={rerun.reached / rerun.end} />
      </label>
    );
  const id = live.isOver.value ? "playground-over" : live.isInPast.value ? "playground-past" : undefined;
  return (
    <p class="live-note hint" role="status">
      {id !== undefined && page.say(id)}
    </p>
  );
}

interface JudgedProps {
  readonly live: LiveRun;
  readonly judged: JudgedSession | undefined;
}

function CurrentVerdict({ live, judged }: JudgedProps) {
  const page = usePage();
  const acts = live.acts.value;
  // Before the first write, there are no data to judge.
  if (!acts.some(({ kind }) => kind === "write" || kind === "busy")) return null;
  const isOfPart =
    judged !== undefined && judged.outcome.plan.clients.length < planToJudge(judged.session).clients.length;
  return (
    <div class="live-verdict" aria-busy={judged?.session.acts !== acts}>
      {judged !== undefined && <Verdict outcome={judged.outcome} />}
      {isOfPart && <p class="hint">{page.say("playground-earlier-part")}</p>}
    </div>
  );
}

/** Offers the plan whose verdict the page shows, so that a replay gives the same one. */
function Share({ live, judged }: JudgedProps) {
  const page = usePage();
  const save = (): void => {
    const session = live.session.peek();
    download(FILE, toJson(judged?.session.acts === session.acts ? judged.outcome.plan : planToJudge(session)));
  };
  return (
    <>
      <div class="live-buttons">
        <CopyButton label={page.say("told-copy-link")} text={() => location.href} />
        <button type="button" onClick={save}>
          {page.say("playground-download")}
        </button>
      </div>
      <p class="hint">
        {page.say("playground-replay")} <code>{fileReplay(FILE)}</code>
      </p>
    </>
  );
}

function Stage({ live, opened }: { readonly live: LiveRun; readonly opened: Signal<MessageScene | undefined> }) {
  const page = usePage();
  const [take, failure, language] = [live.take.value, live.problem.value, page.language.value];
  const { design, requests } = live.session.peek();
  const words = useMemo(() => wordsIn(language), [language]);
  const actions = useMemo(() => {
    const open = (message: MessageScene): void => {
      live.freeze();
      // A copy, so that opening the same message again moves the focus too.
      opened.value = { ...message };
    };
    const label = (message: MessageScene): string => messageWords(message, page);
    return { ...pictureActions(live, page), onMessage: { label, act: open } };
    // Each act changes what a click does, and so its label.
  }, [live, language, live.acts.value, live.done.value]);
  return (
    <>
      {failure !== undefined && (
        <p role="alert" class="refusal">
          {page.say("playground-failed", { reason: failure })}
        </p>
      )}
      {take === undefined ? (
        failure === undefined && <p class="live-starting faint">{page.say("playground-starting")}</p>
      ) : (
        <Picture
          film={take.film}
          moment={live.moment}
          now={live.trueTime}
          topology={design}
          language={language}
          words={words}
          zoom={take.film.nodes.length === 1 ? take.film.nodes[0] : undefined}
          hide={requests === "payments" ? ["log"] : []}
          show={requests === "payments" ? ["requests", "fenced"] : ["fenced"]}
          legend
          height={take.film.nodes.length > Math.max(...NODE_COUNTS) ? LARGE_CLUSTER : undefined}
          {...actions}
        />
      )}
    </>
  );
}

function wordsIn(language: Language): Words {
  return new Words(language, [], { hidesCodes: true });
}

function messageWords({ sent, from, to }: MessageScene, page: Page): string {
  return page.say("playground-message", { name: wordsIn(page.language.value).message(sent), from, to });
}

/** Describes a message of the picture, and offers to drop it while it is on its way. */
function MessageDetails({ live, message }: { readonly live: LiveRun; readonly message: MessageScene }) {
  const page = usePage();
  const element = useRef<HTMLParagraphElement>(null);
  useEffect(() => element.current?.focus(), [message]);
  const { sent, from, to } = message;
  const packet = Number(eventField(sent.data, "number"));
  const end = live.take.value?.run.records.findLast(
    ({ data }) => "packet" in data && eventField(data, "number") === packet,
  );
  const isOnItsWay = end === undefined || end === sent || end.time > live.trueTime.value + 1;
  const fate = isOnItsWay ? "travels" : isEvent(end.data, "message-delivered") ? "arrived" : "lost";
  const drop = (): void => live.act({ kind: "drop", host: from === USER ? to : from, packet });
  return (
    <p class="live-last" ref={element} tabIndex={-1}>
      <span>
        <b>{messageWords(message, page)}</b>{" "}
        {page.say(`playground-message-${fate}`, { size: Number(eventField(sent.data, "bytes")) })}
      </span>
      {isOnItsWay && (
        <button type="button" onClick={drop}>
          {page.say("playground-drop")}
        </button>
      )}
    </p>
  );
}

/**
 * The interval for polling the session, in milliseconds. Judging reruns the whole plan, which is too slow to do after
 * every action.
 */
const EVERY = 200;

/** A session, and the outcome of its plan. */
interface JudgedSession {
  readonly session: Session;
  readonly outcome: RunOutcome;
}

/** Judges the session in another worker whenever it has changed. The result may be that of an earlier session. */
function useOutcome(live: LiveRun): JudgedSession | undefined {
  const page = usePage();
  const [judged, setJudged] = useState<JudgedSession>();
  useEffect(() => {
    const engine = page.helper;
    let asked: Session | undefined;
    let seen: Session["acts"] | undefined;
    let isRunning = false;
    const timer = setInterval(() => {
      const session = live.session.peek();
      // Wait until the user pauses between actions, so that judging does not take CPU time from the animation.
      const isAtRest = session.acts === seen;
      seen = session.acts;
      if (!isAtRest || isRunning || live.isBehind.peek() || !isWorthJudging(session, asked)) return;
      [asked, isRunning] = [session, true];
      void engine.judgeSession(session).then((answer) => {
        isRunning = false;
        if (answer.type === "done") setJudged({ session, outcome: answer.outcome });
      });
    }, EVERY);
    return () => {
      clearInterval(timer);
      // Cancel only this hook's own request. If that has finished, the engine may already be working for another
      // screen.
      if (isRunning) engine.cancel();
    };
  }, [live]);
  return judged;
}

function isWorthJudging({ acts, until }: Session, last: Session | undefined): boolean {
  if (acts !== last?.acts) return acts.length > 0;
  return isBusy(acts) && until > last.until + 2 * SECOND;
}
