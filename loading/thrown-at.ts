import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { basename, isAbsolute, relative, sep } from "node:path";
import { originOfError } from "../host/error-origin.ts";
import { framesOfProgram } from "../host/program-crash.ts";
import { formatFrame } from "../programs/program-stack.ts";
import type { Finding } from "../runs/scenario.ts";
import type { NodeCrash } from "../sim/machine.ts";
import { ownerOfCode, pathOfScript } from "./code-owner.ts";
import { connectInspector, type CodePlace } from "./inspector.ts";

/**
 * Matches the function and the place in a stack's line: a URL in a module, or a path in a CommonJS file. Both may have
 * parentheses.
 */
const PLACE = /^\s+at (?:async )?(?:(.*?) \()??((?:file:\/\/|[A-Z]:[\\/]|\/).*?):(\d+):(\d+)\)?$/gm;

/**
 * Returns the place in a user's own file that threw or caused an error, as FILE:LINE:COLUMN. Failing that, it is a
 * place in a package, or undefined.
 */
export function thrownAt(error: unknown): string | undefined {
  return listPlaces(error)[0];
}

/** Like {@link thrownAt}, but adds the caller of that place, because all calls of an `assert` throw at one place. */
export function thrownAtWithCaller(error: unknown): string | undefined {
  return listPlaces(error).slice(0, 2).join(" ") || undefined;
}

function listPlaces(error: unknown): string[] {
  const origin = originOfError(error);
  const ofOrigin = typeof origin === "function" ? (connectInspector()?.placeOf(origin) ?? []) : framesOf(origin);
  return keepOwn(framesOf(error).concat(ofOrigin)).map(({ path, line, column }) => `${path}:${line}:${column}`);
}

/** Returns the frames of a user's own files in an error's stack, or else those of packages, innermost first. */
export function listOwnFrames(error: unknown): string[] {
  return keepOwn(framesOf(error)).map(({ name, path, line }) => formatFrame(name, `${basename(path)}:${line}`));
}

function keepOwn<Place extends CodePlace>(places: readonly Place[]): Place[] {
  const ofUser = places.filter(({ path }) => ownerOfCode(path) === "user");
  return ofUser.length > 0 ? ofUser : places.filter(({ path }) => ownerOfCode(path) === "package");
}

/** Like {@link thrownAt}, but as FILE:LINE with the short path that may stand in a trace or a report. */
export function lineOfError(error: unknown): string | undefined {
  const place = thrownAt(error);
  return place && shortenPath(place.replace(/:\d+$/, ""));
}

/** A report may be published, so it must not show the folders outside the project. */
export function shortenPath(path: string): string {
  const within = relative(".", path);
  return within.startsWith("..") || isAbsolute(within) ? basename(path) : within.replaceAll(sep, "/");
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

/** Returns the places in an error's stack, innermost first. */
export function framesOf(error: unknown): (CodePlace & { readonly name?: string | undefined })[] {
  const stack = error instanceof Error ? (error.stack ?? "") : "";
  return [...stack.matchAll(PLACE)].map(([, name, file = "", line, column]) => ({
    name,
    path: pathOfScript(file),
    line: Number(line),
    column: Number(column),
  }));
}

/**
 * Returns the place that threw the error of a finding, if possible in a user's own file; undefined if the finding is no
 * crash, or that of a program.
 */
export function placeOfCrash(crashes: readonly NodeCrash[], finding: Finding | undefined): string | undefined {
  const error = crashes.find(({ host, time }) => host === finding?.host && time === finding.time)?.error;
  // The error that reports the end of a program is the simulator's, so its place says nothing.
  return framesOfProgram(error) === undefined ? (thrownAt(error) ?? thrownInSources(error)) : undefined;
}
