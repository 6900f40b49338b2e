import { useMemo } from "preact/hooks";
import { describeData, describeHarm } from "../../explain/describe-data.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import type { MessageId } from "../../messages/english.ts";
import { faultName } from "../../messages/render.ts";
import { severityOfData } from "../../report/severity.ts";
import { mainHarm } from "../../runs/judge/data-outcome.ts";
import { harmOf } from "../../runs/judge/harms.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { countedData } from "../../runs/results/data-tally.ts";
import { capitalise, DataSign } from "../shell/data-words.tsx";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";

/** Shows the verdict of the run that the reader can download. That run goes on to a repair and to final reads. */
export function Verdict({ outcome }: { readonly outcome: RunOutcome }) {
  const page = usePage();
  const language = page.language.value;
  const { data, findings, verdict, faults, plan, healedAt = Infinity } = outcome;
  const main = mainHarm(data);
  // A broken promise need not be about data.
  const finding = findings.find((each) => harmOf(each, data.harms) === undefined);
  const isExcused = verdict === "excused" || main?.beyondModel === true;
  const beyond = isExcused ? faults.find((fault) => fault.beyond) : undefined;
  // The counts of harms are left out, because they include the final reads, which the reader has not made.
  const counted = countedData(data);
  const brokenPromise = finding && page.say("playground-violated", { finding: page.words(finding.title) });
  const isTitle = data.state === "broken" && main === undefined;
  const title =
    data.state === "safe"
      ? page.say("playground-safe")
      : ((isTitle ? brokenPromise : undefined) ?? describeData(counted, language));
  const told = main?.harm ?? finding?.kind;
  return (
    <section data-state={data.state} data-severity={severityOfData(counted)} data-harm={main?.harm}>
      <h2 aria-live="polite">
        <DataSign severity={severityOfData(counted)} /> {capitalise(title)}
      </h2>
      {main !== undefined && <p>{page.say(`playground-harm-${main.harm}`, { key: main.evidence.key ?? "" })}</p>}
      {(data.state === "safe" || (main?.since ?? 0) >= healedAt) && <p>{page.say("playground-final-reads")}</p>}
      {counted.harms
        .filter(({ harm }) => harm !== main?.harm)
        .map((other) => (
          <p key={other.harm}>{page.say("playground-also", { harm: describeHarm(other, language) })}</p>
        ))}
      {finding !== undefined && !isTitle && (
        <p>{isExcused ? page.say("playground-excused", { finding: page.words(finding.title) }) : brokenPromise}</p>
      )}
      {beyond !== undefined && (
        <p>
          <b>{page.say("playground-beyond")}</b>{" "}
          {page.say("playground-beyond-why", { fault: faultName(beyond.planned.fault.kind, language) })}
        </p>
      )}
      {findings.length > 0 && hasMeddled(outcome) && <p>{page.say("playground-meddled")}</p>}
      <StoryLink plan={plan} finding={told} text={told === undefined ? "playground-checked" : "playground-story"} />
    </section>
  );
}

/** Whether the reader has forced a failover, or has begun one that did not finish. */
function hasMeddled({ faults }: RunOutcome): boolean {
  return faults.some(
    ({ planned: { fault }, fate }) =>
      fault.kind === "operator" &&
      (fault.action === "promote-anyway" || (fault.action === "promote" && fate !== "fired")),
  );
}

export function StoryLink(props: {
  readonly plan: Plan;
  readonly finding: string | undefined;
  readonly text: MessageId;
}) {
  const page = usePage();
  const { plan, finding, text } = props;
  const open = (event: Event): void => {
    event.preventDefault();
    page.show({ subject: { plan }, finding });
  };
  // Memoized because encoding the plan for each frame would be too slow. The link also has a click handler, because a
  // long plan does not fit into a URL.
  const address = useMemo(() => planAddress(plan, undefined, finding), [plan, finding]);
  return (
    <a href={address} onClick={open}>
      {page.say(text)} →
    </a>
  );
}
