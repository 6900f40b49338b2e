/** Reads one record of Antithesis's SDKs: https://antithesis.com/docs/reference/sdk/fallback/assert */

import { createHash } from "node:crypto";
import * as v from "valibot";
import { printable } from "../../../messages/printable.ts";
import { MAX_DETAIL_LENGTH } from "../../../runs/judge/naming/finding-identity.ts";
import type { Assertion } from "../../../topologies/definition/assertion.ts";
import { ProgramStopped } from "../../program.ts";
import { excerpt } from "../maelstrom/protocol.ts";

export const OUTPUT_VARIABLE = "ANTITHESIS_SDK_LOCAL_OUTPUT";

const MAX_DETAILS_LENGTH = 500;
const MAX_PATH_LENGTH = 1000;
const HASH_LENGTH = 8;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const ASSERTION_SCHEMA = v.object({
  id: v.string(),
  message: v.string(),
  assert_type: v.picklist(["always", "sometimes", "reachability"]),
  must_hit: v.boolean(),
  hit: v.boolean(),
  condition: v.boolean(),
  location: v.nullish(
    v.object({
      file: v.nullish(v.string(), ""),
      function: v.nullish(v.string(), ""),
      begin_line: v.nullish(v.pipe(v.number(), v.finite()), 0),
    }),
    {},
  ),
  details: v.optional(v.unknown()),
});

type WrittenAssertion = v.InferOutput<typeof ASSERTION_SCHEMA>;

/** All texts are safe to print. */
export interface AssertionRecord {
  readonly assertion: Assertion;
  /** An entry of the catalog only declares its assertion. `unmet` is a Sometimes whose condition was false. */
  readonly outcome: "declared" | "held" | "unmet" | "broken";
  /** The JSON that the program has added; "" if there is none. */
  readonly details: string;
}

/**
 * Returns undefined for the other records of an SDK: its version, guidance for the search, and events.
 *
 * @throws ProgramStopped if the record is malformed, because it might have reported a broken assertion
 */
export function parseRecord(text: string): AssertionRecord | undefined {
  const refuse = (mistake: string): ProgramStopped =>
    new ProgramStopped(`wrote a line to ${OUTPUT_VARIABLE} ${mistake}: “${quote(text)}”`);
  const record = parseObject(text);
  if (record === undefined) throw refuse("that is no JSON object; write each object whole, on one line");
  if (!("antithesis_assert" in record)) return undefined;
  const { success, output, issues } = v.safeParse(ASSERTION_SCHEMA, record.antithesis_assert);
  if (!success) throw refuse(`whose assertion lacks a valid '${v.getDotPath(issues[0]) ?? "antithesis_assert"}'`);
  const { id, message, location } = output;
  const details = JSON.stringify(output.details ?? {});
  return {
    assertion: {
      id: shortenId(id),
      message: quote(message),
      type: typeOf(output),
      file: quote(location.file, MAX_PATH_LENGTH),
      line: location.begin_line,
      function: quote(location.function),
    },
    outcome: outcomeOf(output),
    details: details === "{}" ? "" : quote(details, MAX_DETAILS_LENGTH),
  };
}

/** Integers beyond 53 bits become strings, because details with a rounded number would not be the program's. */
function parseObject(text: string): object | undefined {
  const isTooLarge = (token: string): boolean => /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token));
  try {
    const exact = text.replaceAll(STRING_OR_NUMBER, (token) => (isTooLarge(token) ? `"${token}"` : token));
    const value: unknown = JSON.parse(exact);
    return typeof value === "object" && value !== null && !Array.isArray(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** `display_type` is not read, because a program may choose any text for it. */
function typeOf({ assert_type: type, must_hit: mustHit }: WrittenAssertion): Assertion["type"] {
  if (type === "sometimes") return "Sometimes";
  if (type === "always") return mustHit ? "Always" : "AlwaysOrUnreachable";
  return mustHit ? "Reachable" : "Unreachable";
}

function outcomeOf(written: WrittenAssertion): AssertionRecord["outcome"] {
  const { assert_type: type, must_hit: mustHit, hit, condition } = written;
  if (!hit) return "declared";
  if (type === "reachability") return mustHit ? "held" : "broken";
  if (condition) return "held";
  return type === "always" ? "broken" : "unmet";
}

/** An id must fit into the identity of a finding. If it has to be changed, its hash keeps it apart from others. */
function shortenId(id: string): string {
  if (id.length <= MAX_DETAIL_LENGTH && printable(id) === id) return id;
  const hash = createHash("sha256").update(id).digest("hex").slice(0, HASH_LENGTH);
  return `${printable(id).slice(0, MAX_DETAIL_LENGTH - HASH_LENGTH - 1)}#${hash}`;
}

function quote(text: string, length?: number): string {
  return printable(excerpt(text, length));
}
