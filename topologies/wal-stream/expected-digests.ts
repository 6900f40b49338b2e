import type { LocalCopy } from "./local-copy.ts";

/** The maximum number of digests that are remembered. */
const MAX_DIGESTS = 64;

/** Remembers the primary's digests by LSN until the replica has applied the same entries and can compare its own. */
export class ExpectedDigests {
  private readonly digests = new Map<number, string>();

  /** @param digest the digest of the primary's content up to `lsn` */
  expect(lsn: number, digest: string, applied: number): void {
    const { digests } = this;
    if (lsn < applied) return;
    digests.set(lsn, digest);
    if (digests.size > MAX_DIGESTS) for (const oldest of digests.keys()) if (digests.delete(oldest)) return;
  }

  /**
   * Compares the replica's digest with the primary's at the same position, if that is known.
   *
   * @returns the primary's digest if it differs
   */
  mismatch({ store, digest }: LocalCopy): string | undefined {
    const { digests } = this;
    const { lsn: applied } = store.applied;
    const expected = digests.get(applied);
    for (const lsn of digests.keys()) if (lsn <= applied) digests.delete(lsn);
    return digest === undefined || expected === digest ? undefined : expected;
  }
}
