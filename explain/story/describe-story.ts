import type { Message } from "../../host/text/message.ts";
import { OPERATOR, VERIFIER } from "../../runs/plans/machine-names.ts";
import { isMessageId } from "../../messages/english.ts";
import { shownValues } from "../../messages/shown-values.ts";
import { writtenBy } from "../facts/observations.ts";
import { listOf, storyMessage } from "./clues.ts";
import { nameWrite } from "./copies/copy-facts.ts";
import { describeSettings } from "./setting-notes.ts";
import type { PlainName, Story } from "./story.ts";
import type { ToldRun } from "./told-run.ts";
import { describeExt4 } from "./try-ext4.ts";

/**
 * Replaces the names in a story with simple names, as in "Alice writes x = 1". The `Story` object keeps the real names,
 * for JSON and the timeline.
 */

const PEOPLE = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank", "Grace", "Heidi"];
const KEYS = ["x", "y", "z", "u", "v", "w"];

/** The parameters that can name a client. Elsewhere, "writer-1" is the first value of the client "writer". */
const OF_CLIENTS = /(^|\.)(host|client|from|to|peer|\w+Name)$/;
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
  const ofSteps = steps.map(({ record }) => String(trace.records[record]?.data.key)).filter((key) => allKeys.has(key));
  const own = [...keys, ...ofSteps];
  const values = operations
    .filter(({ key = "" }) => own.includes(key))
    .map(writtenBy)
    .filter((value) => typeof value === "string");
  const clients = steps.flatMap(({ hosts }) => hosts).filter((host) => machines.clients.includes(host));
  const reserved = [VERIFIER, OPERATOR, ...machines.nodes, ...machines.disks];
  const taken = new Set([...allKeys, ...values, ...machines.clients, ...reserved]);
  const name = (of: PlainName["of"], all: readonly string[], plains: readonly string[]): PlainName[] => {
    const free = plains.filter((plain) => !taken.has(plain));
    return [...new Set(all)]
      .filter((real) => /\D/.test(real) && !reserved.includes(real) && !plains.includes(real))
      .filter((real) => of === "client" || !(allKeys.has(real) && values.includes(real)))
      .filter((real) =>
        shown.some(([param, text]) => text.includes(real) && renamed(param, text, [{ of, real, plain: "" }]) !== text),
      )
      .flatMap((real, at) => (free[at] === undefined ? [] : { of, real, plain: free[at] }));
  };
  const numbers = shown.map((_, at) => String(at + 1));
  return [...name("client", clients, PEOPLE), ...name("key", own, KEYS), ...name("value", values, numbers)];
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
  const { names = [], finding, explained } = story;
  const keepsReasons =
    params["event.decided"] === "decided-as-traced" || (finding !== undefined && explained === false);
  const plain = Object.entries(params).map(([param, value]) => {
    if (param === "event" && value === "decided-with-reasons" && !keepsReasons)
      return [param, params["event.decided"] ?? value] as const;
    return [param, typeof value === "string" ? renamed(param, value, names) : value] as const;
  });
  return { id, params: Object.fromEntries(plain) };
}

/** Returns the notes to print below a story's steps, such as which faults were found to be necessary. */
export function notesOf(story: Story): Message[] {
  const { needed, shown = 0, complete = true, alikeWithout = false } = story.faults ?? {};
  const calm = story.faults?.needless === true ? "note-needless-faults" : "note-no-fault";
  const more = shown === 0 ? 0 : (needed ?? 0) - shown;
  const { copies, names = [] } = story;
  const showsOtherValue = names.some(({ of, real }) => of === "value" && real !== copies?.value);
  return [
    ...(copies && showsOtherValue ? [plainMessage(story, storyMessage("note-followed", nameWrite(copies)))] : []),
    ...(alikeWithout ? [storyMessage("note-alike")] : needed === 0 ? [storyMessage(calm)] : []),
    ...(complete || shown === 0 ? [] : [storyMessage("note-untried")]),
    ...(more > 0 ? [storyMessage("note-more-faults", { more })] : []),
    ...(story.faults?.excludable ?? []).map((name) => storyMessage("note-excludable", { name })),
    ...describeSettings(story.settings ?? []),
    ...(story.refused === undefined ? [] : [storyMessage("note-refused", { features: story.refused.join(", ") })]),
    ...(story.build === "old" ? [storyMessage("note-old-build")] : []),
    ...(story.ext4 === undefined ? [] : [describeExt4(story.ext4)]),
  ];
}

/** Says what the plain names stand for; undefined if the story has none. */
export function legendOf({ names = [] }: Story): Message | undefined {
  const list = listOf(names.map(({ plain, real }) => storyMessage("note-name", { plain, real })));
  return names.length === 0 ? undefined : storyMessage("note-names", {}, { list });
}
