import { once } from "node:events";
import { createReadStream } from "node:fs";
import { pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { HistoryReader, type ParsedHistory, type ReadOptions } from "../../checkers/formats/history-reader.ts";
import { OperationTable } from "../../checkers/formats/operation-table.ts";
import { createDecoder, decodeText } from "../../files/decode-text.ts";
import { isGzip, readError } from "../../files/read-text-file.ts";
import { MEBIBYTE, requireSize } from "../../files/user-file.ts";
import { text, UsageError } from "../../terminal/usage-error.ts";

const PIECE_BYTES = 65_536;

/** The maximum size of a history's text. Memory would not suffice for more, and a damaged archive may never end. */
const MAX_HISTORY_MEBIBYTES = 4_096;

/**
 * Reads a history from a file in pieces, so that its text need not fit in memory. The file may be compressed by gzip.
 *
 * @param file the path, or "-" for standard input
 * @param onProgress called after each piece with the number of operations read so far
 * @throws HistoryFormatError if the text is not a history
 * @throws UsageError if the file cannot be read
 */
export async function readHistoryFile(
  file: string,
  { keyed = false, takesPairs = false, skip = [], nilUnknown = false, columns = {} }: ReadOptions,
  onProgress: (operations: number) => void,
): Promise<ParsedHistory> {
  const reader = new HistoryReader({ keyed, takesPairs, skip, nilUnknown, columns }, () => new OperationTable());
  const decoder = createDecoder();
  const refusal = text("history-not-utf-8", {}, { reason: text("file-not-utf-8") });
  let source: Readable | undefined;
  let size = 0;
  try {
    requireSize(file, MAX_HISTORY_MEBIBYTES);
    source = file === "-" ? process.stdin : createReadStream(file, { highWaterMark: PIECE_BYTES });
    for await (const bytes of await unpacked(source)) {
      size += bytes.length;
      if (size > MAX_HISTORY_MEBIBYTES * MEBIBYTE) {
        throw new UsageError(text("file-too-large", { most: MAX_HISTORY_MEBIBYTES }));
      }
      reader.push(decodeText(bytes, decoder, { stream: true, refusal }));
      onProgress(reader.size);
    }
  } catch (error) {
    const problem = readError(error);
    throw problem === undefined ? error : new UsageError(problem);
  } finally {
    source?.destroy();
  }
  reader.push(decodeText(new Uint8Array(), decoder, { refusal }));
  return reader.end();
}

/** Returns the decompressed content of a file in pieces. */
async function unpacked(source: Readable): Promise<AsyncIterable<Uint8Array>> {
  await once(source, "readable");
  const beginning = source.read() as Uint8Array | null;
  if (beginning === null) return source;
  source.unshift(beginning);
  // Whoever reads the last stream of a pipeline gets the errors of all.
  return isGzip(beginning) ? pipeline(source, createGunzip({ chunkSize: PIECE_BYTES }), () => undefined) : source;
}
