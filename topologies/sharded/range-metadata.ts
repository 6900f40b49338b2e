import { isNatural } from "../serving/protocol.ts";

/**
 * The state that moves with a range in addition to its data. Each table reads its own part. Messages and log entries
 * call it `luggage`: another name would change their size, and so every fingerprint.
 */
export interface RangeMetadata {
  readonly clients: unknown;
  readonly decisions: unknown;
  readonly locks: unknown;
}

type Check = (value: unknown) => boolean;

const isString: Check = (value) => typeof value === "string";
const isBoolean: Check = (value) => typeof value === "boolean";
const isTexts = listOf(isString);
const isStringOrNull: Check = (value) => value === null || typeof value === "string";

const isOutcome: Check = (value) => {
  const { ok, position, code, message } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return ok === true ? isNatural(position) : ok === false && isString(code) && isString(message);
};
const isSession = rowOf(isNatural, isNatural, listOf(rowOf(isNatural, isString, isOutcome)));
const isClients = rowOf(isNatural, listOf(isSession));
const isDecision = rowOf(
  isNatural,
  isNatural,
  isString,
  listOf(rowOf(isString, isStringOrNull)),
  isString,
  isString,
  isTexts,
);
const isLock = rowOf(isString, isString, isNatural, isNatural, isString, isBoolean);

/**
 * Validates the metadata completely, before it enters a log. A committed entry cannot be refused any more, so malformed
 * metadata would make every replica fail, and fail again after each restart.
 *
 * @returns undefined if the fields are not the metadata of a range
 */
export function rangeMetadataOf(fields: unknown): RangeMetadata | undefined {
  if (typeof fields !== "object" || fields === null) return undefined;
  const { clients, decisions, locks } = fields as RangeMetadata;
  const isValid = isClients(clients) && listOf(isDecision)(decisions) && listOf(isLock)(locks);
  return isValid ? { clients, decisions, locks } : undefined;
}

function listOf(check: Check): Check {
  return (value) => Array.isArray(value) && value.every((each) => check(each));
}

/** Checks a list of fixed length. */
function rowOf(...checks: readonly Check[]): Check {
  return (value) =>
    Array.isArray(value) && value.length === checks.length && checks.every((check, at) => check(value[at]));
}
