/** The phrases that all stories of replication share. */
import { isOnlyTransport } from "../../../host/message-name.ts";
import type { Message } from "../../../host/text/message.ts";
import type { IdAfter } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import type { RecordedOperation } from "../../../runs/clients/operation-log.ts";
import { accessesOf } from "../../../runs/plans/operation-table.ts";
import { is, type StoryRecord } from "../../facts/events.ts";
import { sendingOf } from "../../facts/exchanges.ts";
import { isDown } from "../../facts/outages.ts";
import type { Reign } from "../../facts/reigns.ts";
import { nameMessageOf } from "../../wording/message-name.ts";
import { shortenHttp } from "../../wording/shorten-http.ts";
import { storyMessage, type Clue, type Parts } from "../clues.ts";
import { classifyArrival, quote } from "../describe-arrival.ts";
import type { Cluster } from "./cluster.ts";
import type { Holding } from "./holdings.ts";

/** The row of a message in the timeline has all its fields. */
const MAX_QUOTED = 200;

export function phrase(id: IdAfter<"story-cluster-">, params: Message["params"] = {}, parts: Parts = {}): Message {
  return storyMessage(`cluster-${id}`, params, parts);
}

/** Returns a step whose sentence is read from the recording, at the record that shows it. */
export function stepAt(record: StoryRecord, weight: number, message: Message): Clue {
  return { record, weight, message, observed: record };
}

export function nameChange(change: RecordedOperation): Message {
  const { key = change.key ?? "", does, value } = accessesOf(change).find((each) => each.does !== "reads") ?? {};
  if (does === "sets")
    return typeof value === "string" ? storyMessage("assignment", { key, value }) : storyMessage("deletion", { key });
  if (does === "inserts" && typeof value === "number") return phrase("element", { key, value });
  return phrase(does === "adds" ? "increment" : "change", { key });
}

export function nameLeader({ epoch }: Reign): Message {
  return epoch === undefined ? phrase("leader") : phrase("leader-of", { epoch });
}

/**
 * Returns the name of a message with its fields, as far as they can be read.
 *
 * @param kept the part of a long message that must not be cut off
 */
export function quoteMessage({ run }: Cluster, record: StoryRecord, kept?: string): Message {
  const whole = run.contentOf(record)?.body ?? "";
  const body = typeof whole === "string" ? shortenHttp(whole, record.data.name) : whole;
  const text = body === "" ? "" : quote(body);
  const name = nameMessageOf(record.data);
  if (text === "" || text.startsWith("<")) return name;
  const isCutOff = kept !== undefined && text.length > MAX_QUOTED && !text.slice(0, MAX_QUOTED).includes(kept);
  const fields = isCutOff
    ? `${cutText(text, MAX_QUOTED / 2)} ${cutText(printable(kept), MAX_QUOTED)} …`
    : cutText(text, MAX_QUOTED);
  // A message that is known only by its port and size has no name that would add anything.
  const isNamed =
    record.data.name !== undefined && !isOnlyTransport(record.data.aboutType) && !fields.includes(record.data.name);
  return isNamed ? phrase("named-fields", { fields }, { name }) : phrase("fields", { fields });
}

/** Quotes the part of a message or of a write that names a key. */
export function quoteMention(text = ""): Message {
  return phrase("fields", { fields: cutText(printable(text), 2 * MAX_QUOTED) });
}

function cutText(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}…` : text;
}

/** Says that a message came late or for the second time, if it did. */
export function describeDelay({ run }: Cluster, arrival: StoryRecord): Message {
  return storyMessage(classifyArrival(run, arrival), { age: arrival.time - sendingOf(run, arrival).time });
}

/** Says what the stores had of a change at a record. It leaves out those of which that is unknown. */
export function describeHoldings(cluster: Cluster, holdings: readonly Holding[], at: StoryRecord): Message | undefined {
  const groups = new Map<string, { readonly hosts: string[]; readonly state: Message; readonly isOff: boolean }>();
  const order = [
    "synced",
    "unsynced",
    "unwritten",
    "received",
    "removed",
    "lost",
    "ignored",
    "passed",
    "seen",
    "none",
  ] as const;
  for (const state of order)
    for (const { host } of holdings.filter((each) => each.state === state)) {
      const isOff = isDownAt(cluster, host, at);
      const group = groups.get(`${state} ${isOff}`) ?? { hosts: [], state: phrase(`had-${state}`), isOff };
      groups.set(`${state} ${isOff}`, { ...group, hosts: [...group.hosts, host] });
    }
  const clauses = [...groups.values()].map(({ hosts, state, isOff }) =>
    phrase(isOff ? "holders-down" : "holders", { hosts: hosts.join(", ") }, { state }),
  );
  return joinClauses(clauses);
}

export function joinClauses(clauses: readonly Message[]): Message | undefined {
  return clauses.length === 0
    ? undefined
    : clauses.reduceRight((rest, first) => phrase("clauses", {}, { first, rest }));
}

function isDownAt({ run }: Cluster, host: string, { index }: StoryRecord): boolean {
  const last = run.trace.records.findLast(
    (each) => each.index < index && each.host === host && (isDown(each) || is(each, "host-started")),
  );
  return last !== undefined && isDown(last);
}
