/** Decodes the body of an HTTP reply as `fetch` does (RFC 9110, section 8.4). */
import { brotliDecompressSync, constants, gunzipSync, inflateRawSync, inflateSync } from "node:zlib";
import { previewValue } from "../../../topologies/operations/preview-value.ts";
import { NoReplyError } from "./byte-stream.ts";

const MAX_CODINGS = 5;
const MAX_MEBIBYTES = 256;
const LIMITED = { maxOutputLength: MAX_MEBIBYTES << 20 };

/** With these options, a stream may lack its end. Browsers, curl and `fetch` accept that, so servers get away with it. */
const ZLIB = { ...LIMITED, finishFlush: constants.Z_SYNC_FLUSH };
const BROTLI = { ...LIMITED, finishFlush: constants.BROTLI_OPERATION_FLUSH };

/** The lower half of the first byte of a zlib header. Many servers send "deflate" without that header. */
const ZLIB_METHOD = 8;

type Decoder = (body: Buffer) => Buffer;

/**
 * The synchronous functions use no real thread, so a run stays deterministic. Zstandard is missing because Node 20 lacks
 * it, and a run must be the same in every version.
 */
const DECODERS = new Map<string, Decoder>([
  ["gzip", (body) => gunzipSync(body, ZLIB)],
  ["x-gzip", (body) => gunzipSync(body, ZLIB)],
  ["deflate", (body) => (((body[0] ?? 0) & 0x0f) === ZLIB_METHOD ? inflateSync : inflateRawSync)(body, ZLIB)],
  ["br", (body) => brotliDecompressSync(body, BROTLI)],
]);

/**
 * Returns the decoded body. If one of the codings is unknown, it returns the body as it was sent.
 *
 * @param header the value of Content-Encoding, which lists the codings in the order in which they were applied
 * @throws NoReplyError if the body cannot be decoded
 */
export function decodeBody(body: Buffer, header = ""): Buffer {
  const codings = header.toLowerCase().split(",");
  const subject = `the body of the reply, with Content-Encoding ${previewValue(header)},`;
  if (codings.length > MAX_CODINGS) throw new NoReplyError(`${subject} has more than ${MAX_CODINGS} codings`);
  const decoders = codings.flatMap((coding) => DECODERS.get(coding.trim()) ?? []);
  if (decoders.length < codings.length) return body;
  try {
    return decoders.reduceRight((bytes, decode) => decode(bytes), body);
  } catch (cause) {
    // The message of zlib is left out, because it differs between versions of Node and becomes part of the run.
    const isTooLarge = (cause as NodeJS.ErrnoException).code === "ERR_BUFFER_TOO_LARGE";
    const problem = isTooLarge ? `exceeds Faultline's limit of ${MAX_MEBIBYTES} MiB` : "is damaged";
    throw new NoReplyError(`${subject} ${problem}`, { cause });
  }
}
