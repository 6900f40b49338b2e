import { readFileSync, statSync } from "node:fs";
import type { SourceExcerpt } from "../report/hunt/shown-run.ts";

/** The place at the end of a frame: "recover (store.mjs:42)", or "store.mjs:86" for an anonymous function. */
const PLACE = /(?:^|\()([^()]+):(\d+)\)?$/;
/** The last part of the function's name, without its class, its package or the number of a closure of Go. */
const FUNCTION = /(\w+)(?:\.func[\d.]+)? \(/;
const LINES_BEFORE = 2;
/** A bundled program may have all its code in one line. */
const MAX_LINE_LENGTH = 200;

/**
 * Returns the source of the innermost frame that is in one of the files at `paths`. A frame may have only the name of
 * its file, so it is passed over if several files have that name.
 *
 * @param since when the code was loaded or built. A file that was edited later no longer has the lines that ran.
 */
export function findSourceExcerpt(
  frames: readonly string[],
  paths: readonly string[],
  since: Date,
): SourceExcerpt | undefined {
  for (const frame of frames) {
    const [, name, number] = PLACE.exec(frame) ?? [];
    if (name === undefined) continue;
    const [path, other] = paths.filter((each) => `/${each}`.endsWith(`/${name}`));
    if (path === undefined || other !== undefined) continue;
    const line = Number(number);
    const all = readUnchangedLines(path, since);
    if (all[line - 1] === undefined) continue;
    // The frame may belong to a library that has a file of the same name.
    const [, inFunction = ""] = FUNCTION.exec(frame) ?? [];
    if (!all.slice(0, line).some((text) => text.includes(inFunction))) continue;
    const lines = all.slice(Math.max(0, line - 1 - LINES_BEFORE), line);
    return { file: name, line, lines: removeIndent(lines).map((text) => text.slice(0, MAX_LINE_LENGTH)) };
  }
  return undefined;
}

function readUnchangedLines(path: string, since: Date): string[] {
  try {
    return statSync(path).mtime > since ? [] : readFileSync(path, "utf8").split(/\r?\n/);
  } catch {
    // The file was removed during the hunt, and the page is still useful without it.
    return [];
  }
}

function removeIndent(lines: readonly string[]): string[] {
  const indent = Math.min(...lines.map((text) => text.search(/\S/)).filter((column) => column >= 0));
  return lines.map((text) => text.slice(indent));
}
