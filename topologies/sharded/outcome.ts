import type { DataValue } from "../operations/operation.ts";
import type { ChangeId, StoredTexts } from "./command.ts";
import type { StoredRow } from "./procedure-command.ts";
import type { RangeMetadata } from "./range-metadata.ts";

/** The result of a command. Plain data, because groups store it. */
export type ShardOutcome =
  | {
      readonly ok: true;
      readonly value: DataValue;
      /** The command's position in the order of all changes of its first key; see {@link positionIn}. */
      readonly position: number;
      /** The new values of keys that other groups own. */
      readonly values?: StoredTexts;
      /** The result that the client of a settled change received. */
      readonly told?: ShardOutcome;
      /** Part of the copy of a range. The last part also has the range's {@link RangeMetadata}. */
      readonly rows?: readonly StoredRow[];
      readonly luggage?: RangeMetadata;
    }
  | {
      readonly ok: false;
      readonly code: string;
      readonly message: string;
      /** The change whose lock prevented the command. */
      readonly holder?: ChangeId;
    };

/** The number of positions per epoch of a range. It must exceed every log index that a group reaches in a run. */
const ENTRIES = 2 ** 24;

/**
 * A change's position in the order of all changes of a key. The key may have had several owners, each with a log of its
 * own, so the range's epoch counts first, then the index of the log entry.
 */
export function positionIn(epoch: number, index: number): number {
  return epoch * ENTRIES + index;
}

export function refused(code: string, message: string, holder?: ChangeId): ShardOutcome {
  return holder === undefined ? { ok: false, code, message } : { ok: false, code, message, holder };
}
