import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { describeFault } from "../../explain/describe-fault.ts";
import { formatCount, formatMoment, formatTime } from "../../messages/format.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import type { MessageId } from "../../messages/english.ts";
import { perfettoTrace } from "../../explain/timeline/perfetto.ts";
import type { FaultFate, FaultReport } from "../../runs/faults/fault-report.ts";
import { planSize } from "../../runs/shrink/items.ts";
import type { ShrinkProgress } from "../engine-room/messages.ts";
import { usePage } from "../shell/page.ts";
import { RecordedNote } from "./own-design.tsx";
import { replayLine } from "./replay-line.ts";
import { fileStem, savedFile } from "../playground/saved-file.ts";
import { CopyButton } from "../shell/copy-button.tsx";
import { download } from "../shell/download.ts";
import type { RunScreen } from "../../explain/timeline/moment-code.ts";
import { nameOf, topicOf, type OpenedRun } from "./run-session.ts";

/** Shows the result of a run, whether that matches the known result, and links to share it. */
export function RunBar({ opened, screen }: { readonly opened: OpenedRun; readonly screen: RunScreen }) {
  const page = usePage();
  const state = page.run.state.value;
  const { scenario, topology, seed } = nameOf(opened.subject);
  const outcome = state.is === "done" ? state.outcome : undefined;
  const { view } = page.run;
  // A link may ask for a finding that the run lacks, which a command would refuse.
  const told = outcome === undefined ? opened : { ...opened, finding: topicOf(outcome) };
  return (
    <div class="run-bar">
      {outcome !== undefined && (
        <dl class="run-facts">
          <Fact name="run-verdict">{page.say(`run-is-${outcome.verdict}`)}</Fact>
          <Fact name="run-fingerprint">
            <span class="mono">{outcome.fingerprint}</span> <AgreementMark opened={opened} />
          </Fact>
          <Fact name="run-virtual-time">{formatTime(outcome.time)}</Fact>
          <Fact name="run-event-count">
            {formatCount(outcome.events)} {page.say("run-took", { seconds: (outcome.elapsed / 1000).toFixed(2) })}
          </Fact>
          <Fact name="faults-title">
            <PlannedFaults faults={outcome.faults} />
          </Fact>
        </dl>
      )}
      <div class="run-actions">
        <CopyButton label={page.say("run-copy-code")} text={() => page.momentCode(screen)} />
        <CopyButton label={page.say("run-copy-command")} text={() => replayLine(told, page)} />
        {outcome !== undefined && <SaveButton outcome={outcome} />}
        {view !== undefined && (
          <button
            type="button"
            onClick={() => {
              const trace = perfettoTrace(view.source, view.sequence.lifetimes, view.language.value);
              download(`${fileStem({ scenario, topology, seed })}.perfetto.json`, JSON.stringify(trace));
            }}
          >
            {page.say("run-perfetto")}
          </button>
        )}
        {outcome !== undefined && !isOwnDesign(topology) && <Shrink opened={opened} outcome={outcome} />}
      </div>
      {outcome !== undefined && isOwnDesign(topology) && <RecordedNote opened={told} />}
    </div>
  );
}

/** Only a case can name its finding, so the command that replays a saved file names the topic of the story too. */
function SaveButton({ outcome }: { readonly outcome: RunOutcome }) {
  const page = usePage();
  const saved = useSignal<string | undefined>(undefined);
  const save = (): void => {
    const { name, text } = savedFile(outcome);
    download(name, text);
    saved.value = name;
  };
  const opened = { subject: { plan: outcome.plan }, file: saved.value, finding: topicOf(outcome) };
  return (
    <>
      <button type="button" class="run-save" onClick={save}>
        {page.say("run-save")}
      </button>
      {saved.value !== undefined && <code class="run-saved">{replayLine(opened, page)}</code>}
    </>
  );
}

