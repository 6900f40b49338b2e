import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { fileReplay } from "../../report/replay-command.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { download } from "../shell/download.ts";
import { usePage, type Page } from "../shell/page.ts";
import { deedWords } from "./controls.tsx";
import type { LiveRun, Take } from "./live-run.ts";
import { resultsOf, type Request, type Results } from "./results.ts";
import { savedFile } from "./saved-file.ts";
import { USER } from "./session-plan.ts";
import { Verdict } from "./verdict.tsx";

const MAX_REQUESTS = 7;

/** The verdict, what the reader did, and what clients got. */
export function Journal({ live }: { readonly live: LiveRun }) {
  const take = live.take.value;
  const results = useMemo(() => take && resultsOf(take), [take]);
  const rank = useComputed(() => Math.floor(live.moment.value)).value;
  return (
    <>
      <div class="live-verdict">{take !== undefined && <Verdict live={live} outcome={take.outcome} />}</div>
      <div class="live-journal">
        <Acts live={live} results={results} rank={rank} />
        <Answers requests={results?.requests ?? []} rank={rank} />
        {take !== undefined && <Share take={take} isCurrent={!live.isBehind.value} />}
      </div>
    </>
  );
}

function Acts({
  live,
  results,
  rank,
}: {
  readonly live: LiveRun;
  readonly results: Results | undefined;
  readonly rank: number;
}) {
  const page = usePage();
  const { acts } = live.session.value;
  const done = live.done.value;
  const last = acts[done - 1];
  const lastRequest = last && results?.requestOf.get(last);
  const hasTimedOut = lastRequest?.code === "timeout" && (lastRequest.answered ?? Infinity) <= rank;
  const lines = acts.map((act, place) => {
    const request = results?.requestOf.get(act);
    const reply = results?.replyTo.get(act);
    return (
      <li key={act.at} class={place < done ? undefined : "is-ahead"}>
        <span class="figures faint">{live.clockAt(act.at)}</span>
        <span>
          {deedWords(act, page)}
          {request?.op === "write" && ` = ${request.value}`}{" "}
          {place < done && "key" in act && <Answer request={request} rank={rank} />}
          {place < done && act.kind === "operate" && replyWords(reply, rank, page)}
        </span>
      </li>
    );
  });
  return (
    <section class="live-acts">
      <h2>
        {page.say("playground-acts")}
        <button type="button" class="link" aria-disabled={acts.length === 0} onClick={() => live.undo()}>
          {page.say("playground-undo")}
        </button>
        <button type="button" class="link" onClick={() => live.goTo(0)}>
          {page.say("playground-again")}
        </button>
      </h2>
      {acts.length === 0 && <p class="hint">{page.say("playground-no-acts")}</p>}
      <ol reversed aria-live="polite" aria-label={page.say("playground-acts")} tabIndex={acts.length > 0 ? 0 : -1}>
        {lines.reverse()}
      </ol>
      {hasTimedOut && <p class="hint">{page.say("playground-timed-out")}</p>}
    </section>
  );
}

function replyWords(reply: TraceRecord | undefined, rank: number, page: Page) {
  if (reply === undefined || reply.index > rank) return <span class="faint">{page.say("playground-under-way")}</span>;
  if (reply.data.kind === "operator-done") return <span class="faint">✔ {page.say("playground-done")}</span>;
  return (
    <span class="warn" title={String(reply.data["reason"])}>
      ✘ {page.say("playground-refused", { code: String(reply.data["code"]) })}
    </span>
  );
}

function Answers({ requests, rank }: { readonly requests: readonly Request[]; readonly rank: number }) {
  const page = usePage();
  const latest = requests.filter(({ invoked }) => invoked <= rank).slice(-MAX_REQUESTS);
  return (
    <section class="live-answers">
      <h2>{page.say("playground-answers")}</h2>
      <ol reversed>
        {latest.reverse().map((request) => (
          <li key={request.invoked} class={request.host === USER ? "is-own" : undefined}>
            <span class="faint">{request.host}</span>
            <span>
              {page.say(request.reads ? "playground-reads" : "playground-writes", {
                key: request.key,
                value: request.value ?? "",
              })}{" "}
              <Answer request={request} rank={rank} />
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}

function Answer({ request, rank }: { readonly request: Request | undefined; readonly rank: number }) {
  const page = usePage();
  if (request === undefined || (request.answered ?? Infinity) > rank)
    return <span class="faint">{page.say("playground-waiting")}</span>;
  const { outcome, reads, code = "", node = "", isStale, value = page.say("picture-nothing") } = request;
  if (outcome === "failed" || (outcome !== "ok" && reads))
    return <span class="warn">✘ {page.say("playground-request-failed", { code })}</span>;
  if (outcome !== "ok") return <span class="warn">? {page.say("playground-unknown", { code })}</span>;
  // An acknowledged write may still be lost, so it is not green.
  if (!reads) return <span class="faint">✔ {page.say("playground-acknowledged", { node })}</span>;
  return (
    <span class={isStale ? "is-stale" : undefined}>
      → {page.say(isStale ? "playground-stale" : "playground-found", { value, node })}
    </span>
  );
}

function Share({ take: { outcome }, isCurrent }: { readonly take: Take; readonly isCurrent: boolean }) {
  const page = usePage();
  const file = useMemo(() => ({ ...savedFile(outcome), name: "playground.json" }), [outcome]);
  return (
    <section class="live-share">
      <h2>{page.say("playground-share")}</h2>
      <div class="live-buttons">
        <CopyButton label={page.say("told-copy-link")} text={() => location.href} />
        <button type="button" aria-disabled={!isCurrent} onClick={() => isCurrent && download(file.name, file.text)}>
          {page.say("playground-download")}
        </button>
      </div>
      <p class="hint">{page.say("playground-replay")}</p>
      <code>{fileReplay(file.name)}</code>
      <p class="hint">
        {page.say("playground-fingerprint")} <span class="mono live-fingerprint">{outcome.fingerprint}</span>
      </p>
    </section>
  );
}
