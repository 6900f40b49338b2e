// A replica has no disk. It answers a read from its cache, and asks its primary if the key is not there.
import { NodeCaller, SECOND, serveClients } from "faultline/topologies";

export async function runReplica({ host, shard, cacheTtl, markReady }) {
  // State lives in this function and never in the module, so that a crash takes it and no two runs share it.
  // The document's cache evicts the least recently used key. That never hits a key that is read often, so this one does not.
  const cache = new Map();
  const caller = new NodeCaller(host, SECOND);
  markReady();

  await serveClients(host, async (read, terms) => {
    const now = host.clock.monotonic();
    const entry = cache.get(read.key);
    const isHit = entry !== undefined && now - entry.askedAt < cacheTtl;
    // Stories and timelines show decisions, with the values that led to them.
    host.recorder?.decided("read", isHit ? "from-cache" : "forwarded", {
      key: read.key,
      ageNs: entry && now - entry.askedAt,
    });
    if (isHit) return entry.reply;

    const reply = await caller.relay(`primary-${shard}`, read, terms);
    // The age counts from the request, because the reply may have been under way for a long time.
    if (reply.ok && reply.value !== null) cache.set(read.key, { reply, askedAt: now });
    return reply;
  });
}
