// The coordinator assigns keys to shards by consistent hashing.
import { Codec, isNetworkError, Mutex, OperationError, SECOND } from "faultline/topologies";

const ADDRESS = { host: "coordinator", port: 7100 };
const POINTS_PER_SHARD = 150;

export async function runCoordinator({ host, shards, markReady }) {
  const [fs, codec, lock] = [host.fs("local"), new Codec(), new Mutex()];
  // Each added shard leaves a directory, so that a restart does not shrink the ring.
  let count = shards.initial + (await fs.readdir("/")).length;
  let ring = ringOf(count);

  // The document says that this needs no migration of data, so none moves.
  async function grow() {
    if (count === shards.all) return false;
    await fs.mkdir(`/shard-${count + 1}`);
    await fs.syncDirectory("/");
    ring = ringOf(++count);
    host.trace({ kind: "shard-added", shard: count });
    return true;
  }

  host.net.serve(ADDRESS.port, async (request) => {
    const { type, key } = codec.decode(request);
    if (type === "add-shard") return codec.encode(await lock.run(grow));
    const point = hash(key);
    return codec.encode((ring.find((each) => each.point >= point) ?? ring[0]).shard);
  });
  markReady();
  await host.stop.whenRequested;
}

/** Returns the number of the shard that owns a key. If that fails, the client's operation has certainly not happened. */
export function locate(host, key) {
  return ask(host, { type: "locate", key }, "failed");
}

/** The step of an operator. Without an answer, the shard may have been added or not. */
export async function addShard(host) {
  const isAdded = await ask(host, { type: "add-shard" }, "unknown");
  if (!isAdded) throw new OperationError("failed", "no-spare-shard", "all shards are in use");
}

async function ask(host, request, outcome) {
  const codec = new Codec();
  try {
    return codec.decode(await host.net.request(ADDRESS, codec.encode(request), { deadline: SECOND }));
  } catch (error) {
    // Catch only what a fault causes. Any other error is a bug, and Faultline should report it.
    if (!isNetworkError(error)) throw error;
    throw new OperationError(outcome, "no-coordinator", error.message);
  }
}

function ringOf(shards) {
  const ring = [];
  for (let shard = 1; shard <= shards; shard++) {
    for (let number = 0; number < POINTS_PER_SHARD; number++) ring.push({ shard, point: hash(`${shard}/${number}`) });
  }
  return ring.sort((a, b) => a.point - b.point);
}

/** A multiplicative hash. The shift mixes the high bits back in, or similar names would land next to each other. */
function hash(text) {
  let sum = 0;
  for (const letter of text) {
    sum = Math.imul(sum + letter.codePointAt(0), 0x9e3779b1);
    sum ^= sum >>> 15;
  }
  return sum >>> 0;
}
