import type { MessageName, SentMessage } from "../../../host/message-name.ts";
import { CLIENT_PORT } from "../../../topologies/serving/protocol.ts";
import { httpHead } from "../../node/traffic/message-text.ts";

/** Go's net/rpc puts "Service.Method" near the start of each request and reply, before a byte that is no letter. */
const RPC_METHOD = /[A-Z]\w{2,}\.[A-Z][a-z]\w+(?=\p{Cc})/u;
/** The first two words of a line of text. More would give each message a kind of its own, at which no fault can aim. */
const COMMAND = /^[+-]?[A-Z][A-Za-z_]+( [!-~]+)?(?=( [ -~]*)?\r?\n)/;
const SEARCHED_BYTES = 512;

/** Names what servers send to each other. */
export function nameServerMessage({ port, bytes, value, isDatagram = false }: SentMessage): MessageName | undefined {
  if (port === CLIENT_PORT) return undefined;
  if (bytes.length === 0 && !isDatagram) return { name: "FIN" };
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const start = buffer.toString("latin1", 0, SEARCHED_BYTES);
  // JSON gets the default name, from its fields.
  if (value !== undefined && start.startsWith("{")) return undefined;
  const name = httpHead(buffer)?.line ?? (COMMAND.exec(start) ?? RPC_METHOD.exec(start))?.[0];
  const type = isDatagram ? "UDP" : "TCP";
  return name === undefined ? { name: `${type} :${port} ${bytes.length} B`, about: { type } } : { name };
}
