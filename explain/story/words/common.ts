/** Turns the facts that all kinds of stories share into sentences, such as a trace event, a received message or a client's answer. */
import { checkedMessage, isMessageId } from "../../../messages/english.ts";
import { printable } from "../../../messages/printable.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import { messageOf } from "../../wording/record-message.ts";
import type { CommonFact, EventFact, Received, Rerun } from "../fact.ts";
import { wordContent, wordFields } from "./content.ts";
import { join, phrase, type Part, type Wordings } from "./phrase.ts";
import type { Naming } from "./plain-names.ts";

export const COMMON_WORDINGS: Wordings<CommonFact> = {
  event: wordEvent,
  change: (fact) => {
    if (fact.of !== "write") return phrase(fact.of === "other" ? "cluster-change" : `cluster-${fact.of}`, fact);
    return phrase(fact.value === NOTHING ? "deletion" : "assignment", fact);
  },
  content: (fact) => wordContent(fact),
  received: wordReceived,
  reply: ({ exchange, asked }) =>
    checkedMessage(asked === undefined ? "answer-reply" : "answer-reply-relayed", { exchange, asked: asked ?? "" }),
  "client-problem": ({ problem, text }) => checkedMessage(`answer-${problem}`, { text: printable(text) }),
  // As a part of the story's sentence, a checker's sentence gives its times in the same way.
  reported: ({ message }) => (isMessageId(message.id) ? phrase("reported", { reported: message }) : message),
  answer: (fact) => phrase("answer", { ...fact, event: messageOf(fact.data) }),
  outage: (fact) => phrase(fact.isOfReads ? "note-read-outage" : "note-write-outage", fact),
  slowest: (fact) => phrase("note-slowest", fact),
  "whole-run": (fact) => phrase("note-whole-run", fact),
  rerun: wordRerun,
  "own-files": ({ hazard }) => phrase(`own-files-${hazard}`),
};

function wordEvent({ hosts: host, data }: EventFact, { names, finding, explained }: Naming = {}): Part {
  // People need all reasons for a decision only if the story could not explain a broken promise.
  const omitsReasons = names !== undefined && (finding === undefined || explained === true);
  const isOfSeveral = host.length > 1 && data.kind === "host-lost-power";
  const plain = isOfSeveral ? checkedMessage("event-hosts-lost-power", {}) : messageOf(data, omitsReasons);
  // A shortened story may lack the steps of the log, so the end of a program quotes its fatal line itself.
  const line = data.kind === "program-ended" ? data.fatal : undefined;
  const event = line === undefined ? plain : phrase("after-fatal-line", { event: plain, line });
  // The text of a shard event already names the group.
  const group = data.kind.startsWith("shard-") ? undefined : data.group;
  return phrase(group === undefined ? "event" : "event-in-group", { host, group, event });
}

function wordReceived(fact: Received): Part {
  const { host, from, content, manner, age, state = {}, lengthAtCut: length, decision } = fact;
  const message = wordContent(content, from);
  let got: Part = phrase("cause-got", { host, message, manner: manner && phrase(`cause-${manner}`, { age }) });
  const { reported, values, log } = state;
  const parts = [
    reported === undefined ? undefined : phrase("cause-reported", { what: wordFields(reported) }),
    values === undefined ? undefined : phrase("cause-saved", { what: wordFields(values) }),
    log && phrase(log.last === undefined ? "cause-log" : "cause-log-end", log),
  ];
  const had = join("clauses", parts);
  if (had !== undefined) got = phrase("cause-with-state", { host, got, state: had });
  if (length !== undefined) return phrase("cause-with-cut", { host, got, length });
  return decision === undefined ? got : phrase("cause-with-decision", { got, decision: wordEvent(decision) });
}

function wordRerun({ topology, outcome, harm, other, weaker }: Rerun): Part {
  const harms = { harm: harm && phrase(`harm-${harm}`), other: other && phrase(`harm-${other}`) };
  const result = phrase(other === undefined ? `remedy-${outcome}` : "remedy-cures-but", { topology, ...harms });
  return join("sentences", [result, weaker]);
}
