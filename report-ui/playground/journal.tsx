import { useComputed } from "@preact/signals";
import { familyOf } from "../../topologies/families.ts";
import type { MessageId } from "../../messages/english.ts";
import { countUpTo } from "../../explain/facts/history.ts";
import { isEvent, eventField } from "../../runs/events.ts";
import { usePage, type Page } from "../shell/page.ts";
import { userActionWords } from "./controls.tsx";
import type { LiveRun } from "./live-run.ts";
import { reasonOf } from "./reasons.ts";
import type { ReaderRequest } from "./results.ts";
import type { Act } from "./session.ts";
import { clockAt } from "./transport.tsx";

/** Older lines are left out, or each act would take longer to show than the one before. */
const MAX_LINES = 40;

/** An act in words, and what came of it. */
interface Line {
  readonly act: Act;
  readonly userAction: string;
  readonly result?: Result;
}

interface Result {
  readonly text: string;
  /** An acknowledged write may still be lost, so nothing is green. */
  readonly look: "faint" | "warn" | "is-found" | "is-stale";
}

/** Returns the latest lines of the acts that have happened at the time shown, the newest first. */
function useLines(live: LiveRun): Line[] {
  const page = usePage();
  const results = live.take.value?.results;
  // Depend on the moment of the latest answer, which rarely changes. The current moment would cause a render on every
  // frame.
  const shown = useComputed(() => {
    const moments = live.take.value?.results.moments ?? [];
    return moments[countUpTo(moments, live.moment.value) - 1] ?? -1;
  }).value;
  const acts = live.acts.value.slice(0, live.done.value);
  let [requests, operators] = [0, 0];
  const numbered = acts.map(
    (act) => [act, "key" in act ? requests++ : act.kind === "operate" ? ++operators : 0] as const,
  );
  const lines = numbered.slice(-MAX_LINES).map(([act, number]): Line => {
    const userAction = userActionWords(act, page);
    if ("key" in act) {
      const request = results?.requests[number];
      const written =
        act.kind === "write" &&
        request !== undefined &&
        page.say("playground-write", { key: act.key, value: request.value ?? "" });
      return { act, userAction: written || userAction, result: answerOf(request, shown, page) };
    }
    if (act.kind === "drop")
      return { act, userAction, result: { text: page.say("playground-dropped"), look: "faint" } };
    if (act.kind !== "operate") return { act, userAction };
    const reply = results?.replies.get(`operator-${number}`);
    if (reply === undefined || reply.index > shown)
      return { act, userAction, result: { text: page.say("playground-under-way"), look: "faint" } };
    if (!isEvent(reply.data, "operator-done"))
      return {
        act,
        userAction,
        result: { text: page.words(reasonOf(String(eventField(reply.data, "code")))), look: "warn" },
      };
    const began = (live.take.peek()?.faultsFrom ?? 0) + act.at;
    if (act.action === "flush" && results?.hasFlushed(act.host, began, reply.time) === false)
      return { act, userAction, result: { text: page.say("playground-nothing-flushed"), look: "warn" } };
    return {
      act,
      userAction,
      result: { text: page.say(doneId(act.action, live.session.peek().design)), look: "faint" },
    };
  });
  return lines.reverse();
}

function doneId(action: string, design: string): MessageId {
  if (action === "compact") return "playground-compacted";
  // The operator only starts a hand-over, which fails if the node cannot be reached.
  if (action === "transfer-leader") return "playground-handing-over";
  return action.startsWith("promote") && familyOf(design) === "wal-stream" ? "playground-new-epoch" : "playground-done";
}

function answerOf(request: ReaderRequest | undefined, shown: number, page: Page): Result {
  if (request?.answer === undefined || request.answer.moment > shown)
    return { text: page.say("playground-waiting"), look: "faint" };
  const { key, reads, value, answer } = request;
  const { outcome, code, node = "", missed } = answer;
  if (outcome !== "ok") {
    const effect = reads
      ? []
      : [page.say(outcome === "failed" ? "playground-not-written" : "playground-maybe-written")];
    return {
      text: [page.words(reasonOf(code)), ...effect].join(page.language.value === "en" ? " " : ""),
      look: "warn",
    };
  }
  if (!reads) return { text: page.say("playground-acknowledged", { node }), look: "faint" };
  const found = value === undefined ? "nothing" : "value";
  const params = { key, node, value: value ?? "", missed: missed ?? "" };
  return missed === undefined
    ? { text: page.say(`playground-found-${found}`, params), look: "is-found" }
    : { text: page.say(`playground-stale-${found}`, params), look: "is-stale" };
}

function LineView({ line: { userAction, result } }: { readonly line: Line }) {
  return (
    <span>
      <b>{userAction}</b> {result !== undefined && <span class={result.look}>{result.text}</span>}
    </span>
  );
}

/** The last act and its result, beside the buttons. Screen readers announce it. */
export function LastResult({ live }: { readonly live: LiveRun }) {
  const page = usePage();
  const [line] = useLines(live);
  return (
    <p class="live-last" role="status">
      {line === undefined ? <span class="faint">{page.say("playground-no-acts")}</span> : <LineView line={line} />}
    </p>
  );
}

/** What the reader did, and what came of it. */
export function Journal({ live, restart }: { readonly live: LiveRun; readonly restart: () => void }) {
  const page = usePage();
  const lines = useLines(live);
  const isEmpty = live.acts.value.length === 0;
  return (
    <section class="live-acts">
      <h2>
        {page.say("playground-acts")}
        <button type="button" class="link live-undo" aria-disabled={isEmpty} onClick={() => live.undo()}>
          {page.say("playground-undo")}
        </button>
        <button type="button" class="link" onClick={restart}>
          {page.say("playground-restart")}
        </button>
      </h2>
      <ol reversed aria-label={page.say("playground-acts")} tabIndex={lines.length > 0 ? 0 : -1}>
        {lines.map((line) => (
          <li key={line.act.at}>
            <span class="figures faint">{clockAt(line.act.at, page)}</span>
            <LineView line={line} />
          </li>
        ))}
      </ol>
    </section>
  );
}
