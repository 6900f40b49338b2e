import type { Message } from "../../host/text/message.ts";
import { formatMoment } from "../../messages/format.ts";
import { languages, render, type Language } from "../../messages/render.ts";
import { eventField, isEvent } from "../../runs/events.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { contentText } from "../contents/content-text.ts";
import { baseName } from "../contents/formats/files.ts";
import { causalFuture, causalPast } from "../facts/causality.ts";
import { hasTrait } from "../facts/event-kinds.ts";
import { isCrash } from "../facts/outages.ts";
import type { IndexedRun } from "./indexed-run.ts";
import { filesIn, fullFileName, keysIn, writesIn } from "./mentions.ts";
import { timesOf, type Query, type SearchOperator, type Status, type Token } from "./query.ts";
import { describeRecord } from "./row-text.ts";
import { findStateChanges, mayNameState } from "./state-changes.ts";

type Matcher = (record: TraceRecord) => boolean;

/** Searches the records of a run by their fields, their contents and the words that the timeline shows in any language. */
export class RunSearch {
  private readonly run: IndexedRun;
  /** The words of each record that a search has come to. */
  private readonly texts: Readonly<Record<Language, string[]>> = { en: [], "zh-CN": [] };
  private readonly contents = new Map<unknown, string>();
  private stateChanges: ReadonlyMap<number, readonly Message[]> | undefined;

  constructor(run: IndexedRun) {
    this.run = run;
  }

  /**
   * Returns 1 for each record that matches.
   *
   * @param query with the run's own names, not those of the story
   * @param phrase a text that a record may show instead of matching the query
   */
  find(query: Query, selected: number | undefined, phrase?: string): Uint8Array {
    const tests = query.tokens.map((token): Matcher => {
      const [own, wider] = [this.testFields(token, selected), this.widen(token)];
      return (record) => (own(record) || wider?.(record) === true) !== token.negated;
    });
    const shows = phrase === undefined ? undefined : this.testWords(phrase);
    const found = new Uint8Array(this.run.records.length);
    for (const record of this.run.records)
      if (tests.every((test) => test(record)) || shows?.(record) === true) found[record.index] = 1;
    return found;
  }

  private testFields({ field, comparison, values }: Token, selected: number | undefined): Matcher {
    const words = values.map((value) => value.toLowerCase());
    const fits = testPatterns(values);
    switch (field) {
      case undefined: {
        const has = testPart(values[0] ?? "");
        return (record) => contains(record, has);
      }
      case "node":
        return ({ host }) => fits(host);
      case "kind":
        return ({ data: { kind } }) => words.some((word) => kind.includes(word)) || fits(kind);
      case "status": {
        const tests = values.map((value) => this.testStatus(value as Status, selected));
        return (record) => tests.some((test) => test(record));
      }
      case "time": {
        const ranges = values.map(timesOf).filter((range) => range !== undefined);
        return ({ time }) => ranges.some(([from, to]) => compares(time, comparison, from, to));
      }
      default:
        return ({ data: { [field]: found } }) => {
          if (found === undefined) return false;
          if (comparison === ":") return fits(String(found));
          return values.some((value) => compares(Number(found), comparison, Number(value), Number(value)));
        };
    }
  }

  /** Returns a test for the records that a token matches by more than their own fields, such as by their sentence. */
  private widen({ field, comparison, values }: Token): Matcher | undefined {
    if (comparison !== ":") return undefined;
    const { run } = this;
    const names = field === "file" ? values.map(baseName).flatMap((name) => [name, fullFileName(name)]) : values;
    const fits = testPatterns(names);
    switch (field) {
      case undefined:
        return this.testWords(values[0] ?? "");
      case "write":
        return (record) => writesIn(run, record).some(({ key, value }) => fits(`${key}=${value ?? ""}`));
      case "key":
        return (record) => keysIn(run, record).some(fits);
      case "value":
        return (record) => writesIn(run, record).some(({ value }) => fits(value));
      case "file":
        return (record) => filesIn(run, record).some(fits);
      case "message": {
        const numbered = values.map((value) => run.messages.byRecord[Number(value)]?.sent);
        return ({ index, data }) => {
          const message = run.packetAt(index);
          if (message === undefined) return false;
          return (
            numbered.includes(message.sent) || fits(eventField(data, "name")) || fits(eventField(data, "aboutType"))
          );
        };
      }
      case "node": {
        const roles = values.filter((value) => /^(primary|leader)$/i.test(value));
        if (roles.every((role) => run.source.machines.nodes.includes(role.toLowerCase()))) return undefined;
        const primaries = run.lifetimes.filter(({ kind }) => kind === "primary");
        return (record) =>
          primaries.some(
            ({ host, first, last = Infinity }) => host === record.host && first <= record.index && record.index <= last,
          );
      }
      default:
        return undefined;
    }
  }

