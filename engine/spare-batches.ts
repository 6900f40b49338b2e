import { WriteBatch } from "./write-batch.ts";

/** How many batches are kept for reuse. */
const MAX_SPARE_BATCHES = 16;
/** Larger batches are not kept. */
const MAX_SPARE_BATCH_BYTES = 1 << 18;

/** Keeps used batches, so that most writes need no new one. */
export class SpareBatches {
  private readonly batches: WriteBatch[] = [];

  /** Returns an empty batch. */
  take(): WriteBatch {
    return this.batches.pop() ?? new WriteBatch();
  }

  /** Takes a batch back that nobody uses any more. */
  giveBack(batch: WriteBatch): void {
    if (batch.byteLength > MAX_SPARE_BATCH_BYTES || this.batches.length >= MAX_SPARE_BATCHES) return;
    this.batches.push(batch.clear());
  }
}
