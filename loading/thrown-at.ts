import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { fileURLToPath } from "node:url";
import type { Finding } from "../runs/scenario.ts";
import type { NodeCrash } from "../sim/machine.ts";

/** The folders of Faultline's own bundles. Stack frames in them are of no use to users. */
const OWN = [".", "../lib/"].map((folder) => fileURLToPath(new URL(folder, import.meta.url)));

/**
 * Matches the place at the end of a stack's line: a URL in a module, or a path in a CommonJS file. Both may have
 * parentheses.
 */
const PLACE = /^\s+at (?:async )?(?:.*? \()??((?:file:\/\/|[A-Z]:\\|\/).*?):(\d+):(\d+)\)?$/gm;

/**
 * Returns the place in a user's own file from which an error was thrown, as FILE:LINE:COLUMN; undefined if there is
 * none.
 */
export function thrownAt(error: unknown): string | undefined {
  const found = framesOf(error).find(({ path }) => !OWN.some((folder) => path.startsWith(folder)));
  return found && `${found.path}:${found.line}:${found.column}`;
}

/**
 * Returns the place in this program's sources from which an error was thrown. Only a checkout has the maps that tell
 * it.
 */
export function thrownInSources(error: unknown): string | undefined {
  const [frame] = framesOf(error);
  if (frame === undefined || !existsSync(`${frame.path}.map`)) return undefined;
  const map = new SourceMap(JSON.parse(readFileSync(`${frame.path}.map`, "utf8")) as SourceMapPayload);
  const entry = map.findEntry(frame.line - 1, frame.column - 1);
  if (!("originalSource" in entry)) return undefined;
  return `${entry.originalSource.replace(/^(\.\.\/)+/, "")}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
}

function framesOf(error: unknown): { readonly path: string; readonly line: number; readonly column: number }[] {
  const stack = error instanceof Error ? (error.stack ?? "") : "";
  return [...stack.matchAll(PLACE)].map(([, file = "", line, column]) => ({
    path: file.startsWith("file:") ? fileURLToPath(file) : file,
    line: Number(line),
    column: Number(column),
  }));
}

/**
 * Returns the place that threw the error of a finding, if possible in a user's own file; undefined if the finding is no
 * crash.
 */
export function placeOfCrash(crashes: readonly NodeCrash[], finding: Finding | undefined): string | undefined {
  const error = crashes.find(({ host, time }) => host === finding?.host && time === finding.time)?.error;
  return thrownAt(error) ?? thrownInSources(error);
}
