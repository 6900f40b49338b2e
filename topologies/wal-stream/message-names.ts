import { entryRange, typedName, type MessageName, type SentMessage } from "../../host/message-name.ts";
import { FrameError, isFrame } from "./frames.ts";
import { decodeMessage, isHeartbeat, type StreamMessage } from "./stream-protocol.ts";

/** Names the frames between a primary and its replicas. */
export function nameStreamMessage({ bytes }: SentMessage): MessageName | undefined {
  // Most other messages would cost an error each.
  if (!isFrame(bytes)) return undefined;
  try {
    return streamName(decodeMessage(bytes).message);
  } catch (error) {
    if (error instanceof FrameError) return undefined;
    throw error;
  }
}

function streamName(message: StreamMessage): MessageName {
  switch (message.kind) {
    case "entries": {
      const { previous, entries } = message;
      if (entries.length === 0) return { name: "heartbeat", routine: true };
      return typedName("WAL", entryRange(previous.lsn + 1, entries.length), entries.length);
    }
    case "ack":
      if (isHeartbeat(message) || message.ping) return { name: "heartbeat", routine: true };
      return typedName("ack", message.flushed);
    case "hello":
      return typedName("hello", `LSN ${message.last}`);
    case "welcome":
      return typedName("welcome", `epoch ${message.epoch}`);
    case "diverged":
      return typedName("diverged", `LSN ${message.ancestor}`);
    case "refused":
      return { name: "hello", outcome: "refused", detail: message.code };
    case "fetch":
      return { name: "fetch" };
    case "fetched":
      return { name: "fetch", outcome: "ok" };
    case "snapshot":
      return typedName("snapshot", message.applied.lsn);
    case "chunk":
      return typedName("snapshot", "chunk");
    case "snapshot-end":
      return typedName("snapshot", "end");
  }
}
