import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { Duration } from "../../host/time.ts";
import { describeData, describeHarm } from "../../report/describe-data.ts";
import { faultName } from "../../report/messages/render.ts";
import { countedData } from "../../runs/data-tally.ts";
import { mainHarm } from "../../runs/judge/data-outcome.ts";
import { harmOf } from "../../runs/judge/harms.ts";
import type { RunOutcome } from "../../report/recording/run-outcome.ts";
import { capitalise, DataSign } from "../shell/data-words.tsx";
import { planAddress } from "../shell/links.ts";
import { usePage } from "../shell/page.ts";
import type { LiveRun } from "./live-run.ts";

interface Props {
  readonly live: Pick<LiveRun, "now">;
  readonly outcome: RunOutcome;
  /** When the judged run made its last reads. The run on show goes on without them. */
  readonly until: Duration;
}

/**
 * Tells what happens to the data if the reader does nothing more, and how much of that has shown yet. It must look ahead: a
 * lost write is only proved by the reads at the end of the run.
 */
export function Verdict({ live, outcome, until }: Props) {
  const page = usePage();
  const language = page.language.value;
  const { data, findings, verdict, faults, plan, faultsFrom } = outcome;
  const main = mainHarm(data);
  // A broken promise need not be about data.
  const finding = findings.find((each) => harmOf(each, data.harms) === undefined);
  const hasCome = (time = Infinity): boolean => time <= faultsFrom + live.now.value;
  const isForecast = main !== undefined && main.since >= faultsFrom + until;
  // The time changes with each frame, and these hardly ever.
  const past = useMemo(
    () => ({
      hasShown: computed(() => !isForecast && hasCome(main?.since ?? finding?.time)),
      beyond: computed(() => faults.find((fault) => fault.beyond && hasCome(fault.strike?.from))),
    }),
    [outcome],
  );
  const beyond = past.beyond.value;
  const hasMeddled = faults.some(
    ({ planned: { fault }, fate }) =>
      fault.kind === "operator" &&
      (fault.action === "promote-anyway" || (fault.action === "promote" && fate !== "fired")),
  );
  const told = main?.harm ?? finding?.kind;
  // Counts would include what lies ahead.
  const counted = countedData(data);
  const own = data.state === "safe" ? "playground-safe" : data.reason === "no-reads" ? "playground-unread" : undefined;
  const title = own === undefined ? describeData(counted, language) : page.say(own);
  const ahead =
    main?.harm === "lost-writes" ? "playground-loss-ahead" : isForecast ? "playground-read-ahead" : "playground-ahead";
  return (
    <section data-state={data.state} data-harm={main?.harm}>
      <h2 aria-live="polite">
        <DataSign state={data.state} /> {capitalise(title)}
      </h2>
      {told !== undefined && !past.hasShown.value && <p>{page.say(ahead)}</p>}
      {main !== undefined && past.hasShown.value && (
        <p>{page.say(`playground-harm-${main.harm}`, { key: main.evidence.key ?? "" })}</p>
      )}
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
      {findings.length > 0 && hasMeddled && <p>{page.say("playground-meddled")}</p>}
      <a
        href={planAddress(plan, undefined, told)}
        onClick={(event) => {
          // A long plan does not fit into an address.
          event.preventDefault();
          page.show({ subject: { plan }, finding: told });
        }}
      >
        {page.say(told === undefined ? "playground-checked" : "playground-story")} →
      </a>
    </section>
  );
}
