const { createPrivateKey } = require("node:crypto");
const { once } = require("node:events");
const { readFileSync } = require("node:fs");
const net = require("node:net");

/** Resolves with the port. The server does not keep the program alive. */
exports.listen = async (server) => {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return server.address().port;
};

/** Resolves with the two ends of a new connection. */
exports.pair = async (options) => {
  const server = net.createServer(options);
  const client = net.connect(await exports.listen(server), "127.0.0.1");
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  server.close();
  return [client, accepted];
};

exports.codeOf = async (emitter, event = "error") => (await once(emitter, event))[0].code;

exports.textOf = async (stream) => (await stream.toArray()).join("");

/** Runs the functions in their order, and prints the name and the result of each. */
exports.tell = async (stories) => {
  for (const [name, story] of Object.entries(stories)) console.log(`${name}: ${JSON.stringify(await story())}`);
};

/** A self-signed certificate for an Ed25519 key that is no secret: all its bytes are zero. */
exports.identity = {
  cert: readFileSync(`${__dirname}/localhost.pem`),
  key: createPrivateKey({
    key: Buffer.from("302e020100300506032b657004220420".padEnd(96, "0"), "hex"),
    format: "der",
    type: "pkcs8",
  }).export({ format: "pem", type: "pkcs8" }),
};
