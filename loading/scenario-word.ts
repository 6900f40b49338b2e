import { statSync } from "node:fs";
import { extname } from "node:path";
import { readTextFile } from "../files/read-text-file.ts";
import { splitTraceOptions } from "./trace-options.ts";

/** Returns whether a word names a file, or standard input, rather than a scenario of this build. */
export function isScenarioFile(word: string): boolean {
  const { path } = splitTraceOptions(word);
  return /[/\\.]/.test(path) || path === "-";
}

/** Returns whether a word names a user's module, rather than a recorded trace or a scenario of this build. */
export function isScenarioModule(word: string): boolean {
  return isScenarioFile(word) && !isDataFile(word);
}

/** Returns whether a word names a file of data. A file without an extension is a module if it begins like one. */
export function isDataFile(given: string): boolean {
  const { path: word } = splitTraceOptions(given);
  if (!isScenarioFile(word) || /\.[cm]?[jt]sx?$/i.test(word)) return false;
  if (word === "-" || extname(word) !== "") return true;
  const found = statSync(word, { throwIfNoEntry: false });
  if (found === undefined || found.isDirectory()) return false;
  return !MODULE.test(readTextFile("trace", word));
}

/** Matches the beginning of a JavaScript module. */
const MODULE = /^\s*(\/[/*]|["']use |#!|(import|export|const|let|var|function|async|class|module|exports)\b)/;

/** Returns whether text is a case or a plan rather than a trace. */
export function looksLikePlan(content: string): boolean {
  return /^\s*\{/.test(content) && /"(schema|clients)"\s*:/.test(content.slice(0, 100_000)) && !looksLikeTrace(content);
}

/** Returns whether JSON text lists operations, unlike a case or a plan. */
export function looksLikeTrace(content: string): boolean {
  const [first = ""] = /^[^{[]*(\[|\{[^{}[\]]*\})/.exec(content.slice(0, 100_000)) ?? [];
  return first.endsWith("[") || /"(key|op|operation)"\s*:/i.test(first);
}
