// What both builds of the store share: registers on a majority of the nodes, as in the algorithm of Attiya, Bar-Noy and
// Dolev. A version is [counter, value]. Values are unique, so they order the versions with the same counter.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { Agent, createServer, request as createRequest } from "node:http";
import { hostname } from "node:os";
import { text } from "node:stream/consumers";

const PORT = 80;
const PEER_TIMEOUT_MS = 500;
const agent = new Agent({ keepAlive: true });
export const NO_VERSION = [0, null];

export function isNewer([counter, value], [otherCounter, otherValue]) {
  return counter === otherCounter ? value > otherValue : counter > otherCounter;
}

export function sync(path) {
  const descriptor = openSync(path, "r");
  fsyncSync(descriptor);
  closeSync(descriptor);
}

export function replaceFile(path, content) {
  writeFileSync(`${path}.tmp`, content);
  sync(`${path}.tmp`);
  renameSync(`${path}.tmp`, path);
  sync(".");
}

/** Returns the whole records of a file of JSON lines. Each has its own two newlines, so a torn one spoils no other. */
export function readRecords(path) {
  if (!existsSync(path)) return [];
  // A killed process may have left records that are not on the disk yet.
  sync(path);
  return readFileSync(path, "utf8")
    .split("\n")
    .flatMap((line) => {
      try {
        return [JSON.parse(line)];
      } catch {
        return [];
      }
    });
}

function ask(node, message) {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(PEER_TIMEOUT_MS);
    createRequest({ host: node, port: PORT, method: "POST", agent, signal }, (response) =>
      text(response).then(JSON.parse).then(resolve, reject),
    )
      .on("error", reject)
      .end(JSON.stringify(message));
  });
}

function askMajority(nodes, message, answerLocally) {
  return new Promise((resolve, reject) => {
    const replies = [];
    let failures = 0;
    for (const node of nodes)
      (node === hostname() ? Promise.resolve(answerLocally(message)) : ask(node, message)).then(
        (reply) => replies.push(reply) > nodes.length / 2 && resolve([...replies]),
        (error) => ++failures >= nodes.length / 2 && reject(error),
      );
  });
}

/** Serves clients and peers. A build supplies its storage and the format of the message that stores a version. */
export function serve(nodes, { load, store, encodeStore, decodeStore }) {
  async function execute(method, key, body) {
    const versions = await askMajority(nodes, { type: "load", key }, answerPeer);
    const latest = versions.reduce((newest, version) => (isNewer(version, newest) ? version : newest));
    const version = method === "PUT" ? [latest[0] + 1, body] : latest;
    if (versions.some((each) => isNewer(version, each)))
      await askMajority(nodes, { type: "store", key, ...encodeStore(version) }, answerPeer);
    return version[1];
  }

  function answerPeer(message) {
    if (message.type === "load") return load(message.key);
    const version = decodeStore(message);
    if (isNewer(version, load(message.key))) store(message.key, version);
    return "stored";
  }

  createServer(async (request, response) => {
    const body = await text(request).catch(() => undefined);
    if (body === undefined) return;
    if (request.method === "POST") return void response.end(JSON.stringify(answerPeer(JSON.parse(body))));
    await execute(request.method, request.url.slice(1), body).then(
      (value) => response.writeHead(value === null ? 404 : 200).end(value),
      () => response.writeHead(500).end(),
    );
  }).listen(PORT);
}
