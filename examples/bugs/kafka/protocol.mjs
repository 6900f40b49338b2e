// The three requests of Kafka's binary protocol that the adapter needs. Each write is a message in one partition.
const API = {
  produce: { key: 0, version: 3 },
  fetch: { key: 1, version: 4 },
  metadata: { key: 3, version: 1 },
};
const ERROR = { none: 0, unknownTopic: 3 };
const TOPIC = "kv";
const ALL_REPLICAS = -1;
const NONE = -1;
const TIMEOUT_MS = 2000;
const MAX_BYTES = 1 << 20;
/** A reply repeats the topic and the partition. Its error code follows them. */
const PARTITION = Buffer.concat([int(4, 1), int(2, TOPIC.length), Buffer.from(TOPIC), int(4, 1), int(4, 0)]);
const BATCH_HEADER_BYTES = 61;

function int(size, value) {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes.subarray(8 - size);
}

function sized(...parts) {
  const content = Buffer.concat(parts);
  return Buffer.concat([int(4, content.length), content]);
}

function sizedByVarint(...parts) {
  const content = Buffer.concat(parts);
  const size = [];
  let rest = content.length * 2;
  for (; rest >= 128; rest >>= 7) size.push(rest | 128);
  return Buffer.concat([Buffer.of(...size, rest), content]);
}

function crc32c(bytes) {
  let crc = ~0;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc;
}

/** Returns a batch with one message, which has no key and no headers, and comes from no idempotent producer. */
function encodeBatch(text) {
  const message = sizedByVarint(Buffer.of(0, 0, 0, 1), sizedByVarint(Buffer.from(text)), Buffer.of(0));
  // The attributes and the last offset are 0. The two timestamps and the producer's id, epoch and sequence are -1.
  const checked = Buffer.concat([Buffer.alloc(6), Buffer.alloc(30, 0xff), int(4, 1), message]);
  const magic = int(1, 2);
  return Buffer.concat([int(8, 0), sized(int(4, NONE), magic, int(4, crc32c(checked)), checked)]);
}

/** Returns the texts of batches that come from {@link encodeBatch}. */
function decodeBatches(bytes) {
  const texts = [];
  for (let start = 0; start < bytes.length;) {
    const end = start + 12 + bytes.readInt32BE(start + 8);
    const skipVarint = (at) => (bytes[at] < 128 ? at + 1 : skipVarint(at + 1));
    texts.push(bytes.toString("utf8", skipVarint(skipVarint(start + BATCH_HEADER_BYTES) + 4), end - 1));
    start = end;
  }
  return texts;
}

/** Returns the reply without its header. */
async function ask({ connect }, { key, version }, ...parts) {
  const socket = await connect();
  await socket.write(sized(int(2, key), int(2, version), int(4, 0), int(2, NONE), ...parts));
  const length = Buffer.from(await socket.readBytes(4)).readInt32BE();
  const reply = Buffer.from(await socket.readBytes(length));
  socket.keep();
  return reply.subarray(4);
}

export const requests = {
  async read({ key }, client) {
    const limits = [int(4, NONE), int(4, 0), int(4, 0), int(4, MAX_BYTES), int(1, 0)];
    const reply = await ask(client, API.fetch, ...limits, PARTITION, int(8, 0), int(4, MAX_BYTES));
    const partition = reply.subarray(4 + PARTITION.length);
    const error = partition.readInt16BE();
    if (error === ERROR.unknownTopic) return { ok: true, value: null };
    if (error !== ERROR.none) return { unavailable: `error ${error}` };
    // Two offsets, an empty list of aborted transactions and a size lie between the error code and the batches.
    const last = decodeBatches(partition.subarray(26)).findLast((text) => text.startsWith(`${key}=`));
    return { ok: true, value: last?.slice(key.length + 1) ?? null };
  },
  async write({ key, value }, client) {
    const batch = sized(encodeBatch(`${key}=${value}`));
    const reply = await ask(
      client,
      API.produce,
      int(2, NONE),
      int(2, ALL_REPLICAS),
      int(4, TIMEOUT_MS),
      PARTITION,
      batch,
    );
    const error = reply.readInt16BE(PARTITION.length);
    if (error === ERROR.none) return { ok: true };
    if (error !== ERROR.unknownTopic) return;
    // The question for a topic's metadata makes Kafka create the topic.
    await ask(client, API.metadata, int(4, 1), int(2, TOPIC.length), Buffer.from(TOPIC));
    return { unavailable: "the topic does not exist yet" };
  },
};
