import { partitionPoint } from "../../host/partition-point.ts";
import type { RandomStream } from "../../host/random.ts";

/** The number of fractional bits in a mantissa. The square of a mantissa is still exact in a double. */
const MANTISSA_BITS = 25;
const ONE = 1 << MANTISSA_BITS;
/** The number of fractional bits in a logarithm. */
const LOG_BITS = 24;
const LOG_ONE = 1 << LOG_BITS;
/**
 * Scales a mantissa of 1 to the weight of rank 1, which is 2^31. With this scale, a weight of a millionth of it still
 * has several digits.
 */
const WEIGHT_SCALE = 64;
/** Limits the memory of a table. */
const MAX_RANKS = 1_000_000;

/**
 * Draws ranks 0, 1, 2 and so on with a probability proportional to 1 / (rank + 1)^theta. This is the Zipfian
 * distribution of Gray et al., "Quickly Generating Billion-Record Synthetic Databases" (SIGMOD 1994), which YCSB uses
 * with theta 0.99.
 *
 * Gray and YCSB compute powers of floating-point numbers, which JavaScript engines round differently. Here, the weights
 * are integers, summed up in a table and found by binary search. Powers are computed from fixed-point logarithms, using
 * only multiplication and halving. A weight differs from the exact value by less than 3 parts in a million, plus less
 * than one unit, where rank 1 has a weight of 2^31.
 */
export class ZipfianTable {
  /** The number of ranks. */
  readonly size: number;
  /** For each rank: the sum of the weights up to and including this rank. */
  private readonly sums: Float64Array;

  /**
   * @param theta the skew in hundredths, from 0 (uniform) to 500
   * @throws RangeError if the size is not an integer from 1 to 1,000,000, or theta is out of range
   */
  constructor(size: number, theta = 99) {
    if (!Number.isSafeInteger(size) || size < 1 || size > MAX_RANKS) {
      throw new RangeError(`a Zipfian table has 1 to ${MAX_RANKS} ranks, not ${size}`);
    }
    if (!Number.isSafeInteger(theta) || theta < 0 || theta > 500) {
      throw new RangeError(`theta is a whole number of hundredths from 0 to 500, not ${theta}`);
    }
    this.size = size;
    this.sums = new Float64Array(size);
    const roots = halfRoots();
    let sum = 0;
    for (let rank = 0; rank < size; rank++) {
      sum += weight(rank + 1, theta, roots);
      this.sums[rank] = sum;
    }
  }

  /**
   * Draws a rank below `count`. The first ranks of a table have the same weights as in a smaller table.
   *
   * @throws RangeError if the table has fewer than `count` ranks
   */
  draw(random: RandomStream, count = this.size): number {
    const total = this.sums[count - 1];
    if (total === undefined) throw new RangeError(`a Zipfian table of ${this.size} ranks cannot draw from ${count}`);
    const point = random.below(total);
    return partitionPoint(this.sums, (sum) => sum <= point, 0, count - 1);
  }
}

/** Returns the weight of a rank, counted from 1: 2^31 / rank^theta, but at least 1. */
function weight(rank: number, theta: number, roots: readonly number[]): number {
  const exponent = Math.floor((binaryLogarithm(rank) * theta) / 100);
  let mantissa = ONE;
  for (const [index, root] of roots.entries()) {
    const bit = Math.floor((exponent % LOG_ONE) / (LOG_ONE >>> (index + 1))) % 2;
    if (bit === 1) mantissa = Math.floor((mantissa * root) / ONE);
  }
  let scaled = mantissa * WEIGHT_SCALE;
  for (let halvings = Math.floor(exponent / LOG_ONE); halvings > 0 && scaled > 0; halvings--) {
    scaled = Math.floor(scaled / 2);
  }
  return Math.max(1, scaled);
}

/**
 * Returns the binary logarithm in units of 2^-24. Squaring a number doubles its logarithm, which gives one bit at a
 * time.
 */
function binaryLogarithm(value: number): number {
  let exponent = 0;
  let power = 1;
  while (power * 2 <= value) {
    power *= 2;
    exponent++;
  }
  let mantissa = Math.floor((value * ONE) / power);
  let fraction = 0;
  for (let bit = 0; bit < LOG_BITS; bit++) {
    mantissa = Math.floor((mantissa * mantissa) / ONE);
    fraction *= 2;
    if (mantissa >= 2 * ONE) {
      fraction++;
      mantissa = Math.floor(mantissa / 2);
    }
  }
  return exponent * LOG_ONE + fraction;
}

/** Returns 2^(-1/2), 2^(-1/4), 2^(-1/8) and so on as mantissas. Each one is the square root of the previous one. */
function halfRoots(): number[] {
  const roots: number[] = [];
  let value = ONE / 2;
  for (let bit = 0; bit < LOG_BITS; bit++) {
    value = wholeSquareRoot(value * ONE);
    roots.push(value);
  }
  return roots;
}

/** Returns the integer square root, by Newton's method. */
function wholeSquareRoot(square: number): number {
  let root = 2 * ONE;
  for (;;) {
    const next = Math.floor((root + Math.floor(square / root)) / 2);
    if (next >= root) return root;
    root = next;
  }
}
