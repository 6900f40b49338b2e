import type { Message } from "../../host/text/message.ts";
import { OPERATOR, VERIFIER } from "../../runs/plans/machine-names.ts";
import { isMessageId } from "../../messages/english.ts";
import { shownValues } from "../../messages/shown-values.ts";
import type { StoryRecord } from "../facts/events.ts";
import { rankEpoch } from "../facts/leaders.ts";
import { writtenBy } from "../facts/observations.ts";
import { listOf, storyMessage } from "./clues.ts";
import { nameWrite } from "./copies/record-write.ts";
import { describeSettings } from "./setting-notes.ts";
import { chosenSteps, type PlainName, type Story, type StoryStep } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { describeExt4 } from "./reruns/try-remedy.ts";

/**
 * Replaces the names in a story with simple names, as in "Alice writes x = 1". The `Story` object keeps the real names,
 * for JSON and the timeline.
 */

const PEOPLE = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank", "Grace", "Heidi"];
const KEYS = ["x", "y", "z", "u", "v", "w"];

/** The parameters that can name a client. Elsewhere, "writer-1" is the first value of the client "writer". */
const OF_CLIENTS = /(^|\.)(host|client|from|to|peer|\w+Name)$/;
const OF_EPOCHS = /(^|\.)epoch$/;
/** The parameters that contain prose, quotations or fixed words. A word such as "a" in them must not be renamed as a key. */
const OF_PROSE =
  /(^|\.)(op|code|role|fault|decision|outcome|error|reason|invariant|assertion|statement|details|place|task|line|panic|frames|exchange|returned|path|former)$/;

/**
 * Chooses plain names for the clients, keys and values that a story shows. Values are numbered in the order of their
 * writes. A program's story keeps the real names, because its requests, its log and its files have them too.
 */
export function plainNamesOf(
  { steps, why, keys, facts = [] }: Story,
  { operations, machines, trace, isCompiled }: ToldRun,
): PlainName[] {
  if (isCompiled) return [];
  const shown = [...steps.map(({ message }) => message), ...facts, why].flatMap(shownValues);
  const allKeys = new Set(operations.map(({ key }) => key));
  // An operation on another key keeps its real names, so that the plain names stay few.
  const keyOf = ({ record }: StoryStep): string => String(trace.records[record]?.data.key);
  const main = chosenSteps({ steps });
  const own = [...keys, ...main.map(keyOf).filter((key) => allKeys.has(key))];
  const values = operations
    .filter(({ key = "" }) => own.includes(key))
    .map(writtenBy)
    .filter((value) => typeof value === "string");
  const processesOn = (host: string, records: readonly (StoryRecord | undefined)[]): number =>
    new Set(records.flatMap((record) => (record?.host === host ? (record.data.process ?? []) : []))).size;
  const told = steps.map(({ record }) => trace.records[record]);
  // A machine whose steps are those of several clients is not one person.
  const clients = [...main, ...steps.filter((step) => own.includes(keyOf(step)))]
    .flatMap(({ hosts }) => hosts)
    .filter((host) => machines.clients.includes(host) && processesOn(host, told) <= 1);
  const reserved = [VERIFIER, OPERATOR, ...machines.nodes, ...machines.disks];
  const taken = new Set([...allKeys, ...values, ...machines.clients, ...reserved]);
  const name = (of: PlainName["of"], all: readonly string[], plains: readonly string[]): PlainName[] => {
    const free = plains.filter((plain) => !taken.has(plain));
    return [...new Set(all)]
      .filter((real) => /\D/.test(real) && !reserved.includes(real) && !plains.includes(real))
      .filter((real) => of === "client" || !(allKeys.has(real) && values.includes(real)))
      .filter((real) => isNamedIn(shown, of, real))
      .flatMap((real, at) => (free[at] === undefined ? [] : { of, real, plain: free[at] }));
  };
  const numbers = shown.map((_, at) => String(at + 1));
  const people = name("client", clients, PEOPLE).map((each) =>
    processesOn(each.real, trace.records) > 1 ? { ...each, isOneOfSeveral: true as const } : each,
  );
  return [...people, ...name("key", own, KEYS), ...name("value", values, numbers)];
}

function isNamedIn(shown: ReturnType<typeof shownValues>, of: PlainName["of"], real: string): boolean {
  return shown.some(([param, text]) => text.includes(real) && renamed(param, text, [{ of, real, plain: "" }]) !== text);
}

