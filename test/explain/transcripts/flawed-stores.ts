/** Servers for Node with one ordinary mistake each. Each has a plan of the same name in servers/. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { serverDesign } from "../../../programs/server/index.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import { ADAPTER, designOf } from "../../programs/node/hosted/support.ts";
import { folderWith } from "../../programs/node/support/programs.ts";

/** Returns a store whose recovery stops at the first damaged line of its log. `start` runs before it listens. */
function storeWith(save: string, start = ""): string {
  return `
    const fs = require("node:fs"), { promisify } = require("node:util");
    const log = fs.openSync("/data/log", "a+"), data = new Map();
    const encode = (pair) => JSON.stringify(pair) + "\\n", syncFolder = () => fs.fsyncSync(fs.openSync("/data"));
    try { for (const line of fs.readFileSync(log, "utf8").split("\\n")) data.set(...JSON.parse(line)); } catch {}
    ${start};
    syncFolder();
    require("node:http").createServer(async (request, response) => {
      const key = request.url;
      if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
      let value = "";
      for await (const chunk of request) value += chunk;
      ${save};
      response.end();
    }).listen(80);`;
}

const APPEND = "fs.writeFileSync(log, encode([key, value]))";
const COMMIT = "fs.fsyncSync(log); data.set(key, value)";
const OPEN_TABLE = `
  if (fs.statSync("/data/table", { throwIfNoEntry: false })?.size === 0) console.error("invalid table"), process.exit(1);
  fs.ftruncateSync(fs.openSync("/data/table", "a"), 65536)`;

function breakTemplate(): Design {
  const source = readFileSync("cli/project/templates/node-server/store.mjs", "utf8").replace(/.*BREAK ME.*/, "");
  const program = join(folderWith({ "store.mjs": source }), "store.mjs");
  return serverDesign(program, { ...ADAPTER, args: ["--port", "80", "--dir", "/data"] });
}

export const FLAWED_STORES: Readonly<Record<string, () => Design>> = {
  "unsynced-rename": () =>
    designOf(
      storeWith(`
        fs.writeFileSync("/data/next", [...data.set(key, value)].map(encode).join(""));
        fs.renameSync("/data/next", "/data/log");
        syncFolder()`),
    ),
  "unsynced-template": breakTemplate,
  "empty-file": () => designOf(storeWith(`${APPEND}; ${COMMIT}`, OPEN_TABLE)),
  "empty-file-after-kill": () => designOf(storeWith(`${APPEND}; ${COMMIT}`, OPEN_TABLE)),
  "full-disk": () =>
    designOf(storeWith(`try { ${APPEND}; } catch { return response.writeHead(500).end(); } ${COMMIT}`)),
  "read-before-sync": () => designOf(storeWith(`${APPEND}; data.set(key, value); await promisify(fs.fsync)(log)`)),
};
