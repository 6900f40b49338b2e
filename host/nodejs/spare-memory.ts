import type { SpareMemory } from "../host.ts";

/** A database has two memtables at a time. */
const MAX_BUFFERS = 2;
/** Smaller buffers are not kept. */
const MIN_BYTES = 1 << 18;
/** Nor are larger ones: one large value must not cost its memory for ever. */
const MAX_BYTES = 1 << 27;
/** Sizes are multiples of this, so that buffers of about the same size can replace each other. */
const STEP_BYTES = 1 << 19;

/** Keeps a few large buffers for reuse. */
export class NodeSpareMemory implements SpareMemory {
  private readonly buffers: Uint8Array[] = [];

  take(bytes: number): Uint8Array {
    if (bytes < MIN_BYTES) return new Uint8Array(bytes);
    const size = Math.ceil(bytes / STEP_BYTES) * STEP_BYTES;
    const found = this.buffers.findIndex((buffer) => buffer.length === size);
    return found === -1 ? new Uint8Array(size) : (this.buffers.splice(found, 1)[0] as Uint8Array);
  }

  giveBack(buffer: Uint8Array): void {
    if (buffer.length < MIN_BYTES || buffer.length > MAX_BYTES) return;
    // The oldest gives way, since a buffer of a size that nobody wants would stay for ever.
    if (this.buffers.length === MAX_BUFFERS) this.buffers.shift();
    this.buffers.push(buffer);
  }
}

/** The spare memory of this thread. All hosts share it, so that a database can use what a closed one has left. */
export const SPARE_MEMORY = new NodeSpareMemory();
