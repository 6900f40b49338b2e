import type { Finding } from "../../../runs/scenario.ts";
import { hostOf } from "../../../topologies/raft/group/members.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { recordsIn } from "../../facts/events.ts";
import { clueAt, storyMessage, Weight, type Clue, type Trail } from "../clues.ts";
import { lastRecord, type ToldRun } from "../told-run.ts";
import { stateClue, stateSteps, withStates } from "../steps/state-steps.ts";
import { eventClues, setbackClues } from "../steps/state-events.ts";

/**
 * Follows a finding about the state of nodes, such as a broken invariant. The values that it reports lead to the fields that
 * were compared, those to the steps that changed them, and those to the message or the restart behind each.
 */
export async function followState(run: ToldRun, finding: Finding): Promise<Trail> {
  const { params } = finding.message;
  const named = [finding.host, ...Object.values(params)].map((value) => hostOf(String(value)));
  const group = typeof params["group"] === "number" ? params["group"] : undefined;
  const { time } = finding;
  // The step that broke the rule may have traced nothing, so the states are followed up to the next record.
  const past = recordsIn(run, 0, time);
  const next = run.trace.records[past.length]?.event ?? Infinity;
  const fields = (await run.fieldsUntil(next - 1)).filter((change) => change.time <= time);
  const known = named.filter((name) => run.machines.nodes.includes(name));
  // If the finding names nothing, it is about the node that changed last.
  const changed = group === undefined ? fields.slice(-1).map(({ host }) => host) : [];
  const hosts = known.length > 0 ? [...new Set(known)] : changed;
  const record = past.at(-1)?.time === time ? lastRecord(run, time, hosts) : past.at(-1);
  if (record === undefined) return { clues: [], why: undefined };
  const at =
    fields.findLast((change) => change.time === time && hosts.includes(change.host)) ??
    (record.time === time ? record : { host: hosts[0] ?? record.host, event: -1, time });
  const subject = { params, hosts, group, at };
  const steps = stateSteps(subject, fields);
  const events = eventClues(run, subject);
  const stateClues = steps.flatMap((step, age): Clue[] => {
    // Skip an earlier change of state whose step also traced an event: "becomes leader of term 2" is easier to read.
    if (step.time !== time && !step.isRestart && events.some((clue) => clue.record.event === step.event)) return [];
    const weight =
      step.time === time ? Weight.ESSENTIAL : step.isPointed && age < 4 ? Weight.IMPORTANT : Weight.BACKGROUND;
    return stateClue(run, step, weight);
  });
  const struck = hosts.length > 0 ? hosts : [at.host];
  const wrong: Clue = {
    // Among steps of the same time, the finding must come last.
    record: past.findLast(({ event }) => event === at.event) ?? record,
    host: at.host,
    time,
    weight: Weight.ESSENTIAL,
    wrong: true,
    message: withStates(run, finding, fields),
  };
  return {
    clues: [
      wrong,
      ...setbackClues(run, subject, struck),
      ...events.filter(({ weight }) => weight === Weight.IMPORTANT),
      ...stateClues,
      ...events,
    ],
    why: undefined,
    keys: params["key"] === undefined ? [] : [String(params["key"])],
  };
}

/** Tells an exception that nothing has caught: the message that the node was handling, and the place that threw. */
export async function followCrash(run: ToldRun, finding: Finding): Promise<Trail> {
  const { host, time, message } = finding;
  const crash = recordsIn(run, time, time).find((each) => each.host === host && each.data.kind === "host-crashed");
  const { clues } = await followState(run, finding);
  if (crash === undefined) return { clues, why: undefined };
  const arrivals = recordsIn(run, 0, time).filter(
    (each) => each.host === host && each.data.kind === "message-delivered",
  );
  const request = arrivalBehind(run.trace, crash) ?? arrivals.findLast(({ data }) => data.aboutType !== undefined);
  const place = run.thrownAt;
  return {
    clues: [
      { record: crash, weight: Weight.ESSENTIAL, wrong: true },
      ...clueAt(request, Weight.ESSENTIAL),
      ...clues.filter(({ wrong }) => wrong !== true),
    ],
    why:
      place === undefined
        ? storyMessage("why-threw", message.params)
        : storyMessage("why-threw-at", { ...message.params, place }),
  };
}
