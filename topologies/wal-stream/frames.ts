import { crc32c, maskCrc } from "../../engine/base/crc32c.ts";
import { ByteWriter, getFixed32, getFixed64, putFixed32, putFixed64 } from "../../engine/base/coding.ts";
import { partOf } from "../../host/slab.ts";

/**
 * A frame of the replication protocol, sent as one message of a connection:
 *
 * | bytes | content |
 * |---|---|
 * | 0-3 | "FLWS", to detect messages of other protocols |
 * | 4 | protocol version |
 * | 5 | kind, see stream-protocol.ts |
 * | 6-13 | id of the cluster, or 0 if the sender belongs to none yet |
 * | 14-17 | length of the payload |
 * | 18-21 | masked CRC-32C of all other bytes |
 * | 22- | payload |
 */
export interface Frame {
  readonly kind: number;
  readonly cluster: number;
  readonly payload: Uint8Array;
}

/** Increase whenever an older build would misread a frame. */
export const PROTOCOL_VERSION = 1;

const MAGIC = 0x53574c46;
const CHECKSUM = 18;
const HEADER = 22;

/**
 * Why a frame is refused. Only "out-of-place" happens between healthy nodes: the frame is valid, but its receiver has
 * lost its data since it asked, or follows another epoch or cluster.
 */
export type FrameFault = "out-of-place" | "foreign" | "newer-version" | "cut-short" | "corrupt";

/** The bytes are damaged, or are no frame that this node can use. Nothing in them was used. */
export class FrameError extends Error {
  override readonly name = "FrameError";
  readonly fault: FrameFault;

  constructor(fault: FrameFault, message: string) {
    super(message);
    this.fault = fault;
  }
}

/** The maximum size of the buffer that is kept for the next frame. */
const LARGEST_KEPT = 1 << 18;

/**
 * Writes frames into a buffer that it reuses, which is safe because connections copy what they send. Each host uses one
 * instance.
 */
export class FrameWriter extends ByteWriter {
  protected override buffer: Uint8Array = new Uint8Array(1_024);

  /** Starts a frame. */
  begin(kind: number, cluster: number): void {
    if (this.buffer.length > LARGEST_KEPT) this.buffer = new Uint8Array(1_024);
    const { buffer } = this;
    putFixed32(buffer, 0, MAGIC);
    buffer[4] = PROTOCOL_VERSION;
    buffer[5] = kind;
    putFixed64(buffer, 6, cluster);
    this.used = HEADER;
  }

  /** @returns the frame, which the next one overwrites */
  override finish(): Uint8Array {
    const frame = this.buffer.subarray(0, this.used);
    putFixed32(frame, 14, frame.length - HEADER);
    putFixed32(frame, CHECKSUM, checksumOf(frame));
    return frame;
  }
}

/** Whether the bytes begin like a frame. They may still be damaged. */
export function isFrame(bytes: Uint8Array): boolean {
  return bytes.length >= 5 && getFixed32(bytes, 0) === MAGIC;
}

/**
 * @returns a frame whose payload is a part of `bytes`
 * @throws FrameError
 */
export function decodeFrame(bytes: Uint8Array): Frame {
  if (!isFrame(bytes)) {
    throw new FrameError("foreign", `${bytes.length} bytes that are not a WAL streaming frame`);
  }
  const version = bytes[4] as number;
  // Check the version before the checksum, whose place may differ in another version.
  if (version !== PROTOCOL_VERSION) {
    throw new FrameError(
      version > PROTOCOL_VERSION ? "newer-version" : "corrupt",
      `a frame of version ${version}; this build speaks ${PROTOCOL_VERSION}`,
    );
  }
  if (bytes.length < HEADER || getFixed32(bytes, 14) !== bytes.length - HEADER) {
    throw new FrameError("cut-short", `a frame of ${bytes.length} bytes does not have the length in its header`);
  }
  if (getFixed32(bytes, CHECKSUM) !== checksumOf(bytes)) {
    throw new FrameError("corrupt", `the checksum of a frame of ${bytes.length} bytes is wrong`);
  }
  const cluster = getFixed64(bytes, 6);
  if (!Number.isSafeInteger(cluster)) throw new FrameError("corrupt", "a frame's cluster id is out of range");
  return { kind: bytes[5] as number, cluster, payload: partOf(bytes, HEADER) };
}

function checksumOf(bytes: Uint8Array): number {
  return maskCrc(crc32c(bytes, HEADER, bytes.length, crc32c(bytes, 0, CHECKSUM)));
}
