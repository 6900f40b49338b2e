// The few requests of ZooKeeper's binary protocol that the adapter needs. Each operation opens a session of its own.
const OP = { create: 1, delete: 2, getData: 4, setData: 5 };
const ERROR = { none: 0, noNode: -101, nodeExists: -110 };
const SESSION_TIMEOUT_MS = 4000;
const ANY_VERSION = int(-1);
const PERSISTENT = int(0);
const NO_WATCH = Buffer.of(0);
const ALL_RIGHTS = 31;
const OPEN_ACL = Buffer.concat([int(1), int(ALL_RIGHTS), sized("world"), sized("anyone")]);

function int(value) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function sized(content) {
  return Buffer.concat([int(Buffer.byteLength(content)), Buffer.from(content)]);
}

function encodePath(key) {
  return sized(`/key-${encodeURIComponent(key)}`);
}

/** Returns a function that sends a request, and returns its reply. */
async function openSession({ connect }) {
  const socket = await connect();
  const exchange = async (...parts) => {
    await socket.write(sized(Buffer.concat(parts)));
    const length = Buffer.from(await socket.readBytes(4)).readInt32BE();
    return Buffer.from(await socket.readBytes(length));
  };
  // A new client has zeros as its protocol version, last transaction, session and password.
  await exchange(int(0), Buffer.alloc(8), int(SESSION_TIMEOUT_MS), Buffer.alloc(8), sized(Buffer.alloc(16)));
  let xid = 0;
  return async (op, ...parts) => {
    const reply = await exchange(int(++xid), int(op), ...parts);
    return { error: reply.readInt32BE(12), body: reply.subarray(16) };
  };
}

export const requests = {
  // A quorum commits the new session like a write, so the read sees every earlier write.
  async read({ key }, client) {
    const ask = await openSession(client);
    const { error, body } = await ask(OP.getData, encodePath(key), NO_WATCH);
    if (error === ERROR.noNode) return { ok: true, value: null };
    if (error === ERROR.none) return { ok: true, value: body.toString("utf8", 4, 4 + body.readInt32BE()) };
  },
  async write({ key, value }, client) {
    const ask = await openSession(client);
    const set = () => ask(OP.setData, encodePath(key), sized(value), ANY_VERSION);
    let reply = await set();
    if (reply.error === ERROR.noNode) reply = await ask(OP.create, encodePath(key), sized(value), OPEN_ACL, PERSISTENT);
    if (reply.error === ERROR.nodeExists) reply = await set();
    if (reply.error === ERROR.none) return { ok: true };
  },
  async delete({ key }, client) {
    const ask = await openSession(client);
    const { error } = await ask(OP.delete, encodePath(key), ANY_VERSION);
    if (error === ERROR.none || error === ERROR.noNode) return { ok: true };
  },
};
