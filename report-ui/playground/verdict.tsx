import { useMemo } from "preact/hooks";
import type { Duration } from "../../host/time.ts";
import { describeData, describeHarm } from "../../explain/describe-data.ts";
import type { MessageId } from "../../messages/english.ts";
import { faultName } from "../../messages/render.ts";
import { countedData } from "../../runs/results/data-tally.ts";
import { harmOf } from "../../runs/judge/harms.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import type { RunOutcome } from "../../explain/recording/run-outcome.ts";
import { severityOfData } from "../../report/severity.ts";
import { capitalise, DataSign } from "../shell/data-words.tsx";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import type { LiveRun } from "./live-run.ts";

interface Props {
  readonly live: Pick<LiveRun, "now">;
  readonly outcome: RunOutcome;
  /** The time of the judged run's closing reads. The displayed run continues without these reads. */
  readonly until: Duration;
}

/**
 * Tells what has happened to the data up to the time shown. The judged run goes further, to a repair and a final check.
 */
// oxlint-disable-next-line complexity
export function Verdict({ live, outcome, until }: Props) {
  const page = usePage();
  const language = page.language.value;
  const { data, findings, verdict, faults, plan, faultsFrom } = outcome;
  const now = Math.min(live.now.value, until);
  const hasCome = (time = Infinity): boolean => time <= faultsFrom + now;
  const seen = data.harms.filter(({ since }) => hasCome(since));
  // Only the final check proves a loss, but it is shown as soon as a read has missed the lost write.
  const loss = data.harms.find(({ harm }) => harm === "lost-writes");
  const isMissed = seen.some(({ evidence }) => evidence.write === loss?.evidence.write);
  const harms = loss !== undefined && isMissed ? [...new Set([loss, ...seen])] : seen;
  const main = harms.find(({ allowed }) => !allowed) ?? harms[0];
  // A broken promise need not be about data.
  const finding = findings.find((each) => hasCome(each.time) && harmOf(each, data.harms) === undefined);
  const beyond = faults.find((fault) => fault.beyond && hasCome(fault.strike?.from));
  const hasMeddled = faults.some(
    ({ planned: { fault }, fate }) =>
      fault.kind === "operator" &&
      (fault.action === "promote-anyway" || (fault.action === "promote" && fate !== "fired")),
  );
  const told = loss?.harm ?? main?.harm ?? finding?.kind;
  const isTested = data.harms.length + findings.length === 0 && hasCome(outcome.firstReadBack);
  const isAhead = main === undefined && finding === undefined && !isTested;
  const state = isAhead ? "untested" : main?.allowed === true && finding === undefined ? "allowed" : data.state;
  // Omit the counts of harms, because they would include events after the time shown.
  const counted = countedData({ ...data, state, harms });
  const own = isAhead ? "unseen" : state === "safe" ? "safe" : data.reason === "no-reads" ? "unread" : undefined;
  const title = own === undefined ? describeData(counted, language) : page.say(`playground-${own}`);
  return (
    <section data-state={state} data-severity={severityOfData(counted)} data-harm={main?.harm}>
      <h2 aria-live="polite">
        <DataSign severity={severityOfData(counted)} /> {capitalise(title)}
      </h2>
      {main !== undefined && <p>{page.say(`playground-harm-${main.harm}`, { key: main.evidence.key ?? "" })}</p>}
      {loss !== undefined && !isMissed && <p>{page.say("playground-loss-ahead")}</p>}
      {counted.harms
        .filter(({ harm }) => harm !== main?.harm)
        .map((other) => (
          <p key={other.harm}>{page.say("playground-also", { harm: describeHarm(other, language) })}</p>
        ))}
      {finding !== undefined && (
        <p>
          {page.say(verdict === "excused" ? "playground-excused" : "playground-violated", {
            finding: page.words(finding.title),
          })}
        </p>
      )}
      {beyond !== undefined && (
        <p>
          <b>{page.say("playground-beyond")}</b>{" "}
          {page.say("playground-beyond-why", { fault: faultName(beyond.planned.fault.kind, language) })}
        </p>
      )}
      {findings.length > 0 && !isAhead && hasMeddled && <p>{page.say("playground-meddled")}</p>}
      <StoryLink plan={plan} finding={told} text={told === undefined ? "playground-checked" : "playground-story"} />
    </section>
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
