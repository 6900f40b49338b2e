// Runs register.rs on simulated machines. The Rust core decides everything; this file only carries out its effects.
import { readFileSync } from "node:fs";
import { Codec, defineDesign, isNetworkError, Mutex, nodeNames, openDatabase, SECOND } from "faultline/topologies";

const PORT = 7500;
const bytesOf = (text) => new TextEncoder().encode(text);
const textOf = (bytes) => new TextDecoder().decode(bytes);
// The core splits lines at spaces, and writes "-" for no value.
const wordOf = (text = null) => (text === null ? "-" : `=${encodeURIComponent(text)}`);
const valueOf = (word) => (word === "-" ? null : decodeURIComponent(word.slice(1)));

/** Returns the function that gives an event to a new instance of the core, and returns its effects as lists of words. */
function instantiate(module) {
  const { memory, buffer, step } = new WebAssembly.Instance(module).exports;
  const view = (length) => {
    // The call may grow the memory, which replaces `memory.buffer`.
    const address = buffer(length);
    return new Uint8Array(memory.buffer, address, length);
  };
  return (event) => {
    const bytes = bytesOf(event);
    view(bytes.length).set(bytes);
    const lines = textOf(view(step())).split("\n");
    return lines.filter((line) => line !== "").map((line) => line.split(" "));
  };
}

export function fromWasm(file) {
  // Compile when the design is loaded: during a run, nothing may wait for the real machine.
  const module = new WebAssembly.Module(readFileSync(new URL(file, import.meta.url)));

  return defineDesign({
    operations: ["read", "write", "delete"],

    async serve(host, config) {
      // Each start gets a new instance, so that a crash takes the core's memory.
      const step = instantiate(module);
      const database = await openDatabase({ host, fs: host.fs("local"), directory: "/db", options: config.engine });
      const [codec, lock, clients] = [new Codec(), new Mutex(), new Map()];

      const effects = {
        store: (key, counter, value) =>
          database.put(bytesOf(valueOf(key)), codec.encode({ counter, value: valueOf(value) }), { sync: true }),
        reply: (id, value) => clients.get(id)({ ok: true, value: valueOf(value) }),
        send: (node, type, ...words) => void host.spawn("send", () => send(node, { type, words })),
      };

      // One event at a time, and its effects in order: the core must not report a version before it is on the disk.
      const feed = (...event) =>
        lock.run(async () => {
          for (const [kind, ...words] of step(event.join(" "))) await effects[kind](...words);
        });

      async function send(node, message) {
        try {
          await host.net.request({ host: node, port: PORT }, codec.encode(message), { deadline: SECOND });
        } catch (error) {
          // A majority is enough, so a message may be lost.
          if (!isNetworkError(error)) throw error;
        }
      }

      await feed("start", ...nodeNames(config));
      for await (const [key, stored] of database.iterator()) {
        const { counter, value } = codec.decode(stored);
        await feed("recovered", wordOf(textOf(key)), counter, wordOf(value));
      }
      host.net.serve(PORT, async (message, from) => {
        const { type, words } = codec.decode(message);
        await feed("from", from.host, type, ...words);
        return new Uint8Array(0);
      });

      let count = 0;
      return async ({ op, key, value }) => {
        // A late message for an operation before a crash must not match a new one.
        const id = `${host.incarnation}.${++count}`;
        const reply = new Promise((resolve) => clients.set(id, resolve)).finally(() => clients.delete(id));
        await (op === "read" ? feed("read", id, wordOf(key)) : feed("write", id, wordOf(key), wordOf(value)));
        return op === "read" ? await reply : { ...(await reply), value: null };
      };
    },
  });
}

export default fromWasm("register.wasm");
