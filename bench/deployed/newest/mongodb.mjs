// Changes wait for the journals of a majority, and reads have the read concern "linearizable".
import { deserialize, serialize } from "bson";
import { serverDesign } from "faultline/server";

const OP_MSG = 2013;
const HEADER_BYTES = 21;
const ALREADY_INITIALIZED = 23;
const LIMITS = { maxTimeMS: 2000, $db: "test" };

/** Sends one command in MongoDB's wire protocol, and returns its reply. */
async function command({ connect }, document) {
  const socket = await connect();
  const message = Buffer.concat([Buffer.alloc(HEADER_BYTES), serialize(document)]);
  message.writeInt32LE(message.length, 0);
  message.writeInt32LE(OP_MSG, 12);
  await socket.write(message);
  const length = Buffer.from(await socket.readBytes(HEADER_BYTES)).readInt32LE();
  const reply = deserialize(await socket.readBytes(length - HEADER_BYTES));
  socket.keep();
  return reply;
}

async function change(client, document) {
  const hello = await command(client, { hello: 1, $db: "admin" });
  if (!hello.isWritablePrimary) return { unavailable: "not the primary" };
  const reply = await command(client, { ...document, writeConcern: { w: "majority", j: true }, ...LIMITS });
  if (reply.ok === 1 && !reply.writeErrors && !reply.writeConcernError) return { ok: true };
}

export default serverDesign(new URL("./installed/mongodb/bin/mongod", import.meta.url), {
  nodes: 3,
  port: 27017,
  fileSystem: "ext4",
  args: [
    "--dbpath=/data",
    "--replSet=set",
    "--oplogSize=16",
    "--bind_ip_all",
    "--nounixsocket",
    "--noscripting",
    // Each thread, each timer and each large file makes a run slower.
    "--wiredTigerCacheSizeGB=0.25",
    "--wiredTigerEngineConfigString=log=(file_max=1MB,prealloc=false),eviction=(threads_min=1,threads_max=1)",
    "--setParameter=diagnosticDataCollectionEnabled=false",
    "--setParameter=disableLogicalSessionCacheRefresh=true",
    "--setParameter=ttlMonitorEnabled=false",
    "--setParameter=replWriterThreadCount=2",
  ],
  leads(line) {
    const [, state] = /"Replica set state transition".*"newState":"(\w+)"/.exec(line) ?? [];
    if (state !== undefined) return state === "PRIMARY";
  },
  async setup({ index, ids }, client) {
    if (index > 0) {
      const hello = await command(client, { hello: 1, $db: "admin" });
      return hello.secondary || hello.isWritablePrimary;
    }
    const members = ids.map((id, _id) => ({ _id, host: `${id}:27017` }));
    // The defaults are 10 s and 2 s, which is longer than most faults last.
    const settings = { electionTimeoutMillis: 1000, heartbeatIntervalMillis: 500 };
    const reply = await command(client, { replSetInitiate: { _id: "set", members, settings }, $db: "admin" });
    return reply.ok === 1 || reply.code === ALREADY_INITIALIZED;
  },
  async read({ key }, client) {
    const readConcern = { level: "linearizable" };
    const reply = await command(client, { find: "values", filter: { _id: key }, readConcern, ...LIMITS });
    if (reply.ok === 1) return { ok: true, value: reply.cursor.firstBatch[0]?.value ?? null };
    return { unavailable: reply.errmsg };
  },
  write: ({ key, value }, client) =>
    change(client, { update: "values", updates: [{ q: { _id: key }, u: { value }, upsert: true }] }),
  delete: ({ key }, client) => change(client, { delete: "values", deletes: [{ q: { _id: key }, limit: 1 }] }),
});