  private testWords(words: string): Matcher {
    const sought = words.toLowerCase();
    // Wording every row of a long run takes seconds, and an English row has no Chinese that the Chinese row lacks.
    const searched = /\p{Script=Han}/u.test(sought) ? (["zh-CN"] as const) : languages;
    const states = mayNameState(sought) ? (this.stateChanges ??= findStateChanges(this.run.source)) : undefined;
    const has = testPart(words);
    const says = (words: Message): boolean => searched.some((each) => has(render(words, each)));
    return (record) =>
      isLabelledWith(record, sought) ||
      states?.get(record.index)?.some(says) === true ||
      has(this.contentOf(record)) ||
      searched.some((each) => has(this.textOf(record, each)));
  }

  private contentOf({ index }: TraceRecord): string {
    const body = this.run.contents.of(index)?.body;
    if (body === undefined) return "";
    if (!this.contents.has(body)) this.contents.set(body, contentText(body));
    return this.contents.get(body) ?? "";
  }

  /** Returns all that the row of a record shows. */
  private textOf(record: TraceRecord, language: Language): string {
    const describe = (): string => {
      const { sentence, reference, notes, content, place, label } = describeRecord(this.run, record, language);
      return [`${sentence} · ${reference}`, ...notes, content, place, label].join("\n");
    };
    return (this.texts[language][record.index] ??= describe());
  }

  private testStatus(status: Status, selected: number | undefined): Matcher {
    const { harms, records, source } = this.run;
    switch (status) {
      case "ok":
        return ({ data }) => isEvent(data, "client-answered");
      case "failed":
        return ({ data }) => isEvent(data, "client-refused") && data.outcome === "failed";
      case "unknown":
        return ({ data }) => isEvent(data, "client-refused") && data.outcome !== "failed";
      case "wrong":
        return ({ index, data }) => harms.has(index) || isFailure(data);
      case "violation":
        return ({ index }) => harms.has(index);
      case "past":
      case "future": {
        const chosen = records[selected ?? [...harms][0] ?? -1];
        if (chosen === undefined) return () => false;
        const events = (status === "past" ? causalPast : causalFuture)(source.causes, chosen.event);
        return ({ index, event }) =>
          events[event] === 1 && (status === "past" ? index <= chosen.index : index >= chosen.index);
      }
    }
  }
}

function compares(found: number, comparison: SearchOperator, from: number, to: number): boolean {
  switch (comparison) {
    case ":":
      return found >= from && found <= to;
    case "<":
      return found < from;
    case "<=":
      return found <= to;
    case ">":
      return found > to;
    case ">=":
      return found >= from;
  }
}

/** Searches the record's data. This is faster than rendering its sentence, and independent of the language. */
function contains({ host, data }: TraceRecord, has: (text: string) => boolean): boolean {
  if (has(host)) return true;
  for (const name in data) {
    const value = data[name];
    if (typeof value === "string" && has(value)) return true;
  }
  return false;
}

/** Returns a test for the texts that equal one of the values, in any case. `*` matches any text. */
function testPatterns(values: readonly string[]): (text: unknown) => boolean {
  const pattern = new RegExp(`^(${values.map(toPattern).join("|")})$`, "iu");
  return (text) => typeof text === "string" && pattern.test(text);
}

/** Returns a test for the texts that contain a word, in any case. `*` matches any text. */
function testPart(word: string): (text: string) => boolean {
  // A star at either end adds nothing, and would make the search quadratic.
  const pattern = new RegExp(toPattern(word.replaceAll(/^\*+|\*+$/g, "")), "iu");
  return (text) => pattern.test(text);
}

function toPattern(text: string): string {
  return text.replaceAll(/[.+?^${}()|[\]\\]/g, String.raw`\$&`).replaceAll(/\*+/g, ".*");
}

/** The number and the time of a row match only as a whole, or a search for "2" would find most rows. */
function isLabelledWith({ index, time }: TraceRecord, text: string): boolean {
  return text === `#${index}` || [text, `${text} ms`].includes(formatMoment(time));
}

function isFailure(data: TraceRecord["data"]): boolean {
  // A compare-and-set that found another value has been answered.
  if (isEvent(data, "client-refused")) return data.code !== "mismatch";
  return isCrash({ data }) || hasTrait(data.kind, "failure");
}
