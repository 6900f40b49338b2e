/** Turns into sentences the facts about the values and states of nodes, such as a field that changed or two replicas that differ. */
import type { TraceValue } from "../../../host/trace.ts";
import { isMessageId } from "../../../messages/english.ts";
import { shortened } from "../../../messages/format.ts";
import { printable } from "../../../messages/printable.ts";
import { NOTHING } from "../../../runs/describe-stored.ts";
import type { Replica } from "../../facts/lineage.ts";
import { messageOf } from "../../wording/record-message.ts";
import type { FieldsChanged, State, StateFact, Stored } from "../chains/facts.ts";
import { join, phrase, type Part, type Wordings } from "./phrase.ts";

export const STATE_WORDINGS: Wordings<StateFact> = {
  interrupted: (fact) =>
    join("sentences", [
      phrase(fact.hosts.length === 0 ? "interrupted-in-network" : "interrupted", fact),
      fact.isBegunAgain ? undefined : phrase("not-begun-again"),
      ...fact.later,
    ]),
  procedure: (fact) => phrase(fact.action === undefined ? "procedure" : "procedure-of-action", fact),
  "older-sum": (fact) =>
    join("sentences", [
      phrase(fact.isRead ? "older-sum-read" : "older-sum", fact),
      fact.sender === undefined ? undefined : phrase("older-sum-late", fact),
    ]),
  stored: wordStored,
  differ: (fact) => {
    if (fact.entry === undefined) return phrase("differ", fact);
    return phrase(fact.host === fact.other ? "differ-from-itself" : "differ-at-entry", fact);
  },
  unsure: (fact) => phrase(fact.problem === undefined ? "unsure" : "unsure-why", fact),
  "fields-changed": (fact) =>
    phrase(fact.isRestart ? "restarts" : "changes", {
      replica: wordReplica(fact),
      changes: fact.fields.map(wordChange),
    }),
  state: wordState,
  "with-states": ({ event, states }) => {
    // A user's invariant has no sentence of its own, and is shown like an event.
    const {
      id,
      params: { invariant: _, ...fields },
    } = event.message;
    return phrase("with-states", { finding: isMessageId(id) ? event : messageOf({ ...fields, kind: id }), states });
  },
  times: (fact) => phrase(fact.areEqual ? "times" : "times-alike", fact),
  asks: (fact) => phrase(fact.answer === undefined ? "asks-in-vain" : "asks", fact),
  "role-taken": (fact) => phrase(fact.isRestart ? "role-back" : "role-taken", fact),
  "why-threw": (fact) => phrase(fact.place === undefined ? "why-threw" : "why-threw-at", fact),
};

function wordStored(fact: Stored): Part {
  const { how, isUndone, value } = fact;
  const fields = { ...fact, replica: wordReplica(fact) };
  if (how === "stored") return phrase(isUndone ? "taken-back" : value === NOTHING ? "deleted" : "stored", fields);
  return phrase(how === "copied" && isUndone ? "copied-over" : how, fields);
}

function wordChange({ name: field, before, value }: FieldsChanged["fields"][number]): Part {
  // Of a list that has grown, such as one of files, only the new items matter.
  const added = typeof before === "string" && String(value).startsWith(before) && String(value).slice(before.length);
  if (added && /^[ ,]/.test(added)) return phrase("field-grew", { field, added: added.slice(1) });
  const texts = { field, before: textOf(before), after: textOf(value) };
  return phrase(before === undefined ? "field-set" : "field-changed", texts);
}

function wordState({ host, isDown, role, fields }: State): Part {
  if (role === undefined) return phrase(isDown ? "is-down" : "reports-nothing", { host });
  const state = fields.map(({ name, value }) => `${name} = ${textOf(value)}`);
  const standing = phrase(role === "none" ? "has-no-role" : "role", { host, role });
  return state.length === 0 ? standing : phrase("state", { standing, state });
}

export function textOf(value: TraceValue): string {
  return value === undefined || value === "" ? "–" : printable(shortened(String(value)));
}

function wordReplica(replica: Replica): Part {
  return phrase(replica.group === undefined ? "host" : "host-in-group", replica);
}
