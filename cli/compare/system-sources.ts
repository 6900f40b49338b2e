import { dirname, resolve } from "node:path";
import { diskOfFio, roundTripOfPing } from "../../evaluation/choice/described-hardware.ts";
import { loadOfTrace, loadOfYcsb, YCSB_LETTERS } from "../../evaluation/choice/described-load.ts";
import type { MessageId } from "../../report/messages/english.ts";
import { OperationTraceError, readOperationTrace } from "../../scenarios/traces/operation-trace.ts";
import { fileError, readTextFile } from "../files/read-text-file.ts";
import { text, UsageError, type Sentence } from "../terminal/usage-error.ts";

/** More operations of a trace would not fit into memory. */
const MAX_TRACED = 2_000_000;

/**
 * What a system file can name instead of numbers, by its place. Each returns the numbers of its group, or throws an error in
 * the user's language. The first ones count for more.
 */
const SOURCES: ReadonlyMap<string, (value: unknown, folder: string) => object> = new Map([
  ["load.trace", traced],
  ["load.ycsb", ofYcsb],
  ["disk.fio", measured(diskOfFio, "fio-unusable")],
  ["sharedDisk.fio", measured(diskOfFio, "fio-unusable")],
  ["roundTrip.ping", measured(roundTripOfPing, "ping-unusable")],
]);

/**
 * Replaces the sources that a system file names by their numbers. Those that the file has itself count for more.
 *
 * @param path the system file: paths in it are relative to its folder
 */
export function withSources(
  path: string,
  content: unknown,
): { readonly content: unknown; readonly problems: readonly Sentence[] } {
  if (!isObject(content)) return { content, problems: [] };
  const groups: Record<string, unknown> = { ...content };
  const problems: Sentence[] = [];
  for (const [place, read] of SOURCES) {
    const [group = "", name = ""] = place.split(".");
    const found = groups[group];
    if (!isObject(found) || !(name in found)) continue;
    const { [name]: source, ...own } = found;
    groups[group] = own;
    try {
      groups[group] = { ...read(source, dirname(path)), ...own };
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof OperationTraceError)) throw error;
      problems.push(text("system-file-source", { place }, { reason: error.said }));
    }
  }
  return { content: groups, problems };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function ofYcsb(letter: unknown): object {
  const load = loadOfYcsb(letter);
  if (load !== undefined) return load;
  throw new UsageError(text("ycsb-unknown", { text: JSON.stringify(letter), names: YCSB_LETTERS.join(", ") }));
}

function traced(name: unknown, folder: string): object {
  const content = readTextFile("trace", fileIn(folder, name));
  return loadOfTrace(readOperationTrace(content, { most: MAX_TRACED }));
}

/** Returns the source for the output of a measuring tool. @param unusable says how to get a usable one */
function measured(parse: (output: string) => object | undefined, unusable: MessageId) {
  return (name: unknown, folder: string): object => {
    const file = fileIn(folder, name);
    const found = parse(readTextFile("measurements", file));
    if (found === undefined) throw fileError("measurements", file, text(unusable));
    return found;
  };
}

function fileIn(folder: string, name: unknown): string {
  return resolve(folder, typeof name === "string" ? name : JSON.stringify(name));
}
