// This file is JavaScript because the page's build script imports it. report-ui/shell/embedded.ts has the decoder.
import { deflateRawSync } from "node:zlib";

/**
 * Deflates a text and writes it in Base64, which needs no escapes in an HTML element.
 *
 * @param {string} text
 */
export function packForPage(text) {
  return deflateRawSync(text, { level: 9 }).toString("base64");
}
