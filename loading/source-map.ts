import { readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { posix } from "node:path";
import { pathToFileURL } from "node:url";

/** Reads the source map that a script names, and makes its sources absolute URLs. Returns undefined if there is none. */
export function readSourceMap(scriptPath: string, url: string): SourceMap | undefined {
  if (url === "") return undefined;
  const [, encoded] = /^data:.*?base64,(.*)/.exec(url) ?? [];
  try {
    const base = new URL(encoded === undefined ? url : "", pathToFileURL(scriptPath));
    const bytes = encoded === undefined ? readFileSync(base) : Buffer.from(encoded, "base64");
    const payload = JSON.parse(bytes.toString()) as SourceMapPayload;
    const root = new URL(posix.join(payload.sourceRoot || ".", "/"), base);
    return new SourceMap({ ...payload, sources: payload.sources.map((source) => new URL(source, root).href) });
  } catch {
    // Builds often name a map that they do not ship. The places in the script itself are still of use.
    return undefined;
  }
}
