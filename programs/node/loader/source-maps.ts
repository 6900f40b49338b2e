import { SourceMap, type SourceMapPayload } from "node:module";
import { pathToFileURL } from "node:url";

/** By the path of a TypeScript file. Other files keep their lines when they are compiled. */
const maps = new Map<string, SourceMap>();

export function rememberSourceMap(file: string, map: object): void {
  maps.set(file, new SourceMap(map as SourceMapPayload));
}

/** Returns the comment from which V8's inspector learns the source map of a file; "" if the file has none. */
export function formatMapComment(file: string): string {
  const mappings = maps.get(file)?.payload.mappings;
  if (mappings === undefined) return "";
  const map = JSON.stringify({ version: 3, sources: [pathToFileURL(file).href], names: [], mappings });
  // The pieces keep tools from taking this line for the comment of the present file.
  return ["\n//# sourceMappingURL", `data:application/json;base64,${btoa(map)}`].join("=");
}

/** Takes a `FILE:LINE`. For compiled TypeScript, returns the line that was written. */
export function originalPlaces(place: string): string {
  const [, file = "", line] = /^(.+):(\d+)$/.exec(place) ?? [];
  const entry = maps.get(file)?.findEntry(Number(line) - 1, Number.MAX_SAFE_INTEGER);
  return entry !== undefined && "originalLine" in entry ? `${file}:${entry.originalLine + 1}` : place;
}
