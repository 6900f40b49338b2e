import type { FindingNeed } from "../../faults/needs.ts";
import { isSameStack, namesPlace, reduceStack, type CrashStack } from "./crash-stack.ts";
import { propertiesOf } from "../finding-table.ts";
import type { BrokenRule, Finding, FindingKind, FindingName } from "../../scenario.ts";

/**
 * What makes findings of different runs the same finding. Hosts, times and values change while a plan shrinks. A single
 * run cannot tell what a finding needs, so only a hunt records and compares that; see hunt/known-findings.ts.
 */
export interface FindingIdentity extends Partial<CrashStack>, Partial<FindingNeed> {
  readonly kind: FindingKind;
  /** It is not compared, because one bug may lose a write in one run, and bring a deleted value back in the next. */
  readonly name?: FindingName | undefined;
  /** It is not compared, because `detail` has its name. Cases do not save it. */
  readonly rule?: BrokenRule | undefined;
  readonly claim?: string | undefined;
  /** The name of the broken invariant, the id of the assertion, or the error of a crash without its values. */
  readonly detail?: string | undefined;
  /** The detail that cases up to release 1.5.0 have for the same crash, if it differs. Cases do not save it. */
  readonly formerDetail?: string | undefined;
  /** Present if the old build of a server has the finding without an upgrade. */
  readonly build?: "old" | undefined;
  /** Where a user's code threw the error of a crash. Cases do not save it, because any edit may move the line. */
  readonly place?: string | undefined;
  /** Present if the identity comes from a saved case, so that the code may have been edited since. */
  readonly isSaved?: true;
}

export const MAX_DETAIL_LENGTH = 200;

export function identityOf({
  kind,
  name,
  rule,
  claim,
  build,
  message,
  frames = [],
  formerError,
}: Finding): FindingIdentity {
  const { distinguishedBy } = propertiesOf(kind);
  const common = { kind, ...(name && { name }), ...(rule && { rule }), claim, ...(build && { build }) };
  if (distinguishedBy === undefined) return common;
  const value = String(message.params[distinguishedBy] ?? "");
  const detail = distinguishedBy === "error" ? withoutValues(value) : value;
  const former = formerError !== undefined && { formerDetail: withoutValues(formerError).slice(0, MAX_DETAIL_LENGTH) };
  return { ...common, detail: detail.slice(0, MAX_DETAIL_LENGTH), ...former, ...reduceStack(frames) };
}

/**
 * Masks the words with a digit, such as positions, keys and the names of files. Only the text can tell crashes without
 * a stack apart, because most errors have the same name and no code. No verdict depends on it.
 */
function withoutValues(error: string): string {
  return error.replaceAll(/[\w.|/-]+/g, (word) => (/\d/.test(word) ? "#" : word));
}

/**
 * Whether a finding is the wanted one, at any `place`. If no build is wanted, any matches, so that shrinking can arrive at
 * a run of the old build alone.
 */
export function isSameFinding(found: FindingIdentity, wanted: FindingIdentity): boolean {
  const { kind, claim, build = found.build } = wanted;
  return found.kind === kind && found.claim === claim && found.build === build && hasSameCause(found, wanted);
}

/** Returns a text that is equal for equal identities. The sentence of a rule may differ in every run. */
export function keyOfIdentity({ rule: _, formerDetail: _former, ...identity }: FindingIdentity): string {
  return JSON.stringify(identity);
}

/** Whether people would read the same of two findings, although different checks may have found them. */
export function hasSameTitle(found: FindingIdentity, wanted: FindingIdentity): boolean {
  const hasSameName = (found.name ?? found.kind) === (wanted.name ?? wanted.kind);
  return hasSameName && isSameFinding({ ...found, kind: wanted.kind }, wanted);
}

function hasSameCause(found: FindingIdentity, wanted: FindingIdentity): boolean {
  // The oldest cases lack the detail, and then any detail matches.
  const { stack, line, detail = found.detail, isSaved = false } = wanted;
  const hasSameDetail =
    found.detail === detail || (isSaved && found.formerDetail !== undefined && found.formerDetail === detail);
  const { stack: foundStack } = found;
  if (stack === undefined || foundStack === undefined) return hasSameDetail;
  if (!isSameStack(foundStack, stack)) return false;
  if (namesPlace({ stack, line })) return true;
  if (line === undefined) return hasSameDetail;
  // Only their lines tell the anonymous functions of a file apart. Once an edit has moved those, the error has to.
  return found.line === line || (isSaved && hasSameDetail);
}
