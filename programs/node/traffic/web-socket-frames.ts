import { decodedValue, commonName, type MessageName, type SentMessage } from "../../../host/message-name.ts";
import { OPCODES, readFrameHead, readPayload, readWholeFrame, type FrameHead } from "../../../host/web-socket-frame.ts";
import { firstBytes, MAX_BYTES } from "./message-text.ts";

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
    for (let next = readFrameHead(bytes); next !== undefined; next = readFrameHead(bytes)) {
      const { head, payload } = next;
      const frame = bytes.subarray(0, head + Math.min(payload, MAX_BYTES));
      if (frame.length < head + Math.min(payload, MAX_BYTES)) break;
      frames.push(describe.bind(undefined, frame, next));
      this.toSkip = Math.max(0, head + payload - bytes.length);
      bytes = bytes.subarray(head + payload);
    }
    this.held = Buffer.from(bytes);
    return frames;
  }
}

/** Names a write that is one frame. Faults aim at such names, so they have the kind of a message but not its data. */
export function nameWebSocketMessage({ bytes, value }: SentMessage): MessageName | undefined {
  const frame = value === undefined ? readWholeFrame(bytes) : undefined;
  if (frame === undefined) return undefined;
  const kind = kindOf(frame);
  const content = kind === "" && !frame.isCompressed ? decodedValue(readPayload(bytes, frame)) : undefined;
  const named = commonName({ value: content, request: undefined });
  if (named !== undefined) return { ...named, name: `WebSocket ${named.name}` };
  return { name: `WebSocket ${kind || `${frame.payload} B`}`, routine: frame.opcode >= OPCODES.ping };
}

/** Returns "" for a frame that begins a message with data. */
function kindOf({ opcode }: FrameHead): string {
  if (opcode === OPCODES.text || opcode === OPCODES.binary) return "";
  return Object.entries(OPCODES).find(([, known]) => known === opcode)?.[0] ?? `opcode ${opcode}`;
}

function describe(bytes: Buffer, frame: FrameHead): string {
  const { opcode, payload: length } = frame;
  const payload = Buffer.from(readPayload(bytes, frame));
  const content = (): string => {
    if (frame.isCompressed) return `${length} compressed bytes`;
    if (opcode === OPCODES.close && length >= 2) return `${payload.readUInt16BE(0)} ${payload.toString("utf8", 2)}`;
    return opcode === OPCODES.text ? payload.toString() : firstBytes(payload, length);
  };
  return ["WebSocket", kindOf(frame), content().trimEnd()].filter(Boolean).join(" ");
}