/** Says what a reader must know before trusting the result. */
export function RunWarnings({ opened, outcome }: { readonly opened: OpenedRun; readonly outcome: RunOutcome }) {
  const page = usePage();
  return (
    <>
      <Disagreement opened={opened} />
      <MissingStory opened={opened} outcome={outcome} />
      {outcome.verdict === "excused" && <p class="warn">{page.say("told-excused")}</p>}
      {outcome.failure !== undefined && <p class="bad">{outcome.failure}</p>}
      {outcome.verdict === "unknown" &&
        outcome.undecided.map((reason, place) => (
          <p key={place} class="warn">
            {page.words(reason)}
          </p>
        ))}
      {outcome.shownBy !== undefined && (
        <p class="run-warning" role="note">
          <span aria-hidden="true">△</span> {page.say("run-shown-by")}
        </p>
      )}
    </>
  );
}

/** The recording of a user's design may lack the story of a second finding. The page then tells the first, and says so. */
function MissingStory({ opened, outcome }: { readonly opened: OpenedRun; readonly outcome: RunOutcome }) {
  const page = usePage();
  const { finding: asked } = opened;
  const { findings, data, plan, recording } = outcome;
  const isFound = findings.some(({ kind }) => kind === asked) || data.harms.some(({ harm }) => harm === asked);
  const isTold = [recording?.story?.finding, recording?.story?.harm?.harm].some((topic) => topic === asked);
  if (!isOwnDesign(plan.topology) || !isFound || isTold) return null;
  return (
    <p class="run-warning" role="note">
      {page.say("own-no-story")} <code>{replayLine(opened, page)}</code>
    </p>
  );
}

