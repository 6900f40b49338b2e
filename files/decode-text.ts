import { text, UsageError } from "../terminal/usage-error.ts";

/** Decodes a user's file, which is UTF-8 with or without a byte order mark. @throws UsageError */
export function decodeText(
  bytes: Uint8Array,
  decoder = createDecoder(),
  { stream = false, refusal = text("file-not-utf-8") } = {},
): string {
  try {
    // UTF-16 without a mark can be valid UTF-8, but it has zero bytes, which no text has.
    if (!bytes.includes(0)) return decoder.decode(bytes, { stream });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
  }
  throw new UsageError(refusal);
}

export function createDecoder(): InstanceType<typeof TextDecoder> {
  return new TextDecoder("utf-8", { fatal: true });
}
