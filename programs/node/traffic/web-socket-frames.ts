import { firstBytes, MAX_BYTES } from "./message-text.ts";

/** By their opcodes in RFC 6455, section 5.2. */
const KINDS: Readonly<Record<number, string>> = { 0: "continued", 1: "", 2: "", 8: "close", 9: "ping", 10: "pong" };

/** Follows one direction of a WebSocket connection, whose writes need not end where its frames do. */
export class WebSocketFrames {
  /** The beginning of a frame of which too little has been written to describe it. */
  private held = Buffer.alloc(0);
  /** What is still to come of a frame that has been described. */
  private toSkip = 0;

  /** Takes the next write. Returns a function for each frame in it, which describes that frame. */
  take(written: Buffer): (() => string)[] {
    const skipped = Math.min(this.toSkip, written.length);
    this.toSkip -= skipped;
    let bytes = this.held.length === 0 ? written.subarray(skipped) : Buffer.concat([this.held, written]);
    const frames: (() => string)[] = [];
    for (let size = sizeOf(bytes); size !== undefined; size = sizeOf(bytes)) {
      const { head, payload } = size;
      const frame = bytes.subarray(0, head + Math.min(payload, MAX_BYTES));
      if (frame.length < head + Math.min(payload, MAX_BYTES)) break;
      frames.push(() => describe(frame, head, payload));
      this.toSkip = Math.max(0, head + payload - bytes.length);
      bytes = bytes.subarray(head + payload);
    }
    this.held = Buffer.from(bytes);
    return frames;
  }
}

/** Returns the lengths of the two parts of the first frame; undefined if its head is not complete. */
function sizeOf(bytes: Buffer): { readonly head: number; readonly payload: number } | undefined {
  const [, second = 0] = bytes;
  const short = second & 0x7f;
  const head = 2 + (short === 126 ? 2 : short === 127 ? 8 : 0) + (second & 0x80 ? 4 : 0);
  if (bytes.length < head) return undefined;
  return { head, payload: short === 126 ? bytes.readUInt16BE(2) : short === 127 ? bytes.readUIntBE(4, 6) : short };
}

function describe(frame: Buffer, head: number, length: number): string {
  const [first = 0, second = 0] = frame;
  const opcode = first & 0x0f;
  const mask = second & 0x80 ? frame.subarray(head - 4, head) : [];
  const payload = Buffer.from(frame.subarray(head).map((byte, at) => byte ^ (mask[at % 4] ?? 0)));
  const content = (): string => {
    if (first & 0x40) return `${length} compressed bytes`;
    if (opcode === 8 && length >= 2) return `${payload.readUInt16BE(0)} ${payload.toString("utf8", 2)}`;
    return opcode === 1 ? payload.toString() : firstBytes(payload, length);
  };
  return ["WebSocket", KINDS[opcode] ?? `opcode ${opcode}`, content().trimEnd()].filter(Boolean).join(" ");
}
