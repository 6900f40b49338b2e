// This file is JavaScript because the page's build script imports it. report-ui/shell/embedded.ts has the decoder.
import { deflateRawSync } from "node:zlib";

/** Digits begin after "&" and leave out "<", the only characters that are special in the text of an HTML element. */
const FIRST_DIGIT = 0x27;
const LESS_THAN = 0x3c;

/**
 * Deflates a text and writes it in base 85, which makes a page 6 % smaller than base 64 would. As in Ascii85, four
 * bytes become five digits, and a shorter last group has one digit more than it has bytes.
 *
 * @param {string} text
 */
export function packForPage(text) {
  const bytes = deflateRawSync(text, { level: 9 });
  const padded = Buffer.concat([bytes], Math.ceil(bytes.length / 4) * 4);
  const digits = Buffer.alloc((padded.length / 4) * 5);
  for (let group = 0; group * 4 < padded.length; group++) {
    let value = padded.readUInt32BE(group * 4);
    for (let place = 4; place >= 0; place--, value = Math.floor(value / 85)) {
      const code = FIRST_DIGIT + (value % 85);
      digits[group * 5 + place] = code < LESS_THAN ? code : code + 1;
    }
  }
  return digits.toString("latin1", 0, digits.length - (padded.length - bytes.length));
}