function renamed(param: string, text: string, names: readonly PlainName[]): string {
  if (OF_PROSE.test(param) || isMessageId(text)) return text;
  const fitting = names.filter(({ of }) => (of === "client") === OF_CLIENTS.test(param));
  const plainOf = (word: string) => fitting.find(({ real }) => real === word)?.plain;
  return plainOf(text) ?? text.replaceAll(/[^\s,="'()[\]{}:+]+/g, (word) => plainOf(word) ?? word);
}

/** Returns what a story calls a machine. */
export function plainHost({ names = [] }: Pick<Story, "names">, host: string): string {
  return renamed("host", host, names);
}

/**
 * Returns a sentence of a story with plain names in place of the real names. The reasons for a node's decision are kept
 * only if a user's design recorded them, or if the story could not explain the broken promise.
 */
export function plainMessage(story: Partial<Story>, { id, params }: Message): Message {
  const { names = [], epochs, finding, explained } = story;
  const keepsReasons =
    params["event.decided"] === "decided-as-traced" || (finding !== undefined && explained === false);
  const plain = Object.entries(params).map(([param, value]) => {
    if (param === "event" && value === "decided-with-reasons" && !keepsReasons)
      return [param, params["event.decided"] ?? value] as const;
    if (OF_EPOCHS.test(param) && typeof value === "number") return [param, rankEpoch(value, epochs)] as const;
    return [param, typeof value === "string" ? renamed(param, value, names) : value] as const;
  });
  return { id, params: Object.fromEntries(plain) };
}

/**
 * Returns the notes to print below a story's steps, such as which faults were found to be necessary.
 *
 * @param isBrief leaves out what probably has nothing to do with the finding
 */
export function notesOf(story: Story, isBrief = false): Message[] {
  const { needed, alikeWithout = false } = story.faults ?? {};
  const calm = story.faults?.needless === true ? "note-needless-faults" : "note-no-fault";
  const { copies, names = [], unlisted } = story;
  const refused = isBrief && story.wentOnServing === true ? undefined : story.refused;
  const showsOtherValue = names.some(({ of, real }) => of === "value" && real !== copies?.value);
  return [
    ...(story.shrunkFrom ? [storyMessage("note-shrunk", story.shrunkFrom)] : []),
    ...describeSharedEpoch(story),
    ...(story.lossBound === undefined ? [] : [storyMessage("note-loss-bound", { bound: story.lossBound })]),
    ...(copies && showsOtherValue ? [plainMessage(story, storyMessage("note-followed", nameWrite(copies)))] : []),
    ...(alikeWithout ? [storyMessage("note-alike")] : needed === 0 ? [storyMessage(calm)] : []),
    ...(story.faults?.needlessHazard === true ? [storyMessage("note-needless-hazard")] : []),
    ...describeChoiceOfFaults(story),
    ...(unlisted === undefined ? [] : [storyMessage("note-unlisted", { count: unlisted })]),
    ...(story.faults?.excludable ?? []).map((name) => storyMessage("note-excludable", { name })),
    ...(story.beganPrepared === true ? [storyMessage("note-prepared-disks")] : []),
    ...describeSettings(story.settings ?? []),
    ...(refused === undefined ? [] : [storyMessage("note-refused", { features: refused.join(", ") })]),
    ...(story.build === "old" ? [storyMessage("note-old-build")] : []),
    ...(story.ext4 === undefined ? [] : [describeExt4(story.ext4)]),
  ];
}

function describeSharedEpoch({ sharedEpoch }: Story): Message[] {
  if (sharedEpoch === undefined) return [];
  const { isForbidden, ...params } = sharedEpoch;
  return [storyMessage(isForbidden ? "note-forbidden-epoch" : "note-shared-epoch", params)];
}

/** Says whether the steps may have too many faults, or too few. Beside the statements of a race, one note is enough. */
function describeChoiceOfFaults({ faults, interleaving, steps }: Story): Message[] {
  const { needed = 0, shown = 0, complete = true } = faults ?? {};
  const more = needed - shown;
  if (steps.length === 0) return [];
  if (interleaving?.isDecisive === true && interleaving.edges.length === 0 && !complete && more > 0)
    return [storyMessage("note-likeliest-faults", { shown, needed })];
  if (shown === 0) return [];
  return [
    ...(complete ? [] : [storyMessage("note-untried")]),
    ...(more > 0 ? [storyMessage("note-more-faults", { more })] : []),
  ];
}

/**
 * Says what the plain names stand for; undefined if the story has none.
 *
 * @param omitted the steps that are not printed. A name that only those have is left out.
 */
export function legendOf(story: Story, omitted: readonly StoryStep[] = []): Message | undefined {
  const { steps, facts = [], why } = story;
  const printed = [...steps.filter((step) => !omitted.includes(step)).map(({ message }) => message), ...facts, why];
  const shown = printed.flatMap(shownValues);
  const names = (story.names ?? []).filter(({ of, real }) => isNamedIn(shown, of, real));
  const notes = [
    ...names.map(({ plain, real, isOneOfSeveral }) =>
      storyMessage(isOneOfSeveral === true ? "note-name-on-machine" : "note-name", { plain, real }),
    ),
    ...(story.epochs ?? [])
      .map((real, place) => ({ real, rank: place + 1 }))
      .filter(({ real, rank }) => real !== rank && shown.some(([name, text]) => OF_EPOCHS.test(name) && +text === real))
      .map((params) => storyMessage("note-epoch", params)),
  ];
  return notes.length === 0 ? undefined : storyMessage("note-names", {}, { list: listOf(notes) });
}
