import { deflateSync, inflateSync, strFromU8, strToU8 } from "fflate/browser";
import type { Plan } from "../../runs/plans/plan.ts";
import { parsePlan, PlanShapeError } from "../../runs/plans/plan-schema.ts";
import { shortened } from "../../messages/format.ts";
import { MomentCodeError } from "./moment-code.ts";

/** The max size in bytes of an unpacked plan's JSON. Without a limit, a short compressed text could exhaust memory. */
const LARGEST = 16 * 1024 * 1024;

/** Packs a plan into a text for an address: raw deflate in base64url (RFC 4648), which needs no escapes there. */
export function packPlan(plan: Plan): string {
  const packed = deflateSync(strToU8(JSON.stringify(plan)), { level: 9 });
  return btoa(strFromU8(packed, true)).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** Reverses {@link packPlan}. The text is untrusted, and the plan is checked. @throws MomentCodeError */
export function unpackPlan(code: string): Plan {
  try {
    const packed = strToU8(atob(code.replaceAll("-", "+").replaceAll("_", "/")), true);
    return parsePlan(JSON.parse(strFromU8(inflateSync(packed, { out: new Uint8Array(LARGEST) }))));
  } catch (error) {
    throw new MomentCodeError("code-part", error instanceof PlanShapeError ? error.message : shortened(code));
  }
}
