/** Turns into sentences the facts about injected faults, repeated events, and the SQL statements and transactions of programs. */
import type { FileFact } from "../files/facts.ts";
import type { FaultFact, ProgramFact } from "../on-the-way/facts.ts";
import { phrase, type Part, type Wordings } from "./phrase.ts";

const MAX_QUOTED = 110;

export const PROGRAM_WORDINGS: Wordings<Exclude<ProgramFact, FileFact>> = {
  fault: wordFault,
  "program-injected": ({ hosts: host, program, isKilled }) =>
    phrase(isKilled ? "why-program-killed" : "why-program-paused", { host, program }),
  recurring: (fact) => phrase(fact.lasted === undefined ? "times-first" : "repeats", fact),
  statement: (fact) =>
    phrase(`sends-${fact.how}`, {
      ...fact,
      statement: quoteStatement(fact.statement),
      returned: cut(fact.returned ?? "–"),
      fate: fact.isReplyLost ? phrase("sends-lost-reply") : undefined,
    }),
  "connections-stuck": (fact) =>
    phrase(`connections-${fact.how}`, { ...fact, statement: quoteStatement(fact.statement) }),
  "reply-disturbed": (fact) => phrase(fact.delay === undefined ? "reply-lost" : "reply-delayed", fact),
  transactions: (fields) => ({ template: `statements-${fields.pattern}`, fields }),
  "transaction-source": (fields) => ({
    template: fields.number === undefined ? "statements-of-client" : "statements-of-connection",
    fields,
  }),
  "statement-fate": (fields) => ({ template: `statements-${fields.fate}`, fields }),
  "transaction-step": (fields) => ({ template: `statements-step-${fields.step}`, fields }),
  "seen-cycle": ({ transactions, needsOrder }) => {
    const cycle = [...transactions, transactions[0]].map((each) => `T${each}`).join(" → ");
    return phrase(needsOrder ? "seen-cycle-in-order" : "seen-cycle", { cycle });
  },
};

function wordFault(fact: FaultFact): Part {
  const { side, detail, lasted, isDown, others: count = 0 } = fact;
  if (count > 0) return phrase("more-messages", { ...fact, count });
  const event = (side ?? detail) ? phrase(side ? "fault-sides" : "fault-with", fact) : fact.event;
  return lasted === undefined ? event : phrase(isDown === true ? "fault-down" : "fault-lasts", { event, lasted });
}

function quoteStatement(text: string): string {
  return cut(text.replaceAll('"', ""));
}

function cut(whole: string): string {
  return whole.length > MAX_QUOTED ? `${whole.slice(0, MAX_QUOTED)}…` : whole;
}
