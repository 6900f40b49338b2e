import { deflateSync, inflateSync, strFromU8, strToU8 } from "fflate/browser";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan, PlanShapeError } from "../../runs/plans/plan-schema.ts";
import { shortened } from "../../messages/format.ts";
import { MomentCodeError } from "./moment-code.ts";

/** The max size in bytes of an unpacked plan's JSON. Without a limit, a short compressed text could exhaust memory. */
const LARGEST = 16 * 1024 * 1024;

/** The alphabet of base64url (RFC 4648), which needs no escapes in an address. */
const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
const DIGITS = new Map(Array.from(ALPHABET, (letter, value) => [letter, value]));

/** Packs a plan into a text for an address: raw deflate in base64url. */
export function packPlan(plan: Plan): string {
  const packed = deflateSync(strToU8(JSON.stringify(plan)), { level: 9 });
  const letters: string[] = [];
  let [bits, count] = [0, 0];
  for (const byte of packed) {
    bits = (bits << 8) | byte;
    for (count += 8; count >= 6; count -= 6) letters.push(ALPHABET.charAt((bits >> (count - 6)) & 63));
    bits &= 63;
  }
  if (count > 0) letters.push(ALPHABET.charAt((bits << (6 - count)) & 63));
  return letters.join("");
}

/** Reverses {@link packPlan}. The text is untrusted, and the plan is checked. @throws MomentCodeError */
export function unpackPlan(code: string): Plan {
  try {
    return parsePlan(JSON.parse(strFromU8(inflateSync(bytesOf(code), { out: new Uint8Array(LARGEST) }))));
  } catch (error) {
    throw new MomentCodeError("code-part", error instanceof PlanShapeError ? error.message : shortened(code));
  }
}

function bytesOf(code: string): Uint8Array {
  const bytes = new Uint8Array(Math.floor((code.length * 6) / 8));
  let [bits, count, at] = [0, 0, 0];
  for (const letter of code) {
    const digit = DIGITS.get(letter);
    if (digit === undefined) throw new MomentCodeError("code-part", shortened(code));
    bits = ((bits << 6) | digit) & 0xffff;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    bytes[at++] = (bits >> count) & 255;
  }
  return bytes;
}
