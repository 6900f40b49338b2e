const dns = require("node:dns");
const { once } = require("node:events");
const net = require("node:net");
const { codeOf, listen, pair, tell, textOf } = require("./lib/sockets.cjs");

const thrownBy = (action) => {
  try {
    return action();
  } catch (error) {
    return error.code;
  }
};

void tell({
  async "a buffer is filled again after each write"() {
    const [client, server] = await pair();
    const lengths = [];
    for (const size of [3, 2000]) {
      const buffer = Buffer.alloc(size);
      for (const letter of "xy") await new Promise((done) => client.write(buffer.fill(letter), done));
    }
    for (const [run] of (client.end() && (await textOf(server))).matchAll(/x+|y+/g)) lengths.push(run.length);
    return lengths;
  },
  async "writes in a row are read at once"() {
    const [client, server] = await pair();
    for (const word of ["one", "two", "three"]) client.write(word);
    const [chunk] = await once(server, "data");
    client.end();
    return String(chunk);
  },
  async "a large write waits for the reader, and arrives in chunks"() {
    const [client, server] = await pair({ pauseOnConnect: true });
    let isFlushed = false;
    client.end(Buffer.alloc(40 << 20), () => (isFlushed = true));
    await new Promise((done) => setTimeout(done, 20));
    const early = isFlushed;
    let [total, largest] = [0, 0];
    server.on("data", ({ length }) => ([total, largest] = [total + length, Math.max(largest, length)]));
    await once(server.resume(), "end");
    return { early, isFlushed, total, largest };
  },
  async "a write that waits is called back before close"() {
    const [client, server] = await pair({ pauseOnConnect: true });
    const events = [];
    client.write(Buffer.alloc(40 << 20), () => events.push("written"));
    await once(client.destroy(), "close");
    server.destroy();
    return events;
  },
  async "closing with unread data"() {
    const [client, server] = await pair({ pauseOnConnect: true });
    client.write("unread", () => setTimeout(() => server.destroy(), 20));
    return codeOf(client);
  },
  async "close comes between two immediates"() {
    const [client] = await pair();
    const events = [];
    await new Promise((done) => setTimeout(done, 1));
    client.destroy().on("close", () => events.push("close"));
    for (const name of ["first", "second"]) await new Promise(setImmediate).then(() => events.push(name));
    return events;
  },
  async "a reset"() {
    const [client, server] = await pair();
    server.resetAndDestroy();
    return codeOf(client);
  },
  async "a reset while a write waits"() {
    const results = [];
    for (const before of [() => {}, (server) => server.end(), (server) => server.write(Buffer.alloc(300_000))]) {
      const [client, server] = await pair({ pauseOnConnect: true });
      const events = [];
      client.on("error", (error) => events.push(error.message));
      client.write(Buffer.alloc(40 << 20), (error) => events.push(`written: ${error?.code}`));
      before(server);
      setTimeout(() => server.resetAndDestroy(), 100);
      await new Promise((done) => client.on("close", done));
      results.push(events);
    }
    return results;
  },
  async "writing to a peer that has closed"() {
    const [client, server] = await pair({ allowHalfOpen: true });
    await once(client.destroy() && server.resume(), "end");
    const writes = setInterval(() => server.write("x"), 5);
    return codeOf(server).finally(() => clearInterval(writes));
  },
  async "a name with several addresses, of which the first refuses"() {
    const port = await listen(net.createServer((socket) => socket.end("second")));
    const addresses = [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ];
    const lookup = (_, __, done) => setImmediate(done, null, addresses);
    return textOf(net.connect({ host: "service", port, lookup, autoSelectFamily: true }));
  },
  async "reading after an exception"() {
    const [client, server] = await pair();
    process.once("uncaughtException", () => client.end("second"));
    client.write("first");
    server.once("data", () => {
      throw new Error("of a listener");
    });
    let text = "";
    await once(
      server.on("data", (bytes) => (text += bytes)),
      "end",
    );
    return text;
  },
  async "a write before a connect that fails"() {
    const server = net.createServer();
    const port = await listen(server);
    const client = net.connect(port, "127.0.0.1");
    server.close();
    const written = new Promise((done) => client.write("x", (error) => done(error.code)));
    return [await codeOf(client), await written];
  },
  async "reading into a buffer of the program"() {
    const port = await listen(net.createServer((socket) => socket.end("abcdefg")));
    const parts = [];
    const onread = {
      buffer: Buffer.alloc(3),
      callback: (count, bytes) => parts.push(bytes.toString("utf8", 0, count)),
    };
    await once(net.connect({ port, host: "127.0.0.1", onread }), "close");
    return parts;
  },
  async "a socket finishes before its peer ends"() {
    const [client, server] = await pair();
    const events = [];
    client.resume().on("finish", () => events.push("finish"));
    server.resume().on("end", () => events.push("end"));
    await once(client.end("x"), "close");
    return events;
  },
  async "an idle socket times out unless that is turned off"() {
    const [client, server] = await pair();
    server.setTimeout(5, () => console.log("the server times out")).setTimeout(0);
    server.write("x");
    await once(client.resume().setTimeout(20), "timeout");
    return client.end().bytesRead;
  },
  async "listening without a port, and on a taken one"() {
    const server = net.createServer();
    await new Promise((done) => server.listen(done).unref());
    return codeOf(net.createServer().listen(server.address().port));
  },
  "bad arguments": () =>
    [
      () => net.connect({}),
      () => net.connect(70_000),
      () => net.createServer().listen({}),
      () => new net.Socket().setTimeout(-1),
      () => dns.lookup("localhost", { family: 5 }, () => {}),
    ].map(thrownBy),
});
