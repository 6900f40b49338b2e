import { ByteReader, ByteWriter, MalformedBytesError } from "../../engine/index.ts";
import type { Position } from "./position.ts";

/** What a replicated store keeps next to its data and changes together with it. */
export interface StoreState {
  /** The position of the last applied entry. */
  readonly applied: Position;
  /** The digest of the content, as two words. */
  readonly digestLow: number;
  readonly digestHigh: number;
  /** The owner's data, which has no meaning to the store. */
  readonly marker: Uint8Array | undefined;
}

const FORMAT_VERSION = 1;

/** The key of the state. Its prefix places it after all registers (see topologies/operations/stored-values.ts). */
export const STATE_KEY: Uint8Array = (() => Uint8Array.of(0xff, "r".charCodeAt(0)))();

export function isStateKey(key: Uint8Array): boolean {
  return key.length === 2 && key[0] === STATE_KEY[0] && key[1] === STATE_KEY[1];
}

export function encodeState({ applied, digestLow, digestHigh, marker }: StoreState): Uint8Array {
  const writer = new ByteWriter();
  writer.varint(FORMAT_VERSION);
  writer.varint(applied.epoch);
  writer.varint(applied.lsn);
  writer.fixed32(digestLow);
  writer.fixed32(digestHigh);
  if (marker !== undefined) writer.bytes(marker);
  return writer.finish();
}

/** @throws MalformedBytesError */
export function decodeState(stored: Uint8Array): StoreState {
  const reader = new ByteReader(stored);
  const version = reader.varint();
  if (version !== FORMAT_VERSION) throw new MalformedBytesError(`its format is version ${version}`);
  const applied = { epoch: reader.varint(), lsn: reader.varint() };
  const digestLow = reader.fixed32();
  const digestHigh = reader.fixed32();
  return { applied, digestLow, digestHigh, marker: reader.done ? undefined : reader.bytes() };
}