function Fact({ name, children }: { readonly name: MessageId; readonly children: ComponentChildren }) {
  const page = usePage();
  return (
    <div>
      <dt>{page.say(name)}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** Shows whether the fingerprint matches the known one. */
function AgreementMark({ opened }: { readonly opened: OpenedRun }) {
  const page = usePage();
  const agreement = page.run.agreement.value;
  const { known } = opened;
  // A different fingerprint is an error only if both runs are of the same build.
  if (agreement === "different" && known !== undefined && known.build !== page.build) {
    return (
      <span class="agreement agreement-different warn">
        △ {page.say("fingerprint-other-build", { build: known.build })}
      </span>
    );
  }
  if (agreement === "different" && opened.file !== undefined) {
    return <span class="agreement agreement-different warn">△ {page.say("fingerprint-changed-plan")}</span>;
  }
  const sign = { same: "✔", different: "✘", unknown: "" }[agreement];
  return (
    <span class={`agreement agreement-${agreement} ${agreement === "different" ? "bad" : ""}`}>
      {sign} {page.say(`fingerprint-${agreement}`)}
    </span>
  );
}

/** Shows both fingerprints and their builds if they differ. */
function Disagreement({ opened: { known, file } }: { readonly opened: OpenedRun }) {
  const page = usePage();
  if (known === undefined || page.run.agreement.value !== "different") return null;
  const sameBuild = known.build === page.build;
  // In one build, a plan always has the same fingerprint. So if it differs, the plan in the file has been edited.
  const id = !sameBuild
    ? "fingerprint-differs"
    : file === undefined
      ? "fingerprint-differs-same-build"
      : "fingerprint-differs-changed-plan";
  return (
    <p class="run-warning" role="alert">
      <span aria-hidden="true">△</span>{" "}
      {page.say(id, {
        known: known.fingerprint,
        build: known.build,
        here: page.build,
      })}
    </p>
  );
}

const FATES: readonly FaultFate[] = ["fired", "vain", "withheld", "not-due", "inapplicable"];

/** Lists the planned faults of a run with what became of each, so that none disappears silently. */
function PlannedFaults({ faults }: { readonly faults: readonly FaultReport[] }) {
  const page = usePage();
  if (faults.length === 0) return <>{page.say("faults-none")}</>;
  const counts = FATES.flatMap((fate) => {
    const count = faults.filter((fault) => fault.fate === fate).length;
    return count === 0 ? [] : [page.say(`faults-${fate}`, { count })];
  });
  const inOrder = [...faults].sort((one, other) => one.planned.at - other.planned.at);
  return (
    <details class="planned-faults">
      <summary>{counts.join(" · ")}</summary>
      <ul>
        {inOrder.map((fault, place) => (
          <li key={place} class={`fate-${fault.fate}`}>
            <b>{describeFault(fault.planned, page.language.value)}</b> <Injection fault={fault} />{" "}
            <span class="fate">{page.say(`fate-${fault.fate}`)}</span>
          </li>
        ))}
      </ul>
    </details>
  );
}

function Injection({ fault: { injection } }: { readonly fault: FaultReport }) {
  const page = usePage();
  if (injection === undefined || injection.hosts.length === 0) return null;
  const { hosts, from } = injection;
  return (
    <span class="figures">{page.say("faults-injection", { hosts: hosts.join(", "), time: formatMoment(from) })}</span>
  );
}

/** Returns the violation or the allowed harm that shrinking keeps: that of the story, or else the worst of the run. */
function findShrinkTopic({ verdict, findings, data, recording }: RunOutcome): string | undefined {
  const violations = verdict === "violated" ? findings.map(({ kind }) => kind) : [];
  const topics: string[] = [...violations, ...data.harms.flatMap(({ harm, allowed }) => (allowed ? harm : []))];
  const { finding, harm } = recording?.story ?? {};
  return topics.find((topic) => topic === finding) ?? topics.find((topic) => topic === harm?.harm) ?? topics[0];
}

/**
 * Searches for the smallest plan that shows the finding of the story, and opens it. The reader can stop the search at any
 * time.
 */
function Shrink({ opened, outcome }: { readonly opened: OpenedRun; readonly outcome: RunOutcome }) {
  const page = usePage();
  const { plan } = outcome;
  const finding = findShrinkTopic(outcome);
  const state = useSignal<"idle" | "running" | "stopping" | "none">("idle");
  const progress = useSignal<ShrinkProgress | undefined>(undefined);
  const refusal = useSignal<string | undefined>(undefined);
  const before = planSize(plan);
  const search = async (): Promise<void> => {
    state.value = "running";
    progress.value = undefined;
    const answer = await page.engine.shrink({ subject: { plan }, finding }, (now) => (progress.value = now));
    // If the search was cancelled without the user stopping it, another run has taken over the worker, so discard the
    // partial result.
    const found =
      answer.type === "shrunk" ? answer.plan : state.peek() === "stopping" ? progress.peek()?.plan : undefined;
    refusal.value = answer.type === "refused" ? answer.reason : undefined;
    const smaller = found !== undefined && planSize(found) < before;
    state.value = smaller || answer.type === "cancelled" ? "idle" : "none";
    if (smaller) page.show({ subject: { plan: found }, finding });
  };
  useEffect(
    () => () => {
      if (state.peek() === "running") page.engine.cancel();
    },
    [opened],
  );
  if (finding === undefined) return <span class="hint">{page.say("smaller-nothing")}</span>;
  if (state.value === "idle" || state.value === "none") {
    return (
      <>
        <button type="button" title={page.say("smaller-hint")} onClick={() => void search()}>
          {page.say("smaller-find")}
        </button>
        {state.value === "none" && <span role="status">{refusal.value ?? page.say("smaller-none")}</span>}
      </>
    );
  }
  const { tries = 0, size = before } = progress.value ?? {};
  return (
    <div class="run-shrinking">
      <progress max={before} value={before - size} aria-label={page.say("smaller-find")} />
      <span role="status">{page.say("smaller-progress", { tries, size, before })}</span>
      <button
        type="button"
        onClick={() => {
          state.value = "stopping";
          page.engine.cancel();
        }}
      >
        {page.say("smaller-stop")}
      </button>
    </div>
  );
}
