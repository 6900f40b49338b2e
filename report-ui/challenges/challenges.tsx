import { signal, useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";
import type { Message } from "../../host/text/message.ts";
import { familyOf } from "../../topologies/families.ts";
import { userActionWords } from "../playground/controls.tsx";
import type { LiveRun } from "../playground/live-run.ts";
import { addressSettingsOf } from "../playground/session-address.ts";
import type { Session } from "../playground/session.ts";
import { StoryLink } from "../playground/verdict.tsx";
import { usePage } from "../shell/page.ts";
import { keep, recall } from "../shell/storage.ts";
import { challengeAddress } from "./challenge-address.ts";
import { challengeNamed, CHALLENGES, WINNING_HARM, type ChallengeId } from "./challenge.ts";
import { Contest, type RuledSession } from "./contest.ts";
import { RAFT } from "./on-raft.ts";
import { guardOf, solutionOf, SOLVED_NODES } from "./prospects.ts";
import "./challenges.css";

/** After this many actions without a win, the page explains why the mode cannot be beaten. */
const EARNEST = 3;

/** The challenges that were won in this browser. */
const won = signal<ReadonlySet<string>>(new Set(recall("won")?.split(" ")));

/** The list of challenges, and the open one. */
export function Challenges({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const name = page.settings["challenge"];
  const open = challengeNamed(name);
  return (
    <section class="challenges" aria-labelledby="challenges-title">
      <div class="challenge-list">
        <h2 id="challenges-title">{page.say("challenge-list")}</h2>
        {CHALLENGES.map((id) => (
          <a key={id} href={challengeAddress(id)} aria-current={id === open}>
            {won.value.has(id) && (
              <span role="img" aria-label={page.say("challenge-won")}>
                {"★ "}
              </span>
            )}
            {page.say(`challenge-${id}`)}
          </a>
        ))}
        {open !== undefined && (
          <button
            type="button"
            class="link"
            onClick={() => page.set({ ...addressSettingsOf(live.session.peek()), challenge: undefined })}
          >
            {page.say("challenge-leave")}
          </button>
        )}
      </div>
      {open !== undefined && <Challenge key={`${open} ${live.session.peek().design}`} id={open} live={live} />}
      {open === undefined && name !== undefined && (
        <p role="alert" class="refusal">
          {page.say("challenge-unknown", { value: name.slice(0, 60) })}
        </p>
      )}
    </section>
  );
}

function Challenge({ id, live }: { readonly id: ChallengeId; readonly live: LiveRun }) {
  const page = usePage();
  const contest = useMemo(() => new Contest(page.referee, id, live), [id, live]);
  useEffect(() => () => contest.dispose(), [contest]);
  const [shown, problem] = [contest.shown.value, contest.problem.value];
  const win = shown?.ruling.isWon === true ? shown : undefined;
  const card = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (win === undefined) return;
    won.value = new Set([...won.peek(), id]);
    keep("won", [...won.peek()].join(" "));
    // Scroll the result into view, because on a phone the user is at the controls, far below this card.
    card.current?.scrollIntoView({ block: "nearest" });
  }, [win]);
  const { design, acts } = live.session.value;
  const guard = acts.length >= EARNEST && win === undefined ? guardOf(id, design) : undefined;
  return (
    <div ref={card} class="challenge" data-won={win !== undefined}>
      <p class="challenge-goal">{page.say(`challenge-goal-${id}`)}</p>
      <div class="challenge-status" data-guarded={guardOf(id, design) !== undefined}>
        <p role="status">
          {problem !== undefined ? (
            page.say("challenge-unjudged", { reason: problem })
          ) : shown !== undefined ? (
            <>
              <b>{page.say(win === undefined ? "challenge-not-yet" : "challenge-you-won")}</b>{" "}
              <Sentences of={shown.ruling.sentences} />
            </>
          ) : (
            // This text appears and disappears with each action, so it is hidden from screen readers.
            <span aria-hidden="true">{page.say(acts.length === 0 ? "challenge-begin" : "challenge-watching")}</span>
          )}
        </p>
        <div aria-live="polite">
          {guard !== undefined && (
            <p class="challenge-guard">
              <b>{page.say("challenge-guarded")}</b> {page.say(`challenge-guard-${guard}`)}
            </p>
          )}
        </div>
      </div>
      {win === undefined ? (
        <Hints id={id} design={design} isGuardShown={guard !== undefined} />
      ) : (
        <Win id={id} win={win} contest={contest} />
      )}
    </div>
  );
}

