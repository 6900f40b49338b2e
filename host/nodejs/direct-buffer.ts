/** The strictest memory alignment that a disk may require, in bytes. */
const PAGE = 4096;

/** Allocators align memory to at least this, in bytes, so only multiples of it have to be tried. */
const STEP = 8;

const TRIALS = PAGE / STEP;

/**
 * Memory for transfers that bypass the page cache. The kernel rejects buffers that are not aligned, and JavaScript cannot see addresses.
 * So the right offset is found by trying, once per allocation.
 */
export class DirectBuffer {
  /** Bytes. */
  readonly capacity: number;
  private readonly memory: Uint8Array;
  private trial = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
    this.memory = new Uint8Array(capacity + PAGE);
  }

  /** Returns the first `length` bytes at the offset that is being tried. */
  view(length: number): Uint8Array {
    // First guess: the allocator maps large blocks in whole pages and puts a header of 16 bytes in front.
    const start = (PAGE - 16 + this.trial * STEP) % PAGE;
    return this.memory.subarray(start, start + length);
  }

  /** Moves to the next offset. Returns false when all were tried; the first is next then. */
  next(): boolean {
    this.trial = (this.trial + 1) % TRIALS;
    return this.trial !== 0;
  }
}
