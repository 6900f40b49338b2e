import { SHIPPED } from "../../evaluation/saved/shipped.ts";
import { roundValue } from "../../messages/format-figure.ts";
import { say, type Language } from "../../messages/render.ts";
import { decisiveStep } from "../../explain/story/story.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import type { Recording } from "../../explain/recording/run-outcome.ts";
import { figuresOf, figureText, SYSTEM, type Figure, type Figures } from "./figures.ts";
import type { LessonMoment, LessonText } from "./lesson.ts";

/** A moment of a lesson, found in a run. */
export interface Stop {
  readonly moment: LessonMoment;
  readonly record: TraceRecord;
}

/**
 * A state change between two trace records has a fractional index. `index - INSTANT` is after all such changes, but
 * still before the record `index`.
 */
export const INSTANT = 1e-6;

/** Returns the position in the trace that the picture shows for a stop. */
export function momentOf({ moment, record }: Stop): number {
  return Math.max(0, record.index - (moment.justBefore ? INSTANT : 0));
}

/** What a run shows of a lesson. */
export interface LessonStory {
  /** The moments in order of time. */
  readonly stops: readonly Stop[];
  readonly figures: Figures;
}

/** Finds the moments of a lesson in a run. Returns undefined if this run does not show the lesson. */
export function tell(moments: readonly LessonMoment[], recording: Recording): LessonStory | undefined {
  const stops: Stop[] = [];
  const figures = figuresOf(recording);
  for (const moment of moments) {
    const record = find(moment, { stops, figures }, recording);
    if ((record === undefined) !== (moment.never === true)) return undefined;
    if (record !== undefined) stops.push({ moment, record });
  }
  return { stops: stops.sort((one, other) => momentOf(one) - momentOf(other)), figures };
}

function find(moment: LessonMoment, story: LessonStory, recording: Recording): TraceRecord | undefined {
  const { records, summary } = recording;
  const { event, on, where = {}, before, after } = moment;
  if (event === "violation") return records[decisiveStep(recording.story)?.record ?? -1];
  if (event === "outdated-read") return records[summary.oldest?.answer ?? -1];
  const rankOf = (id: string): number | undefined => recordOf(story, id)?.index;
  const last = before === undefined ? story.stops.at(-1) : undefined;
  // If the previous moment was `justBefore` an event, that event has not happened yet and can still match.
  const previous = last && last.record.index - (last.moment.justBefore ? 1 : 0);
  const from = (after === undefined ? previous : rankOf(after)) ?? -1;
  const to = before === undefined ? Infinity : (rankOf(before) ?? -1);
  const host = on === undefined ? undefined : fill(on, story);
  const fields = Object.entries(where).map(([name, value]) => [name, fill(value, story)] as const);
  const matches = (record: TraceRecord): boolean =>
    record.data.kind === event &&
    record.index > from &&
    record.index < to &&
    (host === undefined || record.host === host) &&
    fields.every(([name, value]) => contains(String(record.data[name]), value));
  return before === undefined ? records.find(matches) : records.findLast(matches);
}

/** Whether a field, or one part of a list or path, is what a lesson looks for. */
function contains(field: string, wanted: string): boolean {
  if (wanted.startsWith("!")) return !contains(field, wanted.slice(1));
  return [field, ...field.split(/[,/ ]/)].some(
    (part) =>
      part === wanted ||
      (wanted.endsWith("*") && part.startsWith(wanted.slice(0, -1))) ||
      (wanted.startsWith("*") && part.endsWith(wanted.slice(1))) ||
      // Events of the engine name a table by its number, and events of a disk by its file name.
      (wanted.endsWith(".sst") && /^\d+$/.test(part) && Number(part) === Number.parseInt(wanted, 10)),
  );
}

function recordOf({ stops }: LessonStory, id: string): TraceRecord | undefined {
  return stops.find(({ moment }) => moment.id === id)?.record;
}

/**
 * Replaces the placeholders in a lesson's text with values from the run. Placeholders without a value stay unchanged.
 */
export function fill(template: string, story: LessonStory, language: Language = "en"): string {
  return template.replaceAll(/\{([a-z0-9-]+)\.(\.?)([\w-]+)\}/g, (whole, id: string, between: string, name: string) => {
    if (id === "run") return figureText(name as Figure, story.figures) ?? whole;
    if (id === "system" && name === "person") return roundValue(SHIPPED[SYSTEM].system.repair.person, "ns", language);
    const record = recordOf(story, id);
    if (record === undefined) return whole;
    if (between !== "") {
      const other = recordOf(story, name);
      if (other === undefined) return whole;
      return say(language, "lesson-time", { time: Math.abs(other.time - record.time) });
    }
    const value = name === "host" ? record.host : record.data[name];
    return value === undefined ? whole : String(value);
  });
}

/** Returns a text of a lesson in a language, filled with what the run shows. */
export function tellIn(language: Language, text: LessonText, story?: LessonStory): string {
  return story === undefined ? text[language] : fill(text[language], story, language);
}
