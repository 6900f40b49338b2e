import type { Message } from "../../host/text/message.ts";
import type { TraceValue } from "../../host/trace.ts";
import { eventField } from "../../runs/events.ts";
import { checkedMessage } from "../../messages/english.ts";
import { render, say, type Language } from "../../messages/render.ts";
import { printable } from "../../messages/printable.ts";
import { textOf } from "../story/words/state.ts";
import { AS_TRACED, messageOf, shownParams } from "../wording/record-message.ts";
import type { Act } from "./acts.ts";

/** What one machine did, for people. */
export interface Line {
  readonly time: number;
  readonly host: string;
  /** The index of the trace record that shows it. */
  readonly record: number;
  readonly message: Message;
  /** The traced values that the sentence leaves out, such as "term=3 reason=stale"; may be empty. */
  readonly values: string;
}

/** A line names at most this many fields of a state. */
const MAX_FIELDS = 4;
/** Fields that only say where something happened. */
const PLACES: ReadonlySet<string> = new Set(["kind", "database", "process", "number", "local"]);

/**
 * @param alike an act of the other run that has the same sentence: the line then names the values in which they differ
 */
export function lineOf(act: Act, alike?: Act): Line {
  const { type, time, host, record, data } = act;
  if (type === "state") return stateLine([act]);
  const message = messageOf(data);
  const shown = new Set(shownParams(message.id).map(({ name }) => name));
  const sentence = render(message);
  const isLeftOut = ([name, value]: [string, TraceValue]): boolean => {
    if (value === undefined || shown.has(name) || PLACES.has(name) || message.id === AS_TRACED) return false;
    if (alike !== undefined) return alike.data[name] !== value;
    // The sentence of a decision already shows all its values in a nested message, so none are added.
    return type === "event" && eventField(data, "decision") === undefined && !sentence.includes(`${name}=`);
  };
  const values = Object.entries(data).filter(isLeftOut);
  return { time, host, record, message, values: values.map(([name, value]) => `${name}=${textOf(value)}`).join(" ") };
}

/** Describes the changes of a node's state in one step. */
export function stateLine(changes: readonly Act[]): Line {
  const { time, host, record } = changes[0] as Act;
  // A design may report the same field twice: for people, and for its invariants.
  const fields = new Set(
    changes.map(({ data: { kind, before, after } }) => {
      const name = printable(kind.replace(/(^|\.)(fields|core)\./, "$1"));
      return before === undefined ? `${name} = ${textOf(after)}` : `${name} ${textOf(before)} → ${textOf(after)}`;
    }),
  );
  const named = [...[...fields].slice(0, MAX_FIELDS), ...(fields.size > MAX_FIELDS ? ["…"] : [])];
  return { time, host, record, message: checkedMessage("twin-state", { fields: named.join(", ") }), values: "" };
}

/** Describes what a machine did in some steps: its events in their order, and after each step its new state. */
export function linesOf(acts: readonly Act[], others: readonly Act[]): Line[] {
  const sentenceOf = ({ data }: Act): string => render(messageOf(data));
  return [...new Set(acts.map(({ step }) => step))].flatMap((step) => {
    const own = acts.filter((act) => act.step === step);
    const states = own.filter(({ type }) => type === "state");
    const events = own.filter(({ type }) => type !== "state");
    const lines = events.map((act) =>
      lineOf(
        act,
        others.find((each) => each.type !== "state" && sentenceOf(each) === sentenceOf(act)),
      ),
    );
    return states.length === 0 ? lines : [...lines, stateLine(states)];
  });
}

export function textOfLine({ message, values }: Line, language: Language): string {
  const text = render(message, language);
  return values === "" ? text : say(language, "twin-with-values", { text, values });
}
