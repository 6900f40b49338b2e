import { SourceMap, type SourceMapPayload } from "node:module";

/** By the path of a TypeScript file. Other files keep their lines when they are compiled. */
const maps = new Map<string, SourceMap>();

const PLACE = /(\/[^\s():]+\.[cm]?tsx?):(\d+)(:\d+)?/g;

export function rememberSourceMap(file: string, map: object): void {
  maps.set(file, new SourceMap(map as SourceMapPayload));
}

/** Replaces the places of compiled TypeScript in a text, such as a stack, by the lines that were written. */
export function originalPlaces(text: string): string {
  return text.replaceAll(PLACE, (place, file: string, line: string) => {
    const entry = maps.get(file)?.findEntry(Number(line) - 1, Number.MAX_SAFE_INTEGER);
    return entry !== undefined && "originalLine" in entry ? `${file}:${entry.originalLine + 1}` : place;
  });
}
