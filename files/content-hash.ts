import { createHash } from "node:crypto";

/** Identifies the content of a user's file in reports. */
export function contentHash(content: Uint8Array): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 12);
}
