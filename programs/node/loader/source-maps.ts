import { SourceMap, type SourceMapPayload } from "node:module";

/** By the path of a TypeScript file. Other files keep their lines when they are compiled. */
const maps = new Map<string, SourceMap>();

export function rememberSourceMap(file: string, map: object): void {
  maps.set(file, new SourceMap(map as SourceMapPayload));
}

/** Takes a `FILE:LINE`. For compiled TypeScript, returns the line that was written. */
export function originalPlaces(place: string): string {
  const [, file = "", line] = /^(.+):(\d+)$/.exec(place) ?? [];
  const entry = maps.get(file)?.findEntry(Number(line) - 1, Number.MAX_SAFE_INTEGER);
  return entry !== undefined && "originalLine" in entry ? `${file}:${entry.originalLine + 1}` : place;
}
