import { ByteReader, MalformedBytesError } from "../../engine/index.ts";
import { commonName, fieldsOf, type MessageName, type SentMessage } from "../../host/message-name.ts";
import { encodedName, frameName, nameRaftMessage } from "../raft/message-names.ts";

/** These requests have no field that states their kind. Each is recognised by having a field of this name. */
const READS = ["join", "report", "successor", "copy", "changes", "middle", "scan"];

/** Names the messages of Raft groups that share a connection, and the requests to a group. "g2" is group 2. */
export function nameShardedMessage(message: SentMessage): MessageName | undefined {
  if (message.request !== undefined) return undefined;
  return requestName(fieldsOf(message.value)) ?? frameName(message.bytes, groupName) ?? nameRaftMessage(message);
}

function requestName(fields: Readonly<Record<string, unknown>>): MessageName | undefined {
  const { group, read, operation, do: command } = fields;
  if (typeof group !== "number") return undefined;
  const asked = commonName({ value: read ?? operation, request: undefined });
  const kind = typeof command === "string" && command !== "change" ? command : READS.find((name) => name in fields);
  const name = [kind, asked?.name, `g${group}`].filter((part) => part !== undefined).join(" ");
  const about = { type: kind ?? asked?.about?.type ?? name, key: asked?.about?.key, group };
  // The balancers poll every node.
  return { name, routine: kind === "report", about };
}

function groupName(bytes: Uint8Array): MessageName | undefined {
  const reader = new ByteReader(bytes);
  try {
    const group = reader.varint();
    const named = encodedName(bytes.subarray(reader.position));
    if (named === undefined || named.routine === true) return named;
    return { ...named, name: `${named.name} g${group}`, about: { type: named.name, ...named.about, group } };
  } catch (error) {
    if (error instanceof MalformedBytesError) return undefined;
    throw error;
  }
}