function Win({
  id,
  win,
  contest,
}: {
  readonly id: ChallengeId;
  readonly win: RuledSession;
  readonly contest: Contest;
}) {
  const page = usePage();
  const isAsked = useSignal(false);
  const { session, ruling } = win;
  const [harm, next] = [WINNING_HARM[id], CHALLENGES.find((each) => each !== id && !won.value.has(each))];
  const repeated = contest.repeated.value;
  return (
    <>
      <div class="challenge-actions">
        {session.design !== RAFT && (
          <button
            type="button"
            class="primary"
            aria-disabled={isAsked.value}
            onClick={() => {
              if (!isAsked.value) void contest.repeatOnRaft(win);
              isAsked.value = true;
            }}
          >
            {page.say(familyOf(session.design) === "raft" ? "challenge-repeat-careful" : "challenge-repeat")}
          </button>
        )}
        {harm !== undefined && <StoryLink plan={ruling.plan} finding={harm} text="challenge-story" />}
        {next !== undefined && <a href={challengeAddress(next)}>{page.say("challenge-next")}</a>}
      </div>
      <div aria-live="polite">{repeated !== undefined && <OnRaft id={id} original={session} {...repeated} />}</div>
    </>
  );
}

function OnRaft({
  id,
  original,
  session,
  ruling,
}: RuledSession & { readonly id: ChallengeId; readonly original: Session }) {
  const page = usePage();
  const guard = guardOf(id, RAFT);
  return (
    <div class="challenge-raft" data-won={ruling.isWon}>
      <p>
        <b>{page.say(ruling.isWon ? "challenge-raft-too" : "challenge-raft-not")}</b>{" "}
        {!ruling.isWon && page.say(guard === undefined ? "challenge-raft-leaders" : `challenge-guard-${guard}`)}
      </p>
      <p>
        <b>{page.say("challenge-this-time")}</b> <Sentences of={ruling.sentences} />
      </p>
      <p class="hint">
        {session.acts.length < original.acts.length && `${page.say("challenge-left-out")} `}
        <a href={challengeAddress(id, { ...addressSettingsOf(session), lesson: page.settings["lesson"] })}>
          {page.say("challenge-watch-raft")}
        </a>
      </p>
    </div>
  );
}

function Sentences({ of }: { readonly of: readonly Message[] }) {
  const page = usePage();
  return <>{of.map((each) => page.words(each)).join(page.language.value === "en" ? " " : "")}</>;
}

interface Props {
  readonly id: ChallengeId;
  readonly design: string;
  readonly isGuardShown: boolean;
}

/**
 * Shows hints on request: first an idea, and then the steps. If no solution is known for the mode, it says why and
 * suggests another mode.
 */
function Hints({ id, design, isGuardShown }: Props) {
  const page = usePage();
  const asked = useSignal(0);
  const [solution, guard] = [solutionOf(id, design), guardOf(id, design)];
  const isLast = asked.value === (solution === undefined ? 1 : 2);
  const elects = id === "two-leaders" && ["raft", "sharded"].includes(familyOf(design));
  const noWay = elects ? "challenge-raft-leaders" : "challenge-no-sure-way";
  return (
    <>
      <button type="button" class="challenge-ask" onClick={() => (asked.value = isLast ? 0 : asked.value + 1)}>
        {page.say(isLast ? "challenge-hide" : asked.value === 0 ? "challenge-hint" : "challenge-steps")}
      </button>
      <div class="challenge-hints" aria-live="polite">
        {asked.value > 0 && solution !== undefined && (
          <p>
            <b>{page.say("challenge-hinted")}</b> {page.say(`challenge-idea-${solution.idea}`)}
          </p>
        )}
        {asked.value > 1 && solution !== undefined && (
          <>
            <p>
              {page.say(solution.needsPause ? "challenge-afresh-paused" : "challenge-afresh", { nodes: SOLVED_NODES })}
            </p>
            <ol>
              {solution.steps.map((step, place) => (
                <li key={place}>
                  {step.kind === "wait" ? page.say("challenge-wait", step) : userActionWords(step, page)}
                </li>
              ))}
            </ol>
          </>
        )}
        {asked.value > 0 && solution === undefined && (
          <p>
            {!isGuardShown && `${page.say(guard === undefined ? noWay : `challenge-guard-${guard}`)} `}
            {/* The link leaves a lesson's task behind, which may name controls that the other design lacks. */}
            <a href={challengeAddress(id)}>{page.say("challenge-elsewhere")}</a>
          </p>
        )}
      </div>
    </>
  );
}
