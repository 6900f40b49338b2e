/**
 * Chooses short names for a story's clients, keys and values, as in "Alice writes x = 1", and writes the legend that explains them. The
 * facts themselves keep the real names, because JSON and the timeline need those names.
 */
import type { Message } from "../../../host/text/message.ts";
import { render } from "../../../messages/render.ts";
import { shownValues } from "../../../messages/shown-values.ts";
import { OPERATOR, VERIFIER } from "../../../runs/plans/machine-names.ts";
import type { StoryRecord } from "../../facts/events.ts";
import { writtenBy } from "../../facts/observations.ts";
import type { Fact } from "../fact.ts";
import { chosenSteps, type PlainName, type Story, type StoryStep } from "../story.ts";
import type { ToldRun } from "../told-run.ts";
import { phrase } from "./phrase.ts";
import { OF_EPOCHS } from "./plain-names.ts";
import { word } from "./word.ts";

const PEOPLE = ["Alice", "Bob", "Carol", "Dave", "Erin", "Frank", "Grace", "Heidi"];
const KEYS = ["x", "y", "z", "u", "v", "w"];

/**
 * Chooses plain names for the clients, keys and values that a story shows. Values are numbered in the order of their
 * writes. A program's story keeps the real names, because its requests, its log and its files have them too.
 */
export function plainNamesOf(
  { steps, why, keys, facts = [] }: Story,
  { operations, machines, trace, isCompiled }: ToldRun,
): PlainName[] {
  if (isCompiled) return [];
  const shown = [...steps.map(({ fact }) => fact), ...facts, why];
  const isShown = createNameTest(shown);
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
      .filter((real) => isShown({ of, real, plain: "" }))
      .flatMap((real, at) => (free[at] === undefined ? [] : { of, real, plain: free[at] }));
  };
  const numbers = Array.from({ length: values.length + taken.size }, (_, at) => String(at + 1));
  const people = name("client", clients, PEOPLE).map((each) =>
    processesOn(each.real, trace.records) > 1 ? { ...each, isOneOfSeveral: true as const } : each,
  );
  return [...people, ...name("key", own, KEYS), ...name("value", values, numbers)];
}

/** Returns a test of whether a plain name changes the sentence of one of these facts. */
function createNameTest(facts: readonly Fact[]): (name: PlainName) => boolean {
  const sentences = facts.map((fact) => ({ fact, text: render(word(fact, { names: [] })) }));
  return (name) =>
    sentences.some(({ fact, text }) => text.includes(name.real) && render(word(fact, { names: [name] })) !== text);
}

/**
 * Says what the plain names stand for; undefined if the story has none.
 *
 * @param omitted the steps that are not printed. A name that only those have is left out.
 */
export function legendOf(story: Story, omitted: readonly StoryStep[] = []): Message | undefined {
  const { steps, facts = [], why, names = [], epochs = [] } = story;
  const printed = [...steps.filter((step) => !omitted.includes(step)).map(({ fact }) => fact), ...facts, why];
  const shown = printed.flatMap((fact) => shownValues(word(fact, { names: [] })));
  const list = [
    ...names
      .filter(createNameTest(printed))
      .map((name) => phrase(name.isOneOfSeveral === true ? "note-name-on-machine" : "note-name", name)),
    ...epochs
      .map((real, place) => ({ real, rank: place + 1 }))
      .filter(({ real, rank }) => real !== rank && shown.some(([name, text]) => OF_EPOCHS.test(name) && +text === real))
      .map((fields) => phrase("note-epoch", fields)),
  ];
  return list.length === 0 ? undefined : word(phrase("note-names", { list }));
}
