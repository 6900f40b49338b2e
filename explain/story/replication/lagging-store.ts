/**
 * Explains why a replica answered a read without a change that it never received: it had heard from no node with the change, or it came
 * back from an outage and did not catch up. Example: a partition cuts node-3 off, and node-3 keeps serving its old value.
 */
import { contentText } from "../../contents/content-text.ts";
import { arrivalBehind } from "../../facts/cause-chain.ts";
import { is, isHeard, recordsIn, type RecordOf, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { isProbe } from "../../facts/traffic.ts";
import { Weight } from "../clues.ts";
import { isHeld, isLacked } from "../missed/holdings.ts";
import { Carriers } from "./carriers.ts";
import type { Part, RecordedMiss } from "./cluster.ts";
import { RecordedHoldings } from "./recorded-holdings.ts";
import { hearingStep, quotingStep, writeStep } from "./spread-steps.ts";

const MAX_EXCHANGED = 4;

/** Following a change reads the whole trace. */
const MAX_SUSPECTS = 5;

export function tellLag(miss: RecordedMiss): Part {
  const { cluster, holdings, answer } = miss;
  const { run, stores } = cluster;
  const { host } = answer;
  // Without a leader, any store may rightly lack a change, and a read must make up for that.
  if (!cluster.hasLeader || holdings.at(host, answer.answer).state !== "none") return { clues: [] };
  const since = recordsIn(run, holdings.change.invoked, answer.answer.time).filter(
    ({ index }) => index < answer.answer.index,
  );
  const senderOf = (arrival: StoryRecord) => holdings.at(String(arrival.data.from), sendingOf(run, arrival));
  const ofStores = since.filter((each) => each.host === host && isMessage(each) && stores.includes(each.data.from));
  const informed = ofStores.findLast((each) => !isLacked(senderOf(each)));
  if (informed === undefined) return tellIsolation(miss);
  const back = since.findLast(
    (each) => each.host === host && each.index < informed.index && is(each, "host-started", "fault-ended"),
  );
  if (back === undefined || !isHeld(senderOf(informed))) return { clues: [] };
  const peers = stores.filter((store) => isHeld(holdings.at(store, back)));
  const exchanged = since.filter(
    (each) =>
      each.index > back.index &&
      isMessage(each) &&
      sendingOf(run, each).index > back.index &&
      (each.host === host ? peers.includes(each.data.from) : each.data.from === host && peers.includes(each.host)),
  );
  const first = exchanged.find((each) => each.host === host);
  if (first === undefined) return { clues: [] };
  const stray = findStrayChange(miss, back);
  const age = answer.answer.time - first.time;
  // Later messages that differ only in their numbers are routine.
  const forms = exchanged.map((each) => contentText(run.contentOf(each)?.body ?? null).replaceAll(/\d+/g, ""));
  const shown = exchanged.filter((_, at) => forms.indexOf(forms[at] ?? "") === at).slice(0, MAX_EXCHANGED);
  const write = since.find(
    (each) =>
      each.host === host && is(each, "file-written") && shown.some((one) => one === arrivalBehind(run.trace, each)),
  );
  const steps = [...(write ? [quotingStep(cluster, write)] : []), ...shown.map((each) => hearingStep(cluster, each))];
  const [copy] = stray?.listCopies(host) ?? [];
  if (stray && copy) steps.unshift(writeStep(cluster, stray, copy, Weight.ESSENTIAL));
  const cause = { kind: "not-caught-up", host, from: String(first.data.from), age, own: stray?.name } as const;
  // A store that gets the change later was still catching up, and its mistake is to have answered.
  return { cause: holdings.listReceipts(host).length > 0 ? undefined : cause, clues: steps };
}

function isMessage(record: StoryRecord): record is RecordOf<"message-delivered"> {
  return isHeard(record) && !isProbe(record);
}

/** The last message that a store got shows why it still trusted its own state. */
function tellIsolation({ cluster, answer: { host, answer, awaited } }: RecordedMiss): Part {
  const { run } = cluster;
  // The steps of a read that has asked other nodes already show their replies.
  if (awaited.length > 0) return { clues: [] };
  const last = run.trace.records
    .slice(0, answer.index)
    .findLast((each) => each.host === host && isMessage(each) && run.machines.nodes.includes(each.data.from));
  if (last === undefined) return { cause: { kind: "out-of-touch", host }, clues: [] };
  const [from, age] = [String(last.data.from), answer.time - sendingOf(run, last).time];
  const pause = run.trace.records.findLast(
    (each) => each.host === host && each.index < last.index && String(each.data.fault).startsWith("pause"),
  );
  const isPaused = pause !== undefined && is(pause, "fault-began");
  return { cause: { kind: "out-of-touch", host, from, isPaused, age }, clues: [hearingStep(cluster, last)] };
}

/** Finds an unacknowledged change that only the answering store had written when it came back. */
function findStrayChange({ cluster, holdings, answer }: RecordedMiss, back: StoryRecord): RecordedHoldings | undefined {
  const { run, stores } = cluster;
  return run.operations
    .filter((each) => !each.readOnly && each.outcome !== "ok" && each.key !== undefined && each.invoked < back.time)
    .slice(-MAX_SUSPECTS)
    .map((change) => {
      const carriers = change.key === holdings.change.key ? holdings.carriers : new Carriers(cluster, change.key ?? "");
      return new RecordedHoldings(cluster, carriers, change);
    })
    .findLast((other) =>
      stores.every((store) =>
        store === answer.host ? other.at(store, back).state === "synced" : isLacked(other.at(store, back)),
      ),
    );
}
