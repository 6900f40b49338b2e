// A store that keeps compressed values, and performs each request id only once.
import fs from "node:fs";
import net from "node:net";
import readline from "node:readline";
import zlib from "node:zlib";

const folder = fs.openSync(".", "r");
fs.fsyncSync(folder);

function perform([verb, key, value, id]) {
  const exists = fs.statSync(key, { throwIfNoEntry: false });
  const state = exists ? JSON.parse(zlib.inflateSync(fs.readFileSync(key))) : { ids: [] };
  if (verb === "r") return state.value === undefined ? "-" : `+${state.value}`;
  if (state.ids.includes(id)) return "+";
  fs.writeFileSync(".new", zlib.deflateSync(JSON.stringify({ value, ids: [...state.ids, id] })), { flush: true });
  fs.renameSync(".new", key);
  fs.fsyncSync(folder);
  return "+";
}

net
  .createServer((socket) => {
    const lines = readline.createInterface({ input: socket }).on("error", () => {});
    socket.on("error", () => {});
    lines.on("line", (line) => socket.write(`${perform(line.split(" "))}\n`));
  })
  .listen(8080);
