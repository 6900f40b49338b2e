import { spawnSync } from "node:child_process";
import { thrownAt } from "./thrown-at.ts";
import { MessageError, text, type Sentence } from "../terminal/usage-error.ts";

/** Milliseconds that Node may take to check a file. */
const TIMEOUT = 10_000;

/** Says why a user's module could not be imported, and at which line if that is known. */
export function loadProblem(path: string, error: unknown): Sentence {
  if (error instanceof MessageError) return error.said;
  const message = error instanceof Error ? error.message : "";
  const { code, place: compiledAt } = Object(error) as { readonly code?: string; readonly place?: string };
  if (code === "ERR_UNKNOWN_FILE_EXTENSION" && /\.[cm]?tsx?\b/.test(message)) return text("scenario-typescript");
  // In a checkout, the modules that users import exist only after a build.
  if (code === "ERR_MODULE_NOT_FOUND" && /[\\/]dist[\\/]lib[\\/]\w+\.js'/.test(message))
    return text("scenario-unbuilt");
  const [reason = ""] = (message === "" ? String(error) : message).split("\n");
  // Under Vitest, the parser names the place in its message, and the stack has only the parser's own files.
  const [, parsedAt = compiledAt] = /^At file: (.+)$/m.exec(message) ?? [];
  const place = parsedAt ?? thrownAt(error) ?? (error instanceof SyntaxError ? syntaxErrorAt(path) : undefined);
  return text(place === undefined ? "scenario-unloadable" : "scenario-unloadable-at", { reason, place: place ?? "" });
}

/**
 * Returns the line of a syntax error. Node hides it from whoever imports the module, but prints it when it checks the
 * file.
 */
function syntaxErrorAt(path: string): string | undefined {
  // Skip TypeScript, because `node --check` would report the first type annotation as the syntax error.
  if (/\.m?ts$/.test(path)) return undefined;
  const { stderr } = spawnSync(process.execPath, ["--check", path], { encoding: "utf8", timeout: TIMEOUT });
  const [, line] = /^[^\n]*(:\d+)\r?\n/.exec(stderr) ?? [];
  return line === undefined ? undefined : path + line;
}
