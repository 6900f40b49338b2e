/**
 * The operations on a stream of NATS JetStream. The stream keeps the last message of each subject, as a bucket of NATS's
 * key-value store does. It changes only one subject at a time, so no operation has several keys.
 */
import type { ServerClient } from "../adapter/adapter.ts";
import { createOptimisticMethods, type Update } from "./optimistic.ts";
import type { OneKeyOperation, Outcome, ReadyProtocol } from "./protocol.ts";

interface Reply {
  readonly error?: { readonly err_code?: number; readonly description: string };
  readonly message?: { readonly seq: number; readonly hdrs?: string; readonly data?: string };
}

const NO_MESSAGE = 10037;
const WRONG_LAST_SEQUENCE = [10071, 10164];
/** JetStream has more than one replica only in a cluster, and at most five. */
const MAX_REPLICAS = 5;
const DELETION = "KV-Operation: DEL";
/** No JetStream has got the request, because none listens to its subject, as during an election. */
const NO_RESPONDERS: Reply = { error: { description: "no responders" } };

const decode = (base64 = ""): string => Buffer.from(base64, "base64").toString();

/** Returns undefined if the server ends the connection with an error. */
async function request(
  client: ServerClient,
  subject: string,
  body: string,
  header?: string,
): Promise<Reply | undefined> {
  const server = await client.connect();
  const inbox = `_INBOX.${client.callId}`;
  const head = header === undefined ? "" : `NATS/1.0\r\n${header}\r\n\r\n`;
  const length = Buffer.byteLength(head + body);
  const publish = head === "" ? `PUB ${subject} ${inbox}` : `HPUB ${subject} ${inbox} ${head.length}`;
  if (!server.isReused) {
    // The server begins with a line about itself, which a story would otherwise quote as its reply.
    await server.readLine();
    await server.write(`CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n`);
  }
  await server.write(`SUB ${inbox} ${client.callId}\r\nUNSUB ${client.callId} 1\r\n`);
  await server.write(`${publish} ${length}\r\n${head}${body}\r\n`);
  for (;;) {
    const [kind, ...words] = (await server.readLine()).split(" ");
    if (kind === "PING") await server.write("PONG\r\n");
    if (kind === "-ERR") return undefined;
    if (kind !== "MSG" && kind !== "HMSG") continue;
    const message = await server.read(Number(words.at(-1)) + "\r\n".length);
    server.keep();
    if (kind === "MSG") return JSON.parse(message) as Reply;
    return message.startsWith("NATS/1.0 503") ? NO_RESPONDERS : undefined;
  }
}

async function publish(client: ServerClient, key: string, value: string, header?: string): Promise<Outcome> {
  const reply = await request(client, `kv.${key}`, value, header);
  if (reply === undefined) return undefined;
  if (reply.error === undefined) return { ok: true };
  const { err_code: code = 0, description } = reply.error;
  if (reply === NO_RESPONDERS) return { unavailable: description };
  return WRONG_LAST_SEQUENCE.includes(code) ? { conflict: description } : undefined;
}

const update: Update = async (client, [key = ""], decide) => {
  const reply = await request(client, "$JS.API.STREAM.MSG.GET.kv", JSON.stringify({ last_by_subj: `kv.${key}` }));
  const { message, error } = reply ?? {};
  if (message === undefined && error?.err_code !== NO_MESSAGE) return { unavailable: error?.description ?? "an error" };
  const value = message === undefined || decode(message.hdrs).includes(DELETION) ? null : decode(message.data);
  const { outcome, changes: [change] = [] } = decide(new Map([[key, value]]));
  if (change === undefined) return outcome;
  return publish(client, ...change, `Nats-Expected-Last-Subject-Sequence: ${message?.seq ?? 0}`);
};

const methods = createOptimisticMethods(update);

/** For NATS with JetStream. Its `setup` creates the stream "kv", with a replica on each node. Reads can be stale. */
export const natsProtocol: ReadyProtocol<OneKeyOperation | "setup"> = {
  port: 4222,
  // A leader logs nothing when it steps down.
  leads: (line) => (line.includes("new stream leader") ? true : undefined),
  async setup({ ids }, client) {
    const replicas = Math.min(ids.length, MAX_REPLICAS);
    const stream = { name: "kv", subjects: ["kv.*"], storage: "file", num_replicas: replicas, max_msgs_per_subject: 1 };
    const reply = await request(client, "$JS.API.STREAM.CREATE.kv", JSON.stringify(stream));
    return reply !== undefined && reply.error === undefined;
  },

  read: ({ key }, client) => update(client, [key], (values) => ({ outcome: { ok: true, value: values.get(key) } })),
  write: ({ key, value }, client) => publish(client, key, value),
  delete: ({ key }, client) => publish(client, key, "", DELETION),
  cas: methods.cas,
  increment: methods.increment,
  "read-counter": methods["read-counter"],
  add: methods.add,
  "read-set": methods["read-set"],
};
