// A store with the protocol of store.c. It listens only after a worker thread has loaded a native addon.
import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { Worker } from "node:worker_threads";

const code = `require("node:worker_threads").parentPort.postMessage(require(${JSON.stringify(`${import.meta.dirname}/addon.node`)}).answer)`;
const [answer] = /** @type {[number]} */ (await once(new Worker(code, { eval: true }), "message"));
if (answer !== 42) throw new Error(`the addon has answered ${answer}`);

const data = new Map();
createServer((socket) => {
  createInterface(socket)
    .on("error", () => socket.destroy())
    .on("line", (line) => {
      const [command, key, value] = line.split(" ");
      if (command === "SET") data.set(key, value);
      socket.write(`${command === "SET" ? "OK" : (data.get(key) ?? "")}\n`);
    });
}).listen(8080, "0.0.0.0");
