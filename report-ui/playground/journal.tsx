import { computed, useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { faultName } from "../../report/messages/render.ts";
import { fileReplay } from "../../report/replay-command.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { download } from "../shell/download.ts";
import { planAddress } from "../shell/links.ts";
import { usePage, type Page } from "../shell/page.ts";
import { deedWords } from "./controls.tsx";
import type { LiveRun, Take } from "./live-run.ts";
import { resultsOf, type Request, type Results } from "./results.ts";
import { savedFile } from "./saved-file.ts";
import { USER } from "./session-plan.ts";

const MAX_REQUESTS = 7;

/** The verdict, what the reader did, and what clients got. */
export function Journal({ live }: { readonly live: LiveRun }) {
  const take = live.take.value;
  const results = useMemo(() => take && resultsOf(take), [take]);
  const rank = useComputed(() => Math.floor(live.moment.value)).value;
  return (
    <>
      <div class="live-verdict">{take !== undefined && <Verdict live={live} take={take} />}</div>
      <div class="live-journal">
        <Acts live={live} results={results} rank={rank} />
        <Answers requests={results?.requests ?? []} rank={rank} />
        {take !== undefined && <Share take={take} isCurrent={!live.isBehind.value} />}
      </div>
    </>
  );
}

/** Tells what the checkers have found up to now, and what they find if the reader does nothing more. */
function Verdict({ live, take: { outcome } }: { readonly live: LiveRun; readonly take: Take }) {
  const page = usePage();
  const { findings, verdict, faults, plan, faultsFrom, undecided } = outcome;
  const hasCome = (time = Infinity): boolean => time <= faultsFrom + live.now.value;
  // The time changes with each frame, and these hardly ever.
  const past = useMemo(
    () => ({
      found: computed(() => findings.find(({ time }) => hasCome(time))),
      beyond: computed(() => faults.find((fault) => fault.beyond && hasCome(fault.strike?.from))),
    }),
    [outcome],
  );
  const [found, beyond] = [past.found.value, past.beyond.value];
  const shown = found ?? findings[0];
  const hasMeddled = faults.some(
    ({ planned: { fault }, fate }) =>
      fault.kind === "operator" &&
      (fault.action === "promote-anyway" || (fault.action === "promote" && fate !== "fired")),
  );
  const isUndecided = verdict === "unknown" || verdict === "failed";
  const tone = found !== undefined && verdict === "violated" ? "bad" : (beyond ?? shown) || isUndecided ? "warn" : "ok";
  const title =
    found !== undefined
      ? page.say(verdict === "excused" ? "playground-excused" : "playground-violated", {
          finding: page.words(found.title),
        })
      : page.say(beyond ? "playground-beyond" : isUndecided ? "playground-undecided" : "playground-holds");
  return (
    <section class={`is-${tone}`} data-verdict={verdict}>
      <h2 aria-live="polite">
        <span aria-hidden="true">{{ ok: "✔", warn: "△", bad: "✘" }[tone]}</span> {title}
      </h2>
      {found !== undefined && <p>{page.words(found.message)}</p>}
      {beyond !== undefined && (
        <p>{page.say("playground-beyond-why", { fault: faultName(beyond.planned.fault.kind, page.language.value) })}</p>
      )}
      {isUndecided && undecided[0] !== undefined && <p>{page.words(undecided[0])}</p>}
      {found === undefined && shown !== undefined && (
        <p>{page.say("playground-ahead", { finding: page.words(shown.title) })}</p>
      )}
      {shown !== undefined && hasMeddled && <p>{page.say("playground-meddled")}</p>}
      {shown === undefined && tone === "ok" && <p>{page.say("playground-holds-ahead")}</p>}
      <a
        href={planAddress(plan)}
        onClick={(event) => {
          // A long plan does not fit into an address.
          event.preventDefault();
          page.show({ subject: { plan }, finding: shown?.kind });
        }}
      >
        {page.say(shown === undefined ? "playground-checked" : "playground-story")} →
      </a>
    </section>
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
  if (reply.data.kind === "operator-done") return <span class="ok">✔ {page.say("playground-done")}</span>;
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
  if (!reads) return <span class="ok">✔ {page.say("playground-acknowledged", { node })}</span>;
  return (
    <span class={isStale ? "bad" : "ok"}>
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
