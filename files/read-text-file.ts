import { gunzipSync } from "node:zlib";
import type { Message } from "../host/text/message.ts";
import { refuseOutputAsInput } from "./command-outputs.ts";
import { decodeText } from "./decode-text.ts";
import { MEBIBYTE, MAX_MEBIBYTES, readablePath, readBytes } from "./user-file.ts";
import { text, UsageError, type Sentence, type Text } from "../terminal/usage-error.ts";

const REASONS: ReadonlyMap<string, Message> = new Map([
  ["ENOENT", text("file-missing")],
  ["EISDIR", text("file-directory")],
  ["EACCES", text("file-forbidden")],
  ["ERR_BUFFER_TOO_LARGE", text("file-too-large", { most: MAX_MEBIBYTES })],
]);

/** The kinds of files that users name, as the catalogues call them. */
export type FileKind =
  | "trace"
  | "case"
  | "suite"
  | "report"
  | "blob"
  | "outcomes"
  | "page"
  | "exploration"
  | "run"
  | "measurements"
  | "system"
  | "tool-output";

/** The prefix of the field `format` in each kind of Faultline's own files, to detect one given to the wrong command. */
const OWN_FORMATS = {
  report: "faultline-report",
  blob: "faultline-blob",
  run: "faultline-run",
  exploration: "faultline-crash",
  measurements: "faultline-measurements",
} as const satisfies Partial<Record<FileKind, string>>;

/** Returns an error that names a user's file. @param hints what to do instead */
export function fileError(what: FileKind, path: string, reason: Text, ...hints: Sentence[]): UsageError {
  return new UsageError(text("file-error", { what, path }, { reason }), ...hints);
}

/**
 * Reads a text file that a user has named, compressed by gzip or not. It may be a pipe.
 *
 * @param path the path, or "-" for standard input
 * @param hints what to do if it cannot be read
 * @throws UsageError that names the file and says why it cannot be read
 */
export function readTextFile(what: FileKind, path: string, ...hints: Sentence[]): string {
  try {
    refuseOutputAsInput(path);
    // Consoles save the output of fio and ping in any code page. Only its ASCII is read.
    const decoder = what === "tool-output" ? new TextDecoder() : undefined;
    const bytes = readBytes(readablePath(path));
    const unpacked = isGzip(bytes) ? gunzipSync(bytes, { maxOutputLength: MAX_MEBIBYTES * MEBIBYTE }) : bytes;
    const content = decodeText(unpacked, decoder);
    const own = ownKind(content);
    if (own !== undefined && own !== what) throw new UsageError(text(`file-is-${own}`));
    return content;
  } catch (error) {
    const { said: sentence } = error instanceof UsageError ? error : { said: readError(error) };
    if (sentence === undefined) throw error;
    throw fileError(what, path, sentence, ...hints);
  }
}

/** Returns why a file could not be read, or undefined if the error does not come from reading. */
export function readError(error: unknown): Message | undefined {
  const { code } = error as NodeJS.ErrnoException;
  if (typeof code !== "string") return undefined;
  if (code.startsWith("Z_")) return text("file-damaged");
  return REASONS.get(code) ?? text("file-unreadable", { code });
}

/** Returns what kind of file Faultline wrote; undefined for any other content. */
function ownKind(content: string): keyof typeof OWN_FORMATS | undefined {
  const [, format] = /^\s*\{\s*"format"\s*:\s*"([a-z-]+)/.exec(content) ?? [];
  const kinds = Object.keys(OWN_FORMATS) as (keyof typeof OWN_FORMATS)[];
  return format === undefined ? undefined : kinds.find((kind) => format.startsWith(OWN_FORMATS[kind]));
}

/** No text begins with the first byte of gzip, which is a control character. */
export function isGzip(beginning: Uint8Array): boolean {
  return beginning[0] === 0x1f;
}
