/** Words the facts about the values and states of nodes. */
import { NOTHING } from "../../../runs/describe-stored.ts";
import type { Replica } from "../../facts/lineage.ts";
import type { StateFact, Stored } from "../trails/facts.ts";
import { phrase, type Part, type Wordings } from "./phrase.ts";

export const STATE_WORDINGS: Wordings<StateFact> = {
  stored: wordStored,
  differ: (fact) => {
    if (fact.entry === undefined) return phrase("differ", fact);
    return phrase(fact.host === fact.other ? "differ-from-itself" : "differ-at-entry", fact);
  },
  unsure: (fact) => phrase(fact.problem === undefined ? "unsure" : "unsure-why", fact),
};

function wordStored(fact: Stored): Part {
  const { how, isUndone, value } = fact;
  const fields = { ...fact, replica: wordReplica(fact) };
  if (how === "stored") return phrase(isUndone ? "taken-back" : value === NOTHING ? "deleted" : "stored", fields);
  return phrase(how === "copied" && isUndone ? "copied-over" : how, fields);
}

function wordReplica(replica: Replica): Part {
  return phrase(replica.group === undefined ? "host" : "host-in-group", replica);
}
