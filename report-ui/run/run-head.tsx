import { useMemo } from "preact/hooks";
import { claimStatement } from "../../report/describe-claim.ts";
import { nameCaseRun } from "../../report/describe-retest.ts";
import { colourOf } from "../../topologies/families.ts";
import { fullName } from "../../messages/design-names.ts";
import { claimsShownBy } from "../../report/document/claim-lead.ts";
import { documentClaims } from "../../report/document/document-claims.ts";
import { comparedBy } from "../../evaluation/saved/shipped.ts";
import { buildHazardTable } from "../../report/hazard-table.ts";
import { describeOnlyLag } from "../../report/hazard-text.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { RUN_SCREENS, type RunScreen } from "../../explain/timeline/moment-code.ts";
import { mainHarm, type DataOutcome, type Harm } from "../../runs/judge/data-outcome.ts";
import { planSize } from "../../runs/shrink/items.ts";
import { severityOfStory } from "../../report/severity.ts";
import { capitalise, DataSentence, DataSign } from "../shell/data-words.tsx";
import { claimAddress } from "../shell/links.ts";
import { usePage, type Page } from "../shell/page.ts";
import { RunBar, RunWarnings } from "./run-bar.tsx";
import { nameOf, topicOf, type OpenedRun } from "./run-session.ts";

/** Says what happened to the data of a run, names the run, and leads to its screens and details. */
export function RunHead({ opened, screen }: { readonly opened: OpenedRun; readonly screen: RunScreen }) {
  const page = usePage();
  const state = page.run.state.value;
  const { scenario, topology, seed } = nameOf(opened.subject);
  // A plan may have been shrunk or edited, so its seed would name another run.
  const origin =
    "plan" in opened.subject
      ? page.say("run-own-plan", { size: planSize(opened.subject.plan) })
      : page.say("run-seed", { seed });
  const outcome = state.is === "done" ? state.outcome : undefined;
  const story = outcome?.recording?.story;
  const told = severityOfStory(story);
  const hasTitle = told !== undefined || story?.measure !== undefined;
  const others = outcome === undefined ? [] : listOtherFindings(outcome, page);
  return (
    <header class="run-head" data-topic={outcome && topicOf(outcome)}>
      <div class="run-title">
        <h1>
          {outcome === undefined ? (
            scenario
          ) : story === undefined || !hasTitle ? (
            <DataSentence data={outcome.data} />
          ) : (
            <>
              {told && <DataSign severity={told} />} {capitalise(page.words(story.title))}
            </>
          )}
        </h1>
        {outcome !== undefined && (
          <nav class="run-tabs" aria-label={page.say("run-screens")}>
            {RUN_SCREENS.map((each) => (
              <a key={each} href={page.addressOf(each)} aria-current={each === screen ? "page" : undefined}>
                {page.say(`${each}-title`)}
              </a>
            ))}
          </nav>
        )}
      </div>
      {screen === "story" && (
        <p class="run-summary">
          <OnlyLag opened={opened} />
          {outcome !== undefined && hasTitle && <Summary data={outcome.data} harm={story?.harm?.harm} />}
        </p>
      )}
      {screen === "story" && <ClaimsShown opened={opened} />}
      <div class="run-name" data-colour={colourOf(topology)}>
        <span>
          <b title={topology}>{fullName(topology, page.language.value)}</b> · {scenario} ·{" "}
          {opened.file === undefined ? (
            <span class="run-seed">{origin}</span>
          ) : (
            nameCaseRun(opened.file, page.report?.entries ?? [], page.language.value)
          )}
        </span>
        {screen === "timeline" && outcome !== undefined && hasTitle && (
          <span class="run-whole">
            {page.say("told-whole-run")} <DataSentence data={outcome.data} />
          </span>
        )}
        {others.length > 0 && (
          <span class="run-others">
            {page.say("told-also")}
            {others.map(({ name, title }) => (
              <a key={name} href={page.addressOf("story", { finding: name })}>
                {title}
              </a>
            ))}
          </span>
        )}
        <details class="run-details">
          <summary>{page.say("told-details")}</summary>
          <RunBar opened={opened} screen={screen} />
        </details>
      </div>
      {outcome !== undefined && <RunWarnings opened={opened} outcome={outcome} />}
    </header>
  );
}

/** Says so if this is the run of a cell whose hazard has added no harm. */
function OnlyLag({ opened: { subject } }: { readonly opened: OpenedRun }) {
  const page = usePage();
  const cell = useMemo(() => {
    if ("plan" in subject) return undefined;
    const { scenario, topology, seed } = subject;
    const entries = [...(page.report?.entries ?? []), ...page.simulated.entries.peek()];
    const row = buildHazardTable({ entries }, comparedBy({})).rows.find((each) => each.topology === topology);
    return row?.cells.find(({ run }) => run?.scenario === scenario && run.seed === seed);
  }, [subject]);
  if (cell?.result !== "no-added-harm") return null;
  return <b>{capitalise(describeOnlyLag(cell, page.language.value))}</b>;
}

/** Sums up the whole run. If that sentence names another harm than the story's, the story's harm comes first. */
function Summary({ data, harm }: { readonly data: DataOutcome; readonly harm: Harm | undefined }) {
  const told = data.harms.find((each) => each.harm === harm && harm !== mainHarm(data)?.harm);
  return (
    <>
      {told && <DataSentence data={{ ...data, state: told.allowed ? "allowed" : "broken", harms: [told] }} />}
      <span>
        <span class="faint">{usePage().say("told-whole-run")}</span> <DataSentence data={data} />
      </span>
    </>
  );
}

/** Names the claims of the evaluated document for which this run is the evidence. */
function ClaimsShown({ opened: { subject, finding } }: { readonly opened: OpenedRun }) {
  const page = usePage();
  const items = useMemo(() => {
    if ("plan" in subject || finding === undefined) return [];
    const all = documentClaims(page.report ?? { claims: [] }).flatMap((section) => section.items);
    return claimsShownBy(all, subject, finding);
  }, [subject, finding]);
  if (items.length === 0) return null;
  return (
    <p class="run-note">
      {items.map(({ claim, verdict }) => (
        <span key={claim.id}>
          <a href={claimAddress(claim.id)}>
            {page.say("claim-shown-by-run", { claim: claim.id, verdict: page.say(`verdict-${verdict}`) })}
          </a>{" "}
          {claimStatement(claim, page.language.value)}
        </span>
      ))}
    </p>
  );
}

/** Lists what a run shows besides the subject of its story. */
function listOtherFindings(outcome: RunOutcome, page: Page): { name: string; title: string }[] {
  const story = outcome.recording?.story;
  const harms = outcome.data.harms;
  const findings = outcome.findings.filter(
    ({ kind, title: { id } }, place, all) =>
      kind !== story?.finding &&
      id !== story?.title.id &&
      all.findIndex((other) => other.kind === kind || other.title.id === id) === place,
  );
  // A harm that the mode forbids is among the findings already.
  return [
    ...findings.map(({ kind, title }) => ({ name: kind, title: page.words(title) })),
    ...harms
      .filter(({ harm, allowed }) => allowed && harm !== story?.harm?.harm)
      .map(({ harm }) => ({ name: harm, title: page.say(`harm-${harm}`) })),
  ];
}
