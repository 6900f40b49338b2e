const { once } = require("node:events");
const https = require("node:https");
const net = require("node:net");
const { Duplex } = require("node:stream");
const tls = require("node:tls");
const { codeOf, identity, listen, pair, tell, textOf } = require("./lib/sockets.cjs");

const TRUSTING = { host: "127.0.0.1", servername: "localhost", ca: identity.cert };

const connect = async (server, options) => tls.connect({ ...TRUSTING, port: await listen(server), ...options });

const echo = (socket) => socket.pipe(socket);

void tell({
  async "both ends after the handshake"() {
    const describe = (socket) => [socket.encrypted, socket.authorized, socket.alpnProtocol, socket.servername];
    const server = tls.createServer({ ...identity, ALPNProtocols: ["b", "a"] }, (socket) =>
      socket.end(String(describe(socket))),
    );
    const client = await connect(server, { ALPNProtocols: ["a", "b"] });
    const events = [];
    for (const name of ["connect", "secureConnect", "end"]) client.on(name, () => events.push(name));
    await once(client, "secureConnect");
    const shown = [client.getPeerCertificate().subject.CN, client.getPeerX509Certificate().subject];
    return [describe(client), shown, client.getProtocol(), await textOf(client), events];
  },
  async "a large write before the handshake"() {
    const client = await connect(tls.createServer(identity, echo));
    return (await textOf(client.end("x".repeat(1 << 20)))).length;
  },
  async "callbacks choose the certificate and the protocol"() {
    const asked = [];
    const server = tls.createServer({
      SNICallback: (name, done) => setTimeout(done, asked.push(name), null, tls.createSecureContext(identity)),
      ALPNCallback: ({ protocols }) => protocols.at(-1),
    });
    const client = await connect(server, { ALPNProtocols: ["first", "last"] });
    await once(client, "secureConnect");
    return [asked, client.getPeerCertificate().subject.CN, client.end().alpnProtocol];
  },
  async "no common protocol"() {
    return codeOf(await connect(tls.createServer({ ...identity, ALPNProtocols: ["a"] }), { ALPNProtocols: ["b"] }));
  },
  async "a server that demands a certificate"() {
    const options = { ...identity, ca: identity.cert, requestCert: true };
    const greet = (socket) => socket.end(`${socket.authorized} ${socket.getPeerCertificate().subject.CN}`);
    const strict = tls.createServer(options, greet);
    (await connect(strict)).on("error", () => {}).resume();
    const refusal = await codeOf(strict, "tlsClientError");
    return [refusal, await textOf(await connect(tls.createServer(options, greet), identity))];
  },
  async "a client that trusts nobody"() {
    const client = await connect(tls.createServer(identity), { ca: undefined, rejectUnauthorized: false });
    await once(client, "secureConnect");
    return client.end().authorized;
  },
  async "a plain client"() {
    const server = https.createServer(identity);
    const client = net.connect(await listen(server), "127.0.0.1").on("error", () => {});
    client.resume().write("GET / HTTP/1.1\r\n\r\n");
    return codeOf(server, "tlsClientError");
  },
  "a plain server": async () =>
    codeOf(await connect(net.createServer((socket) => socket.resume().write("220 ready\r\n")))),
  "a server that hangs up": async () =>
    codeOf(await connect(net.createServer((socket) => socket.once("data", () => socket.end())))),
  async "upgrading after plain text"() {
    const [client, server] = await pair();
    client.write("STARTTLS");
    await once(server, "data");
    server.write("go");
    echo(new tls.TLSSocket(server, { isServer: true, ...identity }));
    await once(client, "data");
    const closed = once(client, "close");
    return [await textOf(tls.connect({ ...TRUSTING, socket: client }).end("secret")), await closed];
  },
  async "at the second address of a name"() {
    const addresses = [
      { address: "::1", family: 6 },
      { address: "127.0.0.1", family: 4 },
    ];
    const lookup = (_, __, done) => setImmediate(done, null, addresses);
    const client = await connect(tls.createServer(identity, echo), { host: "service", lookup, autoSelectFamily: true });
    await once(client, "secureConnect");
    return textOf(client.end("second"));
  },
  async "a socket that is made by hand"() {
    const socket = net.connect(await listen(tls.createServer(identity, echo)), "127.0.0.1");
    await once(socket, "connect");
    const client = new tls.TLSSocket(socket);
    return [await textOf(client.end("by hand")), await once(client, "close").then(() => client.ssl)];
  },
  async "on any stream"() {
    const socket = net.connect(await listen(tls.createServer(identity, echo)), "127.0.0.1");
    const tunnel = new Duplex({
      read() {},
      write: (bytes, _, done) => socket.write(bytes, done),
      final: (done) => socket.end(done),
    });
    socket.on("data", (bytes) => tunnel.push(bytes)).on("end", () => tunnel.push(null));
    return textOf(tls.connect({ ...TRUSTING, socket: tunnel }).end("through"));
  },
  async "https keeps its connection"() {
    const port = await listen(
      https.createServer(identity, ({ socket }, response) => response.end(socket.alpnProtocol)),
    );
    const ask = async () => {
      const request = https.get({ ...TRUSTING, port, ALPNProtocols: ["h2", "http/1.1"] });
      return [await textOf((await once(request, "response"))[0]), request.reusedSocket];
    };
    const first = await ask();
    await new Promise(setImmediate);
    const second = await ask();
    https.globalAgent.destroy();
    return [first, second];
  },
});
