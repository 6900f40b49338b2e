// Chain replication that repeats each change until the next node confirms it, also after a crash. It carries out every
// operation, and reports its state for an invariant. To see a failure, remove the first wait for a confirmation, and run:
// npx faultline run register --topology ./design.mjs
import {
  addChanges,
  Codec,
  effectOf,
  failed,
  findKeys,
  isNetworkError,
  isReadOnly,
  MILLISECOND,
  Mutex,
  nodeNames,
  openDatabase,
  positionsNeverRegress,
  readOperation,
  refusalOf,
  SECOND,
  serveClients,
  WriteBatch,
} from "faultline/topologies";

/** The port on which a node receives changes from the previous one. */
const CHAIN_PORT = 7500;
/** Keys of the node's own data start with a byte that never occurs in UTF-8, so clients cannot have the same ones. */
const LAST = Uint8Array.of(0xff, 1);
const unsentKey = (number) => Uint8Array.of(0xff, 2, number >>> 24, number >>> 16, number >>> 8, number);
const UNSENT = { gte: Uint8Array.of(0xff, 2), lt: Uint8Array.of(0xff, 3) };

class ChainNode {
  constructor(host, config) {
    this.host = host;
    this.config = config;
    const nodes = nodeNames(config);
    const place = nodes.indexOf(host.name);
    this.next = nodes[place + 1];
    this.role = place === 0 ? "primary" : "replica";
    this.codec = new Codec();
    this.changes = new Mutex();
    /** Changes that the next node has not confirmed, in order. */
    this.unsent = [];
  }

  async run() {
    const { host, config } = this;
    const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
    const stored = await database.get(LAST);
    this.last = stored === undefined ? 0 : this.codec.decode(stored);
    // After a crash, the next node may still lack changes that this node has.
    for await (const [key, message] of database.iterator(UNSENT))
      this.queue(this.codec.decode(message).number, key, message);
    this.database = database;
    host.spawn("send changes", () => this.send());
    host.net.serve(CHAIN_PORT, (message) => this.receive(message));
    await serveClients(host, (operation) => this.answer(operation));
    await database.close();
  }

  /** The state that people and invariants see. */
  inspect() {
    const ready = this.database !== undefined && !this.database.failed;
    return {
      ready,
      role: ready ? this.role : "none",
      fields: { sequence: this.last ?? 0, unsent: this.unsent.length },
    };
  }

  /** Answers a client. */
  async answer(operation) {
    try {
      if (!isReadOnly(operation)) return await this.change(operation);
      const position = this.last;
      return { ok: true, value: await readOperation(this.database, operation), position };
    } catch (error) {
      const refusal = refusalOf(error, "/db");
      if (refusal === undefined) throw error;
      // A change that failed on the way to the disk may still be there after a restart, and go down the chain.
      return { ...failed(refusal.reason, refusal.message), outcome: isReadOnly(operation) ? "failed" : "unknown" };
    }
  }

  async change(operation) {
    const { effect, number, confirmed } = await this.changes.run(async () => {
      const effect = effectOf(operation, await findKeys(this.database, operation));
      if (effect.refused || effect.changes.length === 0) return { effect, number: this.last };
      const number = this.last + 1;
      return { effect, number, confirmed: await this.store(number, effect.changes) };
    });
    if (effect.refused) return failed(effect.code, effect.message);
    await confirmed?.promise;
    return { ok: true, value: effect.value, position: number };
  }

  /** Receives a change from the previous node. The reply confirms that all following nodes have it too. */
  async receive(message) {
    const { number, changes } = this.codec.decode(message);
    const confirmed = await this.changes.run(() =>
      // The previous node repeats a change if it missed the confirmation.
      number <= this.last ? this.unsent.find((each) => each.number === number) : this.store(number, changes),
    );
    await confirmed?.promise;
    return new Uint8Array(0);
  }

  /** Makes a change durable, and queues it for the next node in the same write. */
  async store(number, changes) {
    const batch = new WriteBatch();
    addChanges(batch, changes);
    batch.put(LAST, this.codec.encode(number));
    const [key, message] = [unsentKey(number), this.codec.encode({ number, changes })];
    if (this.next !== undefined) batch.put(key, message);
    await this.database.write(batch, { sync: true });
    this.last = number;
    return this.next === undefined ? undefined : this.queue(number, key, message);
  }

  queue(number, key, message) {
    const entry = { number, key, message };
    entry.promise = new Promise((resolve) => (entry.confirm = resolve));
    this.unsent.push(entry);
    this.wake?.();
    return entry;
  }

  /** Sends changes to the next node, one after the other, each until it is confirmed. */
  async send() {
    const { host, next, unsent } = this;
    while (next !== undefined && !host.stop.requested) {
      const [first] = unsent;
      try {
        if (first === undefined) {
          await new Promise((resolve) => (this.wake = resolve));
          continue;
        }
        await host.net.request({ host: next, port: CHAIN_PORT }, first.message, { deadline: SECOND });
      } catch (error) {
        if (!isNetworkError(error)) throw error;
        await host.clock.sleep(20 * MILLISECOND);
        continue;
      }
      await this.database.delete(first.key);
      unsent.shift();
      first.confirm();
    }
  }
}

export default {
  invariants: [positionsNeverRegress],
  startNode: (host, config) => new ChainNode(host, config),
  route: (operation, nodes) => (isReadOnly(operation) ? nodes.at(-1) : nodes[0]),
};
