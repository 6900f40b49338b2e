import { compareBytes, type EngineOptions } from "../../../engine/index.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function bytes(text: string): Uint8Array {
  return encoder.encode(text);
}

export function text(value: Uint8Array | undefined): string | undefined {
  return value === undefined ? undefined : decoder.decode(value);
}

/**
 * Limits so small that a few writes cause a flush, and a few flushes cause compactions through several levels. Only
 * writes that ask for it are synced.
 */
export const TINY: Partial<EngineOptions> = {
  writeBufferBytes: 1_024,
  tableBytes: 1_024,
  blockBytes: 128,
  blockRestartInterval: 3,
  level0CompactionTrigger: 4,
  level0SlowdownTrigger: 8,
  level0StopTrigger: 12,
  level1Bytes: 2_048,
  levelSizeMultiplier: 3,
  blockCacheBytes: 2_048,
  maxOpenTables: 3,
  manifestBytes: 2_048,
  transferBytes: 512,
  sync: false,
};

/** Compares two lists of bytes. Much faster on large lists than a structural comparison. */
export function sameBytes(a: readonly Uint8Array[], b: readonly Uint8Array[]): boolean {
  return a.length === b.length && a.every((value, i) => compareBytes(value, b[i] as Uint8Array) === 0);
}
