import { propertiesOf } from "./finding-table.ts";
import type { Finding, FindingKind } from "../scenario.ts";

/** What makes findings of different runs the same finding. Hosts, times and values change while a plan shrinks. */
export interface FindingIdentity {
  readonly kind: FindingKind;
  readonly claim?: string | undefined;
  /** The name of the broken invariant, the id of the assertion, or the error of a crash without its values. */
  readonly detail?: string | undefined;
  /** Present if the old build of a server has the finding without an upgrade. */
  readonly build?: "old" | undefined;
  /** Where a user's code threw the error of a crash. Cases do not save it, because any edit may move the line. */
  readonly place?: string | undefined;
}

export const MAX_DETAIL_LENGTH = 200;

export function identityOf({ kind, claim, build, message }: Finding): FindingIdentity {
  const { distinguishedBy } = propertiesOf(kind);
  const common = { kind, claim, ...(build && { build }) };
  if (distinguishedBy === undefined) return common;
  const value = String(message.params[distinguishedBy] ?? "");
  const detail = distinguishedBy === "error" ? withoutValues(value) : value;
  return { ...common, detail: detail.slice(0, MAX_DETAIL_LENGTH) };
}

/**
 * Masks the words with a digit, such as positions, keys and the names of files. Only the text can tell saved crashes
 * apart: most errors have the same name and no code, and their lines move. No verdict depends on it.
 */
function withoutValues(error: string): string {
  return error.replaceAll(/[\w.|/-]+/g, (word) => (/\d/.test(word) ? "#" : word));
}

/**
 * Whether a finding is the wanted one, at any place. An older case lacks the detail, and then any detail matches. If no
 * build is wanted, any matches, so that shrinking can arrive at a run of the old build alone.
 */
export function isSameFinding(found: FindingIdentity, wanted: FindingIdentity): boolean {
  const { kind, claim, detail = found.detail, build = found.build } = wanted;
  return found.kind === kind && found.claim === claim && found.detail === detail && found.build === build;
}
